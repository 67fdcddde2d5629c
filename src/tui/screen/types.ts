/** The extension points of the full-screen lab: scene source, views and lesson guide. */
import type { Scene } from '../../events/scene/scene.ts'
import type { Style, StyledRow } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'

export interface SceneSource {
  readonly scene: Scene
  /** Subscribes to changes. Returns a function that unsubscribes. */
  listen(changed: () => void): () => void
}

export interface Area {
  readonly columns: number
  readonly rows: number
}

export interface ViewState {
  /** Rows scrolled from the view's anchor (`BodyView.begins`). Values above `extent` are clamped. */
  readonly scroll: number
  /** The text typed after `/`: words that must all occur, while `!word` must not. Empty matches everything. */
  readonly filter: string
  readonly node: string | null
}

/** A stateless view, selected by its digit, that replaces the body of the screen. */
export interface BodyView {
  readonly digit: string
  readonly name: string
  readonly help: string
  /** Set if the mode supplies the view's name and help text. `name` and `help` are then fallbacks. */
  readonly ofMode?: true
  /** The end at which the unscrolled view is anchored: `bottom` if the newest row is last. */
  readonly begins: 'top' | 'bottom'
  /** Returns the maximum scroll offset. This costs as much as `rows`, so call it per key press, not per frame. */
  extent(scene: Scene, state: ViewState, area: Area, style: Style): number
  /** Returns at most `area.rows` rows, each at most `area.columns` cells wide. */
  rows(scene: Scene, state: ViewState, area: Area, style: Style): readonly StyledRow[]
}

/** A pane that guides the user through a lesson beside the live cluster. It gets the first chance to handle keys on an empty prompt. */
export interface Guide {
  rows(area: Area, style: Style): readonly StyledRow[]
  readonly ghost: string | null
  /** The digit of the view that the lesson wants to show, or null. */
  readonly view?: string | null
  /** Whether digits currently answer a question instead of selecting a view. */
  readonly takesDigits?: boolean
  /** Key hints for the bottom row, such as `Enter runs the next step · e explains`. */
  readonly keys: string
  /** Offers a key pressed on an empty prompt. Returns true if the guide consumed it. */
  key(key: Key): boolean
  /** Offers a submitted line. Returns true if the guide consumed it, so that the lab must not run it. */
  line(text: string): boolean
  /** Offers a ctrl-c on an empty line. Returns true if the guide stopped a step, so that the user's commands keep running. */
  interrupt(): boolean
  /** Subscribes to changes. Returns a function that unsubscribes. */
  listen(changed: () => void): () => void
  summary(): readonly string[]
}

export interface LessonCatalog {
  /** Returns an error message if there is no such lesson, or else null. */
  whyNot(name: string): Promise<string | null>
  next(): Promise<string | null>
}

export interface LabScreenOptions {
  readonly source: SceneSource
  readonly history: readonly string[]
  readonly style: Style
  /** Commands other than `quit` that the screen handles itself; each returns its output lines. */
  readonly locals: ReadonlyMap<string, () => Promise<readonly string[]>>
  readonly views: readonly BodyView[]
  readonly guide: Guide | null
  readonly lessons: LessonCatalog
  remember(line: string): void
  /** Called with any render error. Nothing is drawn afterwards. */
  failed(error: unknown): void
  /** Returns the monotonic time in milliseconds. */
  now(): number
}
