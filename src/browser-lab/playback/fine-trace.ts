/**
 * Records a lesson's run event by event, so that a step at speed 1 can be watched afterwards. The scene alone is too coarse for that: it is
 * sampled four times a second, and an election takes a few milliseconds. Recording does not change the run.
 */

import type { PlayState } from '../../course/lessons/player/state.ts'
import type { MessageInFlight } from '../../events/event-types.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { Run } from '../../lab/run/run.ts'
import { DepartureReader } from '../../lab/run/sampling/departure-sampler.ts'
import { isNode, PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { ObservedDatagram, ObservedNode, RunObserver } from '../../runtime/process/run-observer.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { TracedPicture } from './traced-picture.ts'
import type { TracedNode } from './traced-scene.ts'

/** About three minutes of an idle Raft cluster. Older moments are shown from the timeline's frames. */
const MAX_POINTS = 100_000
/** Under load there are few points, but their scenes hold all traced messages. */
const MAX_AGE_MS = 180_000
/** A token bucket of events. A busier cluster has more messages than anyone can follow, and recording them would slow the page. */
const MAX_CREDIT = 6_000
const CREDIT_PER_TICK = 40

/** The run after an event, or at the end of a tick. All times are virtual time. */
export interface TracePoint {
  readonly atMs: number
  readonly scene: Scene
  readonly lesson: PlayState | null
  /** Null while events are not recorded: under load, in slow motion, and during a reset. */
  readonly nodes: ReadonlyMap<EndpointId, TracedNode> | null
  readonly picture: Scene['picture']
  /** The endpoint that has taken a turn or sent a message. Null at the end of a tick. */
  readonly actor: EndpointId | null
  readonly sent?: MessageInFlight
}

export class FineTrace implements RunObserver {
  readonly #run: RecordedRun
  readonly #points: TracePoint[] = []
  /** The number of points that have been discarded. An index counts them too. */
  #discarded = 0
  #credit = MAX_CREDIT
  #recording: {
    readonly cluster: Run
    readonly reader: DepartureReader
    readonly drawing: TracedPicture
    nodes: ReadonlyMap<EndpointId, TracedNode>
  } | null = null
  readonly #statuses = new Map<EndpointId, unknown>()

  constructor(run: RecordedRun) {
    this.#run = run
    run.observe(this)
  }

  point(index: number): TracePoint | undefined {
    return this.#points[index - this.#discarded]
  }

  /** Returns the index of the last point that is not after `atMs`, or null if that has been discarded. */
  indexAt(atMs: number): number | null {
    const at = this.#points.findLastIndex((point) => point.atMs <= atMs)
    return at < 0 ? null : at + this.#discarded
  }

  endTick(): void {
    const { lab } = this.#run
    this.#credit = Math.min(MAX_CREDIT, this.#credit + CREDIT_PER_TICK)
    const hasCredit = this.#credit > (this.#recording === null ? MAX_CREDIT / 2 : CREDIT_PER_TICK)
    if (!hasCredit || this.#run.isRebuilding || lab.resetting || lab.scene.slowMotion !== undefined || lab.run.load.running)
      this.#recording = null
    else if (this.#recording?.cluster !== lab.run) {
      this.#recording = {
        cluster: lab.run,
        reader: new DepartureReader(lab.run.mode),
        drawing: new TracedPicture(lab.run),
        nodes: new Map(),
      }
      this.#statuses.clear()
    }
    if (this.#run.isRebuilding) return
    this.#recording?.drawing.endTick(lab.scene, this.#run.nowMs)
    this.#add(null)
    const { length, 0: oldest } = this.#points
    if (length > MAX_POINTS || this.#run.nowMs - (oldest?.atMs ?? 0) > MAX_AGE_MS)
      this.#discarded += this.#points.splice(0, length / 10).length
  }

  onDatagram({ delayMs, ...datagram }: ObservedDatagram): void {
    if (this.#recording === null || datagram.from === PROBE || datagram.to === PROBE) return
    const { nowMs, lab } = this.#run
    const down = lab.scene.nodes.flatMap(({ id, state }) => (state === 'dead' ? [id] : []))
    const messages = this.#recording.reader.read({ ...datagram, sentMs: nowMs, dueMs: nowMs + delayMs }, down)
    const sent = messages.find(({ isRoutine }) => !isRoutine) ?? messages.find(({ isProbe }) => !isProbe)
    this.#credit--
    if (sent === undefined) return
    if (!sent.isRoutine) this.#recording.drawing.onMessage(lab.scene, nowMs, delayMs)
    this.#add(datagram.from, sent)
  }

  onTurn(id: EndpointId, read: () => ObservedNode): void {
    const recording = this.#recording
    if (recording === null || this.#run.lab.resetting) return
    const { mode, settings } = recording.cluster
    const observed = read()
    const { status, progress, copy } = observed
    recording.drawing.onTurn(id, observed, this.#run.lab.scene, this.#run.nowMs)
    this.#statuses.set(id, status)
    const viewOf = (of: EndpointId): NodeView => ({ id: of, state: 'live', status: this.#statuses.get(of) ?? null, statusAgeMs: 0 })
    const live = this.#run.lab.scene.nodes.filter((node) => node.state === 'live' && isNode(node.id)).map((node) => viewOf(node.id))
    const row = mode.display?.statusRow?.(viewOf(id), live, settings) ?? null
    recording.nodes = new Map(recording.nodes).set(id, { atMs: this.#run.nowMs, row, progress, copy })
    this.#credit--
    this.#add(id)
  }

  #add(actor: EndpointId | null, sent?: MessageInFlight): void {
    const { nowMs: atMs, lab, player } = this.#run
    const nodes = this.#recording?.nodes ?? null
    const picture = this.#recording?.drawing.picture ?? lab.scene.picture
    this.#points.push({ atMs, picture, scene: lab.scene, lesson: player?.state ?? null, nodes, actor, ...(sent && { sent }) })
  }
}
