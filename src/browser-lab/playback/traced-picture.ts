/** Draws a mode's picture from the nodes' present state. The lab samples it too rarely to show the phases of a request. */
import { type CheckedPicture, checkedPicture } from '../../events/picture-check.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { Run } from '../../lab/run/run.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { PicturedProcess, PictureSource } from '../../protocol/mode-picture.ts'
import type { ObservedNode } from '../../runtime/process/run-observer.ts'

/** After a message that is not routine has arrived, each turn within this time redraws the picture. It covers a write to the disk. */
const EFFECT_MS = 10
const IDLE_REDRAW_MS = 200
/** A token bucket of redraws after turns, since each one copies the nodes' whole state. */
const MAX_CREDIT = 400

export class TracedPicture {
  picture: CheckedPicture | undefined
  readonly #cluster: Run
  /** The nodes that have taken a turn since the last redraw. */
  readonly #changed = new Map<EndpointId, ObservedNode>()
  readonly #read = new Map<EndpointId, Pick<PicturedProcess, 'status' | 'report'>>()
  #credit = MAX_CREDIT
  #busyUntilMs = 0
  #drawnMs = 0
  #drawnStates = ''
  #drawnRequest: PictureSource['request']

  constructor(cluster: Run) {
    this.#cluster = cluster
  }

  /** A picture may depend on the latest request, which no node knows of while its first message is on the way. */
  onMessage(scene: Scene, nowMs: number, delayMs: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs + delayMs + EFFECT_MS)
    if (this.#cluster.sceneTracker.pictureSource?.request !== this.#drawnRequest) this.#redraw(scene, nowMs)
  }

  onTurn(id: EndpointId, node: ObservedNode, scene: Scene, nowMs: number): void {
    this.#changed.set(id, node)
    if (nowMs > this.#busyUntilMs || this.#credit === 0) return
    this.#credit--
    this.#redraw(scene, nowMs)
  }

  endTick(scene: Scene, nowMs: number): void {
    this.#credit = Math.min(MAX_CREDIT, this.#credit + 1)
    const states = scene.nodes.map(({ state }) => state).join()
    const isDue = nowMs - this.#drawnMs >= IDLE_REDRAW_MS || this.#drawnMs <= this.#busyUntilMs
    if (isDue || states !== this.#drawnStates) this.#redraw(scene, nowMs)
    this.#drawnStates = states
  }

  #redraw({ nodes }: Scene, nowMs: number): void {
    const { mode, sceneTracker, settings } = this.#cluster
    const source = sceneTracker.pictureSource
    const drawing = mode.display?.picture
    if (drawing === undefined || source === null) return
    for (const [id, { status, inspect }] of this.#changed) {
      const query = drawing.queryFor?.(status) ?? null
      this.#read.set(id, { status, report: query === null ? null : inspect(query) })
    }
    this.#changed.clear()
    this.#drawnMs = nowMs
    this.#drawnRequest = source.request
    const processes = source.processes.map((sampled): PicturedProcess => {
      const state = nodes.find(({ id }) => id === sampled.id)?.state ?? sampled.state
      const isUp = state === 'live' || state === 'asleep'
      return {
        ...sampled,
        ...this.#read.get(sampled.id),
        state: state === 'starting' ? 'restarting' : state,
        ...(!isUp && { status: null }),
      }
    })
    const picture = checkedPicture(() => drawing.draw({ ...source, settings, processes }))
    if (JSON.stringify(picture) !== JSON.stringify(this.picture)) this.picture = picture
  }
}
