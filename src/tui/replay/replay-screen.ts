/** The full-screen replay viewer. Keys and a timer move the playback position, and each frame shows the cluster at that moment. */
import { withoutStartup } from '../../events/health-intervals.ts'
import type { Scene } from '../../events/scene/scene.ts'
import { SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import { ScreenHost, type ScreenHostOptions } from '../render/screen-host.ts'
import { type ScreenFrame, scrollContext } from '../screen/frame-builder.ts'
import type { Area, BodyView } from '../screen/types.ts'
import type { Style } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import type { Terminal } from '../terminal/terminal.ts'
import type { TranscriptItem } from '../transcript/transcript-items.ts'
import { replayHelpView } from './help-view.ts'
import { advancePlayback, initialPlaybackState, type PlaybackContext, type PlaybackState, reducePlayback } from './playback-state.ts'
import { recordedTranscript } from './recorded-transcript.ts'
import { bodyModelOf, type ReplayModel, replayFrame, replayLayout } from './replay-frame.ts'
import type { Recording } from './seekable-recording.ts'

const FRAME_INTERVAL_MS = 100

export interface ReplayScreenOptions extends ScreenHostOptions {
  readonly recording: Recording
  /** Initial playback position, in nanoseconds since the start of the run. Playback starts paused. */
  readonly atNs: number
  readonly style: Style
  readonly views: readonly BodyView[]
  readonly notice: string | null
}

export class ReplayScreen extends ScreenHost {
  readonly #options: ReplayScreenOptions
  readonly #views: readonly BodyView[]
  readonly #terminal: Terminal
  #state: PlaybackState
  #items: { readonly scene: Pick<Scene, 'events' | 'commands'>; readonly items: readonly TranscriptItem[] } | null = null
  #timer: NodeJS.Timeout | null = null
  #tickedMs = 0

  constructor(terminal: Terminal, options: ReplayScreenOptions) {
    super(terminal, options)
    this.#terminal = terminal
    this.#options = options
    this.#views = [...options.views, replayHelpView(options.views)]
    const start = initialPlaybackState(Math.max(0, Math.min(options.recording.end.nowNs, options.atNs)))
    const hint = options.notice === null ? null : ({ text: options.notice, tone: 'dim' } as const)
    this.#state = { ...start, screen: { ...start.screen, hint } }
  }

  get cursorNs(): number {
    return this.#state.cursorNs
  }

  /** A single ctrl-c quits, because a replay has no state to lose. */
  interrupt(): void {
    this.leave(SIGNAL_EXIT_CODES.SIGINT)
  }

  protected handleKeys(keys: readonly Key[]): void {
    for (const key of keys) {
      if (this.leaving) return
      this.#state = reducePlayback(this.#state, key, this.#keyContext())
      this.#performAction()
    }
    if (keys.length > 0) this.scheduleDraw()
  }

  #performAction(): void {
    switch (this.#state.action) {
      case 'none':
        break
      case 'leave':
        this.leave(0)
        break
      case 'interrupt':
        this.interrupt()
        break
      case 'redraw':
        this.invalidate()
        break
      case 'suspend':
        this.release()
        this.suspend()
        break
    }
  }

  #keyContext(): PlaybackContext {
    const { recording, style } = this.#options
    const model = this.#model()
    return {
      endNs: recording.end.nowNs,
      landmarks: recording.landmarks,
      screen: {
        complete: (_, cursor) => ({ from: cursor, to: cursor, candidates: [] }),
        nodes: recording.scene.nodes,
        impairedLinks: [],
        ghost: null,
        ...scrollContext(bodyModelOf(model), replayLayout(model, this.#terminal.size), style),
      },
    }
  }

  #model(): ReplayModel {
    const { recording } = this.#options
    const { scene, end, landmarks } = recording
    if (this.#items?.scene.events !== scene.events || this.#items.scene.commands !== scene.commands)
      this.#items = { scene, items: recordedTranscript(scene) }
    const run = { endNs: end.nowNs, healthTimeline: withoutStartup(end), landmarks }
    return { scene, items: this.#items.items, state: this.#state, run, views: this.#views }
  }

  /** Stops the playback timer. */
  protected release(): undefined {
    clearTimeout(this.#timer ?? undefined)
    this.#timer = null
  }

  #scheduleTick(): void {
    if (!this.#state.playing || this.#timer !== null || this.leaving) return
    this.#tickedMs = this.#options.now()
    this.#timer = setTimeout(() => {
      this.#timer = null
      const nowMs = this.#options.now()
      this.#state = advancePlayback(this.#state, nowMs - this.#tickedMs, this.#options.recording.end.nowNs)
      this.scheduleDraw()
    }, FRAME_INTERVAL_MS)
  }

  protected frameOf(size: Area): ScreenFrame {
    this.#options.recording.seek(this.#state.cursorNs)
    this.#scheduleTick()
    return replayFrame(this.#model(), size, this.#options.style)
  }
}
