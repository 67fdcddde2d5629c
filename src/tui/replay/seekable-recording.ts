/**
 * A recorded run with random access. Seeking replays events from the nearest saved state (checkpoint), so the events need not fit in
 * memory.
 */
import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs'
import type { LabEvent } from '../../events/event-types.ts'
import { emptyScene, type Scene, startingNode } from '../../events/scene/scene.ts'
import { reduceScene } from '../../events/scene/scene-reducer.ts'
import { EventDecoder } from '../../events/stored/event-reader.ts'
import { LineSplitter } from '../../util/io/line-splitter.ts'
import type { SceneSource } from '../screen/types.ts'
import { parseEventLine } from './event-parser.ts'
import { type Landmark, landmarksOf, MAX_LANDMARKS } from './jump-points.ts'

export interface RecordingLimits {
  /** Initial distance between checkpoints, in bytes of the event file: a few hundred events. */
  readonly spacing: number
  /** Maximum number of checkpoints. Beyond it, every second one is dropped and the spacing doubles. */
  readonly places: number
  /** Number of events between waypoints. A waypoint is an extra state saved between two checkpoints, which makes stepping back cheap. */
  readonly waypoint: number
}

const DEFAULT_LIMITS: RecordingLimits = { spacing: 64_000, places: 96, waypoint: 200 }
/** Number of parsed segments (the events between two checkpoints) to cache: the current one and the previous one. */
const CACHED_SEGMENTS = 2

/** A state from which replay can resume. `scene` is the displayed state after all events before byte `offset` of the file. */
interface Checkpoint {
  readonly offset: number
  readonly scene: Scene
}

/** A replay position: `index` events after checkpoint number `place`. */
interface Position {
  readonly place: number
  readonly index: number
  readonly scene: Scene
}

interface RecordingIndex {
  /** This decoder has read the file's format, so it can decode any segment. */
  readonly decoder: EventDecoder
  readonly places: readonly Checkpoint[]
  readonly size: number
  /** The earliest displayed state of the run that names the mode and the nodes. */
  readonly opening: Scene
  readonly end: Scene
  readonly landmarks: readonly Landmark[]
  readonly landmarksLeft: number
  readonly unread: number
}

export class Recording implements SceneSource {
  readonly #file: number
  readonly #index: RecordingIndex
  readonly #limits: RecordingLimits
  readonly #listeners = new Set<() => void>()
  readonly #segments = new Map<number, readonly LabEvent[]>()
  /** The mode, the nodes and the simulated computer's timing, to show before the first event. */
  readonly #opening: Pick<Scene, 'mode' | 'nodes' | 'timing'>
  /** Extra saved positions between two adjacent checkpoints, in order. They make stepping back cheap. */
  #waypoints: Position[] = []
  #position: Position
  #scene: Scene

  constructor(file: number, index: RecordingIndex, limits: RecordingLimits) {
    this.#file = file
    this.#limits = limits
    this.#index = index
    this.#position = { place: 0, index: 0, scene: EMPTY }
    const { mode, nodes, timing } = index.opening
    this.#opening = { mode, nodes: nodes.map(({ id }) => startingNode(id)), ...(timing !== undefined && { timing }) }
    this.#scene = { ...EMPTY, ...this.#opening }
  }

  get scene(): Scene {
    return this.#scene
  }

  get end(): Scene {
    return this.#index.end
  }

  /** The moments that the replay can jump to, sorted by time. */
  get landmarks(): readonly Landmark[] {
    return this.#index.landmarks
  }

  /** What the replay leaves out: the number of unreadable lines, and of jump targets beyond the limit. */
  get left(): { readonly lines: number; readonly landmarks: number } {
    return { lines: this.#index.unread, landmarks: this.#index.landmarksLeft }
  }

  listen(changed: () => void): () => void {
    this.#listeners.add(changed)
    return () => this.#listeners.delete(changed)
  }

  /** Moves the cursor to `ns` and applies all events up to that time. Throws if the file cannot be read. */
  seek(ns: number): void {
    const atNs = Math.max(0, Math.min(this.end.nowNs, ns))
    this.#position = this.#replayTo(this.#nearest(atNs), atNs)
    const { scene } = this.#position
    this.#scene = { ...scene, ...(scene.mode === '' ? this.#opening : {}), nowNs: atNs }
    for (const listener of this.#listeners) listener()
  }

  close(): void {
    closeSync(this.#file)
  }

  /** Returns the latest saved position that is not after `atNs`, from which a seek can replay events. */
  #nearest(atNs: number): Position {
    const { places } = this.#index
    const place = Math.max(
      0,
      places.findLastIndex(({ scene }) => scene.nowNs <= atNs),
    )
    const start = { place, index: 0, scene: places[place]?.scene ?? EMPTY }
    const candidates = [...this.#waypoints, this.#position].filter((position) => position.scene.nowNs <= atNs && position.place >= place)
    return candidates.reduce((best, position) => (isFarther(position, best) ? position : best), start)
  }

  #replayTo(from: Position, atNs: number): Position {
    let { place, index, scene } = from
    for (; place < this.#index.places.length; place++) {
      const events = this.#loadSegment(place)
      for (; index < events.length; index++) {
        const event = events[index]
        if (event === undefined || event.time > atNs) return { place, index, scene }
        scene = reduceScene(scene, event)
        if ((index + 1) % this.#limits.waypoint === 0) this.#addWaypoint({ place, index: index + 1, scene })
      }
      index = 0
    }
    return { place, index, scene }
  }

  #addWaypoint(waypoint: Position): void {
    const last = this.#waypoints.at(-1)
    if (last?.place !== waypoint.place) this.#waypoints = [waypoint]
    else if (last.index < waypoint.index) this.#waypoints.push(waypoint)
  }

  #loadSegment(place: number): readonly LabEvent[] {
    const cached = this.#segments.get(place)
    if (cached !== undefined) return cached
    const { places, size, decoder } = this.#index
    const from = places[place]?.offset ?? size
    const buffer = Buffer.alloc((places[place + 1]?.offset ?? size) - from)
    const lines = new LineSplitter({ offset: from })
    const segmentLines = [...lines.feed(buffer.subarray(0, readSync(this.#file, buffer, 0, buffer.length, from))), lines.rest()]
    const events = segmentLines.flatMap((line) => parseEventLine(line?.text ?? '', decoder) ?? [])
    const oldest = this.#segments.size >= CACHED_SEGMENTS ? this.#segments.keys().next().value : undefined
    if (oldest !== undefined) this.#segments.delete(oldest)
    this.#segments.set(place, events)
    return events
  }
}

const EMPTY = emptyScene('', [])

function isFarther(a: Position, b: Position): boolean {
  return a.place > b.place || (a.place === b.place && a.index > b.index)
}

/** Indexes the file up to its current end, and returns a recording positioned at the start. Throws if the file cannot be opened or read. */
export async function openRecording(
  path: string,
  progress: (bytes: number, totalBytes: number) => void = () => {},
  limits: RecordingLimits = DEFAULT_LIMITS,
): Promise<Recording> {
  const file = openSync(path, 'r')
  try {
    return new Recording(file, await buildIndex(path, fstatSync(file).size, progress, limits), limits)
  } catch (error) {
    closeSync(file)
    throw error
  }
}

async function buildIndex(
  path: string,
  size: number,
  progress: (bytes: number, totalBytes: number) => void,
  limits: RecordingLimits,
): Promise<RecordingIndex> {
  const builder = new IndexBuilder(new EventDecoder(path), limits)
  const lines = new LineSplitter()
  if (size > 0) {
    let bytes = 0
    for await (const chunk of createReadStream(path, { end: size - 1, highWaterMark: 256 * 1024 })) {
      for (const { next, text } of lines.feed(chunk)) builder.addLine(text, next)
      bytes += chunk.length
      progress(bytes, size)
    }
  }
  const rest = lines.rest()
  if (rest !== null) builder.addLine(rest.text, rest.next)
  return builder.build(size)
}

class IndexBuilder {
  readonly #decoder: EventDecoder
  readonly #limits: RecordingLimits
  readonly #landmarks: Landmark[] = []
  /**
   * Number of jump targets so far. Failures are counted separately, so that a failure at the end of a long run with many faults still gets
   * one.
   */
  readonly #landmarkCounts = { failures: 0, others: 0 }
  #spacing: number
  #checkpoints: Checkpoint[] = [{ offset: 0, scene: EMPTY }]
  #scene: Scene = EMPTY
  #opening: Scene | null = null
  #lastFailure: Landmark | null = null
  #droppedLandmarks = 0
  #unreadableLines = 0

  constructor(decoder: EventDecoder, limits: RecordingLimits) {
    this.#decoder = decoder
    this.#limits = limits
    this.#spacing = limits.spacing
  }

  /** Indexes one line of the event file. `next` is the byte offset of the following line. */
  addLine(text: string | null, next: number): void {
    if (text?.trim() === '') return
    const events = text === null ? null : parseEventLine(text, this.#decoder)
    if (events === null) this.#unreadableLines++
    for (const event of events ?? []) {
      const scene = reduceScene(this.#scene, event)
      for (const landmark of landmarksOf(this.#scene, scene, event, this.#lastFailure)) this.#addLandmark(landmark)
      if (scene.mode !== '') this.#opening ??= scene
      this.#scene = scene
    }
    if (next - (this.#checkpoints.at(-1)?.offset ?? 0) >= this.#spacing) this.#addCheckpoint({ offset: next, scene: this.#scene })
  }

  build(size: number): RecordingIndex {
    return {
      decoder: this.#decoder,
      places: this.#checkpoints,
      size,
      opening: this.#opening ?? EMPTY,
      end: this.#scene,
      landmarks: this.#landmarks.sort((a, b) => a.atNs - b.atNs),
      landmarksLeft: this.#droppedLandmarks,
      unread: this.#unreadableLines,
    }
  }

  #addLandmark(landmark: Landmark): void {
    const kind = landmark.kind === 'failure' ? 'failures' : 'others'
    if (kind === 'failures') this.#lastFailure = landmark
    if (this.#landmarkCounts[kind] === MAX_LANDMARKS) {
      this.#droppedLandmarks++
      return
    }
    this.#landmarkCounts[kind]++
    this.#landmarks.push(landmark)
  }

  #addCheckpoint(place: Checkpoint): void {
    this.#checkpoints.push(place)
    if (this.#checkpoints.length <= this.#limits.places) return
    this.#checkpoints = this.#checkpoints.filter((_, at) => at % 2 === 0)
    this.#spacing *= 2
  }
}
