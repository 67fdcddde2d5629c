/** The stored moments of a run, for the slider. Scenes share their unchanged parts, so a moment costs little. */
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { SavableSession } from '../../lab/commands/saved-session.ts'
import type { TimelineMark } from '../messages.ts'

/** The time between two stored moments, among the recent ones and among the older ones. */
const RECENT_SPACING_MS = 100
const OLDER_SPACING_MS = 2_000
const RECENT_FRAMES = 1_200
/** The number of older moments that are kept in addition, because something happened in them. */
const MAX_NOTABLE = 1_500
const MAX_MARKS = 1_000
/** A scene holds 30 s of traced messages. If each stored one did, the timeline would hold all of them. */
const KEPT_BATCHES = 4
/** An older scene keeps no traced messages, and only this many events and samples of throughput. */
const OLDER_LIST_LENGTH = 40

export interface Frame {
  readonly atMs: number
  readonly labNs: number
  readonly hash: string
  readonly scene: Scene
  readonly lesson: PlayState | null
  readonly session: SavableSession
  /** Whether `session` lacks earlier commands, because a `reset` has replaced the first cluster. */
  readonly isAfterReset: boolean
}

interface StoredFrame extends Frame {
  /** Whether there was a command, an answer, an event with a text, or a message in slow motion since the frame before. */
  readonly isNotable: boolean
}

export class Timeline {
  marks: readonly TimelineMark[] = []
  readonly #frames: StoredFrame[] = []
  /** The number of frames that have been thinned already. They come first. */
  #older = 0
  #notable = 0
  /** The frame of the previous tick, whether it was stored or not. */
  #previous: Frame | null = null

  add(frame: Frame): void {
    const previous = this.#previous
    this.#previous = frame
    // A lesson's Back returns to the very moment before the student's input.
    if (previous !== null && previous.lesson?.phase !== frame.lesson?.phase) {
      if (this.#frames.at(-1)?.atMs === previous.atMs) this.#frames.pop()
      this.#store(previous, true)
    }
    if (frame.atMs - (this.#frames.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= RECENT_SPACING_MS) this.#store(frame, false)
  }

  #store(frame: Frame, isNotable: boolean): void {
    const last = this.#frames.at(-1)
    const { scene } = frame
    const trimmed = { ...scene, messages: scene.messages.slice(-KEPT_BATCHES), unseen: scene.unseen.slice(-KEPT_BATCHES) }
    this.#frames.push({ ...frame, scene: trimmed, isNotable: isNotable || (last !== undefined && differNotably(last.scene, scene)) })
    const state = scene.observed?.state ?? null
    if (state !== (last?.scene.observed?.state ?? null)) this.mark({ atMs: frame.atMs, kind: 'health', state })
    if (this.#frames.length - this.#older > RECENT_FRAMES) this.#thin()
  }

  mark(mark: TimelineMark): void {
    this.marks = [...this.marks.slice(1 - MAX_MARKS), mark]
  }

  /** Returns the latest frame that is not after `atMs`, or else the first. */
  at(atMs: number): Frame | undefined {
    return this.#frames.findLast((frame) => frame.atMs <= atMs) ?? this.#frames[0]
  }

  /** Returns the nearest frame after or before `atMs` in which something happened. */
  notable(atMs: number, direction: 1 | -1): Frame | undefined {
    if (direction === 1) return this.#frames.find((frame) => frame.isNotable && frame.atMs > atMs)
    return this.#frames.findLast((frame) => frame.isNotable && frame.atMs < atMs) ?? this.#frames[0]
  }

  /** Keeps or drops the oldest of the recent frames. */
  #thin(): void {
    const [kept, frame] = [this.#frames[this.#older - 1], this.#frames[this.#older] as StoredFrame]
    const isSpaced = kept === undefined || frame.atMs - kept.atMs >= OLDER_SPACING_MS
    if (isSpaced || (frame.isNotable && this.#notable++ < MAX_NOTABLE))
      this.#frames[this.#older++] = { ...frame, scene: shortened(frame.scene) }
    else this.#frames.splice(this.#older, 1)
  }
}

function shortened(scene: Scene): Scene {
  const newest = <T>(list: readonly T[]): readonly T[] => (list.length > OLDER_LIST_LENGTH ? list.slice(-OLDER_LIST_LENGTH) : list)
  return { ...scene, messages: [], unseen: [], traffic: null, events: newest(scene.events), throughput: newest(scene.throughput) }
}

export function differNotably(before: Scene, after: Scene): boolean {
  const lastMessage = ({ slowMotion }: Scene): unknown => slowMotion?.messages.findLast(({ isRoutine }) => !isRoutine)
  return before.events !== after.events || before.commands !== after.commands || lastMessage(before) !== lastMessage(after)
}
