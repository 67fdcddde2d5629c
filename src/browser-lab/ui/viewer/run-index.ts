/** Finds the scene and the event of any moment of a recorded run. */
import type { EventOf, KnownEvent, LabEvent, MessageRecord } from '../../../events/event-types.ts'
import { emptyScene, type Scene } from '../../../events/scene/scene.ts'
import { reduceScene } from '../../../events/scene/scene-reducer.ts'
import type { PlayedRun, TimedText } from '../../../report/recording/picture/played-run.ts'
import { partitionPoint } from '../../../util/binary-search.ts'
import type { PictureScene } from '../../messages.ts'
import { STATE_WORDS } from '../picture/node-look.ts'

const CHECKPOINT_EVERY = 64
/** A scene also changes without an event, as when a highlight ends. It is renewed at this interval. */
const TICK_NS = 250e6

export class RunIndex {
  /** The moments at which stepping stops. Events of the same time are the lines of one step. */
  readonly steps: readonly TimedText[]
  /** In the order of their departure. */
  readonly messages: readonly MessageRecord[]
  readonly #changes: readonly LabEvent[]
  readonly #checkpoints: Scene[] = []
  /** The first message of each sender, from which the picture learns its clients. */
  readonly #firstMessages: readonly MessageRecord[]
  #latest: { readonly key: string; readonly scene: PictureScene } | null = null

  constructor({ events, failures }: PlayedRun) {
    this.#changes = events.filter(({ type }) => type !== 'note' && type !== 'messages')
    const texts = [...failures, ...events.flatMap(({ time, text }) => (text === undefined ? [] : { atNs: time, text }))]
    let scene = emptyScene('', [])
    this.#checkpoints.push(scene)
    for (const [at, event] of this.#changes.entries()) {
      texts.push(...describeChanges(scene, event as KnownEvent).map((text) => ({ atNs: event.time, text })))
      scene = apply(scene, event)
      if ((at + 1) % CHECKPOINT_EVERY === 0) this.#checkpoints.push(scene)
    }
    this.steps = [...Map.groupBy(texts, ({ atNs }) => atNs)]
      .map(([atNs, lines]) => ({ atNs, text: [...new Set(lines.map(({ text }) => text))].join('\n') }))
      .sort((a, b) => a.atNs - b.atNs)
    this.messages = events
      .flatMap((event) => (event.type === 'messages' ? (event as EventOf<'messages'>).records : []))
      .sort((a, b) => a[0] - b[0])
    this.#firstMessages = [...Map.groupBy(this.messages, ([, from]) => from).values()].flatMap((sent) => sent.slice(0, 1))
  }

  /** The scene keeps its identity while nothing changes, so that the picture need not be laid out for each frame. */
  sceneAt(atNs: number): PictureScene {
    const count = partitionPoint(this.#changes.length, (at) => (this.#changes[at]?.time ?? 0) <= atNs)
    const traced = this.#firstMessages.filter(([atUs]) => atUs * 1e3 <= atNs)
    const key = `${count} ${traced.length} ${Math.floor(atNs / TICK_NS)}`
    if (this.#latest?.key === key) return this.#latest.scene
    const checkpoint = Math.floor(count / CHECKPOINT_EVERY)
    const events = [...this.#changes.slice(checkpoint * CHECKPOINT_EVERY, count), { time: atNs, type: 'tick' }]
    const scene = { ...events.reduce(apply, this.#checkpoints[checkpoint] as Scene), traced }
    this.#latest = { key, scene }
    return scene
  }

  stepsAround(timeNs: number): Readonly<Record<'previous' | 'current' | 'next', TimedText | undefined>> {
    const reached = partitionPoint(this.steps.length, (at) => (this.steps[at]?.atNs ?? 0) <= timeNs)
    const current = this.steps[reached - 1]
    return { previous: current?.atNs === timeNs ? this.steps[reached - 2] : current, current, next: this.steps[reached] }
  }
}

function apply(scene: Scene, event: LabEvent): Scene {
  return reduceScene(scene, event.type === 'faces' ? { ids: scene.nodes.map(({ id }) => id), ...event } : event)
}

/** A sample follows its fault a little later, so the change that it shows is a step too. */
function describeChanges({ nodes, impairedLinks }: Scene, event: KnownEvent): readonly string[] {
  if (event.type === 'links' && event.bent.length > 0) return ['The links have changed.']
  if (event.type === 'links') return impairedLinks.length > 0 ? ['All links are normal.'] : []
  if (event.type !== 'faces') return []
  return event.faces.flatMap(({ id, state, role }) => {
    const before = nodes.find((node) => node.id === id)
    if (before?.state === state && before.role === role) return []
    return `${id}: ${state === 'live' ? (role ?? 'live') : STATE_WORDS[state]}`
  })
}
