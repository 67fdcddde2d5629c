/**
 * The moment that the screen and the picture show. In a free lab that is the present of the run, unless the user goes back. A lesson's step
 * is computed ahead, and the playhead follows at a pace that can be watched. So `atMs` ≤ `seenMs` ≤ `present.atMs`.
 */

import type { PlayState } from '../../course/lessons/player/state.ts'
import type { Scene } from '../../events/scene/scene.ts'
import { savableSession } from '../../lab/commands/saved-session.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import { exit } from '../../util/exit-code-table.ts'
import { EventLog } from '../diagram/event-log.ts'
import { allowedMovesOf } from '../lesson/challenge-card.ts'
import { clientsNamedBy } from '../lesson/command-text.ts'
import type { Moment, PictureScene } from '../messages.ts'
import { FineTrace, type TracePoint } from '../playback/fine-trace.ts'
import { TracePlayer } from '../playback/trace-player.ts'
import { withTracedNodes } from '../playback/traced-scene.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { TICK_MS } from '../run/recording.ts'
import { type Frame, Timeline } from './timeline.ts'

const SHOWN_COMMANDS = 8
/** A student tries many moves, so they are played faster than a lesson's steps. */
const CHALLENGE_SPEED = 2

/** A moment that the picture can show while the playhead stays where it is. It outlasts the timeline's frames and the fine trace. */
export interface Still {
  readonly frame: Frame
  readonly point: TracePoint | undefined
}

export class Playhead {
  readonly timeline = new Timeline()
  readonly log: EventLog
  /** The end of the last whole tick. A run that has stopped within a tick may be ahead of it. */
  present: Frame
  /** The latest stored frame that is not after `atMs`. */
  frame: Frame
  atMs = 0
  /** The latest moment that has been shown, which the user takes for the present. */
  seenMs = 0
  isHeld = false
  /** The speed at which stored moments are played. */
  speed: number
  readonly #run: RecordedRun
  readonly #trace: FineTrace | null
  #player: TracePlayer | null = null
  /** The moment at which playing ends and is held. */
  #untilMs = Number.POSITIVE_INFINITY
  #sent: readonly unknown[] = []

  constructor(run: RecordedRun) {
    this.#run = run
    this.speed = run.game === undefined ? 1 : CHALLENGE_SPEED
    this.#trace = run.player === null ? null : new FineTrace(run)
    this.log = new EventLog(run)
    this.present = this.capture()
    this.frame = this.present
    this.toPresent()
  }

  /** Whether the user has gone back in time. */
  get isInPast(): boolean {
    return this.atMs < this.seenMs
  }

  /** Whether the run has gone further than the shown moment. */
  get isBehind(): boolean {
    return this.atMs < this.present.atMs
  }

  get lesson(): PlayState | null {
    return (this.#player?.point ?? this.frame).lesson
  }

  /** Call this after each tick of the run. It does not move the playhead. */
  capture(): Frame {
    const { nowMs: atMs, labNs, hash, lab, player } = this.#run
    // During a reset the lab time is 0, but the session is still that of the old cluster.
    const session = lab.resetting && this.present !== undefined ? this.present.session : savableSession(lab, labNs)
    this.present = { atMs, labNs, hash, scene: lab.scene, lesson: player?.state ?? null, session, isAfterReset: lab.earlier.length > 0 }
    if (!this.#run.isRebuilding) this.timeline.add(this.present)
    this.#trace?.endTick()
    this.log.endTick()
    return this.present
  }

  toPresent(): void {
    this.#jumpTo(this.present.atMs)
  }

  /** Shows the latest stored frame that is not after `atMs`, or that very time, and holds it. Any time from `seenMs` on means the present. */
  seek(atMs: number, isExact = false): void {
    this.#jumpTo(atMs >= this.seenMs ? this.present.atMs : isExact ? atMs : this.#frameAt(atMs).atMs)
    this.isHeld = this.isInPast
  }

  skip(direction: 1 | -1): void {
    this.#jumpTo(this.timeline.notable(this.frame.atMs, direction)?.atMs ?? this.present.atMs)
    this.isHeld = this.isBehind
  }

  /** Plays a period of the past. */
  playAgain(fromMs: number, untilMs: number): void {
    this.seek(fromMs)
    this.#untilMs = untilMs
    this.isHeld = false
  }

  /** Plays one tick of real time. */
  play(): void {
    const untilMs = Math.min(this.#untilMs, this.present.atMs)
    if (this.#player?.isInTrace !== true) this.#player = this.#playerAt(this.atMs)
    this.#player?.play(TICK_MS, this.speed, untilMs)
    this.#show(this.#player?.atMs ?? Math.min(untilMs, this.atMs + TICK_MS * this.speed))
    if (this.atMs >= this.#untilMs) this.seek(this.#untilMs)
  }

  stillOf(frame: Frame): Still {
    const index = this.#trace?.indexAt(frame.atMs) ?? null
    return { frame, point: index === null ? undefined : this.#trace?.point(index) }
  }

  /**
   * Returns the message for the picture, which shows `still` if there is one. It has the scene only if that differs from the last
   * message's.
   */
  nextMoment(still?: Still): Moment {
    const { isHeld, speed } = this
    const frame = still?.frame ?? this.frame
    const atMs = still?.frame.atMs ?? this.atMs
    const labNs = frame.labNs + (atMs - frame.atMs) * 1e6 * (frame.scene.slowMotion?.speed ?? 1)
    const { scene, nodes, picture } = (still ?? this.#player)?.point ?? { ...frame, nodes: null, picture: undefined }
    const messages = (still === undefined ? this.#player?.messages : undefined) ?? []
    const flightNs = this.#player?.flightNs ?? 0
    const game = this.lesson?.game
    const sources = nodes === null ? [scene, game] : [scene, game, nodes, picture, messages]
    const isNew = sources.length !== this.#sent.length || sources.some((source, at) => source !== this.#sent[at])
    this.#sent = sources
    const times = { atMs: this.atMs, endMs: this.seenMs, labNs, ...(still && { stillMs: atMs }) }
    const moment = { ...times, isHeld, playbackSpeed: speed, ...lessonEndOf(this.lesson) }
    if (nodes === null) return { ...moment, ...(isNew && { scene: pictureSceneOf(scene, this.lesson) }) }
    const traced = (): Scene => ({
      ...withTracedNodes(scene, nodes, atMs),
      picture,
      nowNs: labNs,
      messages: [],
      slowMotion: { speed: 1, messages },
    })
    return { ...moment, flightNs, ...(isNew && { scene: pictureSceneOf(traced(), this.lesson) }) }
  }

  #jumpTo(atMs: number): void {
    this.#untilMs = Number.POSITIVE_INFINITY
    this.#player = this.#playerAt(atMs)
    this.#show(atMs)
  }

  #playerAt(atMs: number): TracePlayer | null {
    const index = this.#trace?.indexAt(atMs) ?? null
    return this.#trace === null || index === null ? null : new TracePlayer(this.#trace, index, this.#player?.flightNs ?? 0)
  }

  #show(atMs: number): void {
    this.atMs = atMs
    this.seenMs = Math.max(this.seenMs, atMs)
    this.frame = this.#frameAt(atMs)
  }

  #frameAt(atMs: number): Frame {
    return (atMs >= this.present.atMs ? undefined : this.timeline.at(atMs)) ?? this.present
  }
}

function lessonEndOf(play: PlayState | null): Pick<Moment, 'lessonEnd'> {
  if (play?.phase.kind !== 'done') return {}
  const { suite, next } = play.phase.outcome
  return { lessonEnd: { passed: exitOfSuite(suite) === exit.passed, next: next?.name ?? null } }
}

function pictureSceneOf(scene: Scene, play: PlayState | null): PictureScene {
  const { events, throughput, messages, unseen, marks, healthTimeline, traffic, commands, ...rest } = scene
  return {
    ...rest,
    commands: commands.slice(-SHOWN_COMMANDS),
    traced: messages.at(-1) ?? [],
    ...(play !== null && { namedClients: clientsNamedBy(commands) }),
    ...(play?.game && { allowedMoves: allowedMovesOf(play.game) }),
  }
}
