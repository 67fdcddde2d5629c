/** The moment that the screen and the picture show: the present of the run, or a stored frame of its past. */

import type { Scene } from '../../events/scene/scene.ts'
import { savableSession } from '../../lab/commands/saved-session.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { exit } from '../../util/exit-code-table.ts'
import type { Moment, PictureScene } from '../messages.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { TICK_MS } from '../run/recording.ts'
import { type Frame, Timeline } from './timeline.ts'

const SHOWN_COMMANDS = 8

export class Playhead {
  readonly timeline = new Timeline()
  /** The end of the last whole tick. A run that has stopped within a tick may be ahead of it. */
  present: Frame
  isHeld = false
  readonly #run: RecordedRun
  /** Null in the present. */
  #past: { readonly atMs: number; readonly frame: Frame } | null = null
  #sentScene: Scene | null = null

  constructor(run: RecordedRun) {
    this.#run = run
    this.present = this.capture()
  }

  get isInPast(): boolean {
    return this.#past !== null
  }

  get frame(): Frame {
    return this.#past?.frame ?? this.present
  }

  /** Call this after each tick of the run. */
  capture(): Frame {
    const { nowMs: atMs, labNs, hash, lab, player } = this.#run
    // During a reset the lab time is 0, but the session is still that of the old cluster.
    const session = lab.resetting && this.present !== undefined ? this.present.session : savableSession(lab, labNs)
    this.present = { atMs, labNs, hash, scene: lab.scene, lesson: player?.state ?? null, session, isAfterReset: lab.earlier.length > 0 }
    this.timeline.add(this.present)
    return this.present
  }

  seek(atMs: number): void {
    const frame = atMs >= this.present.atMs ? undefined : this.timeline.at(atMs)
    this.#past = frame === undefined ? null : { atMs: frame.atMs, frame }
    this.isHeld = frame !== undefined
  }

  skip(direction: 1 | -1): void {
    this.seek(this.timeline.notable(this.frame.atMs, direction)?.atMs ?? this.present.atMs)
  }

  /** Moves one tick through the past. */
  playPast(): void {
    const atMs = (this.#past?.atMs ?? this.present.atMs) + TICK_MS
    const frame = atMs >= this.present.atMs ? undefined : this.timeline.at(atMs)
    this.#past = frame === undefined ? null : { atMs, frame }
  }

  /** Returns the message for the picture. It has the scene only if that differs from the last message's. */
  nextMoment(): Moment {
    const { frame, isHeld } = this
    const atMs = this.#past?.atMs ?? frame.atMs
    const labNs = frame.labNs + (atMs - frame.atMs) * 1e6 * (frame.scene.slowMotion?.speed ?? 1)
    const isNew = frame.scene !== this.#sentScene
    this.#sentScene = frame.scene
    const scene = isNew && { scene: pictureSceneOf(frame.scene) }
    return { atMs, endMs: this.present.atMs, labNs, isHeld, ...lessonFactsOf(frame), ...scene }
  }
}

function lessonFactsOf({ lesson: play }: Frame): Pick<Moment, 'choices' | 'lessonEnd'> {
  if (play?.phase.kind === 'done') {
    const { suite, next } = play.phase.outcome
    return { lessonEnd: { passed: exitOfSuite(suite) === exit.passed, next: next?.name ?? null } }
  }
  const part = play?.phase.kind === 'asking' ? play.lesson.parts[play.phase.at] : undefined
  return part?.kind === 'predict' ? { choices: part.choices.length } : {}
}

function pictureSceneOf({ events, throughput, messages, unseen, marks, healthTimeline, traffic, commands, ...rest }: Scene): PictureScene {
  return { ...rest, commands: commands.slice(-SHOWN_COMMANDS), traced: messages.at(-1) ?? [] }
}
