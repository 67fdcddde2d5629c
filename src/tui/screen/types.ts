/** The interfaces that plug into the full-screen lab: the source of cluster state, the views and the lesson pane. */

import type { Scene } from '../../events/scene/scene.ts'
import type { Offers } from '../../language/offers.ts'
import type { Style, StyledRow } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import type { TranscriptItem } from '../transcript/transcript-items.ts'

export interface SceneSource {
  readonly scene: Scene
  /** Replaces the session's transcript while `scene` is one of the past. */
  readonly transcript?: readonly TranscriptItem[] | undefined
  /** Subscribes to changes. Returns a function that unsubscribes. */
  listen(changed: () => void): () => void
}

export interface Area {
  readonly columns: number
  readonly rows: number
}

export interface ViewState {
  /** The scroll offset, in rows from the end where the view starts (`BodyView.begins`). It is clamped to `BodyView.extent`. */
  readonly scroll: number
  /** The filter typed after `/`. A row must contain each plain word and no word prefixed with `!`. Empty matches everything. */
  readonly filter: string
  readonly node: string | null
}

/** A stateless view, selected with a number key, that fills the screen between header and prompt. */
export interface BodyView {
  readonly digit: string
  readonly name: string
  readonly help: string
  /** Set if the current mode supplies this view's name and help text. The fields `name` and `help` are then only fallbacks. */
  readonly ofMode?: true
  /** Which end of the content is visible before scrolling: `bottom` for a view whose newest row is last. */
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
  /** The view that the lesson wants shown, named by its number key (such as `2`), or null. */
  readonly view?: string | null
  /** Whether digits currently answer a question instead of selecting a view. */
  readonly takesDigits?: boolean
  /** Whether commands are being repeated to start the lesson at a later section. The transcript then shows only failures. */
  readonly isRebuilding?: boolean
  /** Set in a challenge. `isWon` says whether the cluster on the screen is one whose goal is met. */
  readonly challenge?: { readonly isWon: boolean } | undefined
  /** Key hints for the bottom row, such as `Enter runs the next step · e explains`. */
  readonly keys: string
  /** Lets the lesson handle a key pressed at an empty prompt. Returns true if the lesson consumed the key. */
  key(key: Key): boolean
  /** Lets the lesson handle a submitted line. Returns true if the lesson consumed the line, which the lab must then not run. */
  line(text: string): boolean
  /**
   * Lets the lesson handle ctrl-c at an empty prompt. Returns true if it stopped a lesson step, in which case the user's own commands are
   * not interrupted.
   */
  interrupt(): boolean
  /** Subscribes to changes. Returns a function that unsubscribes. */
  listen(changed: () => void): () => void
  summary(): readonly string[]
}

export interface LessonCatalog {
  /** Returns a usage error if there is no such lesson, or else null. */
  whyNot(name: string): Promise<Error | null>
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
  /** Limits the help pane, the tips and the key hints. By default they offer everything. */
  readonly offers?: Offers
  remember(line: string): void
  /** Sees submitted lines before the lesson and the lab do. Returns true if it has taken them over. */
  divert?(lines: readonly string[]): boolean
}
