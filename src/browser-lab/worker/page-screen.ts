/** Connects the terminal's full screen to a recorded run, and to the moment that the page shows. */
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { Answer } from '../../language/answer-types.ts'
import { lessonNames } from '../../runner/lesson-index.ts'
import { LessonGuide, type PlayerPort } from '../../tui/lesson/lesson-pane.ts'
import { recordedTranscript } from '../../tui/replay/recorded-transcript.ts'
import { LabScreen } from '../../tui/screen/lab-screen-controller.ts'
import { LiveSceneSource } from '../../tui/screen/live-scene-source.ts'
import type { SceneSource } from '../../tui/screen/types.ts'
import { isUsageError, type LabPort } from '../../tui/session/lab-interface.ts'
import { views } from '../../tui/views/registry.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { NextInput } from '../run/next-input.ts'
import { pageOffers } from '../run/page-rules.ts'
import type { Press } from '../run/recording.ts'
import type { InputGate } from './input-gate.ts'
import { listLessons } from './lesson-progress.ts'
import type { OpenedRun } from './open-run.ts'
import type { PageTerminal } from './page-terminal.ts'

export interface PageScreenOptions extends OpenedRun {
  readonly gate: InputGate
  readonly terminal: PageTerminal
  readonly history: readonly string[]
  now(): number
  remember(line: string): void
  onCommand(line: string, answer: Promise<Answer>): void
  /** Sees each input first. Returns true if it has taken it over, because the input cannot go to the present of this run. */
  divert(input: NextInput): boolean
  /** Called instead of leaving the screen, which would lose the run. */
  quit(): void
  failed(error: unknown): void
}

export class PageScreen {
  readonly screen: LabScreen
  readonly #options: PageScreenOptions
  readonly #listeners = new Set<() => void>()

  constructor(options: PageScreenOptions) {
    this.#options = options
    const { run, terminal, history, now, remember, failed, divert } = options
    run.lab.offers = pageOffers
    const lab = this.#labPort()
    class LastingScreen extends LabScreen {
      override leave(code: number): void {
        if (this.lesson === null) options.quit()
        else super.leave(code)
      }
    }
    this.screen = new LastingScreen(lab, terminal, {
      ...{ history, views, now, remember, failed },
      source: this.#sceneSource(new LiveSceneSource(lab, now)),
      get style() {
        return terminal.style
      },
      locals: new Map([['labs', async () => listLessons().map(({ name, title }) => `${name}  ${title}`)]]),
      guide: run.player === null ? null : new LessonGuide(this.#playerPort(run.player)),
      lessons: {
        whyNot: async (name) =>
          lessonNames().includes(name) ? null : new UsageError(`this page has no lesson ${name}; "learn all" lists its lessons`),
      },
      offers: pageOffers,
      divert: (lines) => divert({ lines }),
    })
  }

  /** Call this when the playhead has moved within the past, or has left it. */
  redraw(): void {
    for (const listener of this.#listeners) listener()
  }

  press(press: Press): void {
    const { gate, run, divert } = this.#options
    gate.pass(() => divert({ press }) || run.press(press))
  }

  #labPort(): LabPort {
    const { run, gate, playhead, earlyEvents } = this.#options
    const { lab } = run
    return {
      do: (line, { signal } = {}) => {
        const answer = gate.command(line, signal)
        this.#options.onCommand(line, answer)
        return answer
      },
      on(name, listener) {
        lab.on(name, listener)
        for (const event of earlyEvents) listener(event)
      },
      get scene() {
        return playhead.isBehind ? playhead.frame.scene : lab.scene
      },
      nowNs: () => playhead.frame.labNs,
      complete: (line, cursor) => lab.complete(line, cursor),
      wrongSoFar: (line, cursor) => lab.wrongSoFar(line, cursor),
      builtInName: (name) => lab.builtInName(name),
      // The lab ends with its worker.
      close: async () => {},
    }
  }

  #sceneSource(live: SceneSource): SceneSource {
    const { playhead } = this.#options
    return {
      get scene() {
        return live.scene
      },
      get transcript() {
        return playhead.isBehind ? recordedTranscript(playhead.frame.scene) : undefined
      },
      listen: (changed) => {
        this.#listeners.add(changed)
        return live.listen(changed)
      },
    }
  }

  #playerPort(player: PlayerPort): PlayerPort {
    const { playhead } = this.#options
    return {
      get state() {
        return playhead.isBehind ? (playhead.lesson as PlayState) : player.state
      },
      subscribe: (listener) => player.subscribe(listener),
      advance: () => this.press({ type: 'advance' }),
      handleInput: (input) => this.press(input.type === 'choose' ? { type: 'choose', index: input.choice } : input),
      interceptLine: (line) => this.#tryLine(line),
    }
  }

  #tryLine(line: string): boolean {
    const { gate, run } = this.#options
    if (!gate.isOpen) {
      gate.pass(() => this.screen.submit([line]))
      return true
    }
    try {
      return run.tryLine(line)
    } catch (error) {
      // The line goes on to the lab, whose error then stands in the transcript.
      if (isUsageError(error)) return false
      throw error
    }
  }
}
