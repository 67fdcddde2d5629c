/** The state of everything that moves: the shown time, the messages and the election timers. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Moment, PictureScene } from '../../../messages.ts'
import { clamp } from '../geometry.ts'
import { endOf, type Flight, followFlights } from './flights.ts'
import { isStillPossible, sampleFlights } from './sampled-flights.ts'

/** The time constants with which the shown time follows the moments: enough to smooth them while time runs, and to see a step. */
const FOLLOW_MS = 60
const STEP_MS = 150
const SETTLED_NS = 20_000
/** A step skips this last share of its way, which is too slow to see. The messages that it sends appear only at its end. */
const SKIPPED_SHARE = 0.05
/** A timer's report is older than its scene. A deadline that differs by less than this share of the timeout is the same one. */
const TIMER_TOLERANCE = 0.03
/** A longer gap between two moments means that the user has moved the slider. */
const MAX_GAP_MS = 400

interface Timer {
  readonly leftMs: number
  readonly maxMs: number
  readonly deadlineNs: number
}

type ShownTime = Pick<Moment, 'labNs' | 'atMs' | 'flightNs'>

export function clockOf({ slowMotion }: PictureScene): 'session' | 'lab' | 'trace' {
  return slowMotion === undefined ? 'session' : slowMotion.speed < 1 ? 'lab' : 'trace'
}

export class Animation {
  /** Lab time in slow motion. At speed 1 it is the session's time, by which the sample is played. */
  #shownNs = 0
  #targetNs = 0
  /** The distance to `#targetNs` when that was set. */
  #distanceNs = 0
  #atMs = 0
  /** Set if the messages have a clock of their own. The timers then follow this lab time. */
  #timerNs: number | null = null
  #scene: PictureScene | null = null
  #batch = ''
  #flights: readonly Flight[] = []
  #timers: ReadonlyMap<EndpointId, Timer> = new Map()

  get nowNs(): number {
    return this.#shownNs
  }

  /** The messages that are in sight. */
  get flights(): readonly Flight[] {
    return this.#flights.filter((flight) => flight.sentNs <= this.#shownNs + SETTLED_NS && this.#shownNs < endOf(flight))
  }

  /** The share of its longest timeout that each timer has left. */
  get timers(): readonly (readonly [id: EndpointId, left: number])[] {
    const nowNs = this.#timerNs ?? this.#shownNs
    return [...this.#timers].map(([id, { deadlineNs, maxMs }]) => [id, clamp((deadlineNs - nowNs) / 1e6 / maxMs, 0, 1)])
  }

  get isMoving(): boolean {
    const hasFlight = this.#flights.some((flight) => endOf(flight) > this.#shownNs)
    return this.#shownNs < this.#targetNs && (hasFlight || this.#timers.size > 0)
  }

  show(scene: PictureScene, { labNs, atMs, flightNs }: ShownTime): void {
    const { slowMotion } = scene
    const targetNs = slowMotion === undefined ? atMs * 1e6 : (flightNs ?? labNs)
    const isSameClock = this.#scene !== null && clockOf(scene) === clockOf(this.#scene)
    const hasJumped = !isSameClock || targetNs < this.#shownNs - SETTLED_NS || Math.abs(atMs - this.#atMs) > MAX_GAP_MS
    if (hasJumped) {
      this.#flights = []
      this.#timers = new Map()
      this.#shownNs = targetNs
    } else if (!this.isMoving) this.#shownNs = this.#targetNs
    if (targetNs !== this.#targetNs) this.#distanceNs = targetNs - this.#shownNs
    this.#targetNs = targetNs
    this.#atMs = atMs
    this.#timerNs = flightNs === undefined ? null : labNs
    if (scene === this.#scene && !hasJumped) return
    this.#scene = scene
    this.#timers = this.#timersOf(scene)
    if (slowMotion !== undefined) this.#flights = followFlights(this.#flights, slowMotion.messages, scene.impairedLinks, this.#shownNs)
    const batch = `${scene.traced.length} ${scene.traced[0]?.[0]}`
    if (slowMotion === undefined && batch !== this.#batch) this.#flights = sampleFlights(this.#flights, scene, targetNs)
    this.#batch = batch
    if (slowMotion === undefined) this.#flights = this.#flights.filter((flight) => isStillPossible(flight, scene))
  }

  /** Takes the place of `show` for a recorded run, whose viewer knows the messages of each frame. */
  showRecorded(flights: readonly Flight[], nowNs: number): void {
    this.#flights = flights
    this.#shownNs = nowNs
    this.#targetNs = nowNs
  }

  /** Moves the shown time towards that of the newest moment. An infinite `elapsedMs` reaches it. */
  advance(elapsedMs: number): void {
    const isStep = this.#scene?.slowMotion?.speed === 0
    const left = (this.#targetNs - this.#shownNs) * Math.exp(-elapsedMs / (isStep ? STEP_MS : FOLLOW_MS))
    const settledNs = Math.max(SETTLED_NS, isStep ? SKIPPED_SHARE * this.#distanceNs : 0)
    this.#shownNs = this.#targetNs - (left < settledNs ? 0 : left)
  }

  #timersOf({ nodes, nowNs, slowMotion }: PictureScene): ReadonlyMap<EndpointId, Timer> {
    const timers = new Map<EndpointId, Timer>()
    for (const { id, electionTimer } of slowMotion === undefined ? [] : nodes) {
      if (electionTimer === undefined) continue
      const before = this.#timers.get(id)
      const deadlineNs = nowNs + electionTimer.leftMs * 1e6
      const toleranceNs = slowMotion?.speed === 0 ? 0 : TIMER_TOLERANCE * electionTimer.maxMs * 1e6
      const isSame =
        before !== undefined && (before.leftMs === electionTimer.leftMs || Math.abs(before.deadlineNs - deadlineNs) < toleranceNs)
      timers.set(id, { ...electionTimer, deadlineNs: isSame ? before.deadlineNs : deadlineNs })
    }
    return timers
  }
}
