/** Maintains a run's current view model (the scene) from its events, and owns the sampler that produces them. */

import type { Verdict } from '../../../checkers/checker.ts'
import { type Evidence, NO_EVIDENCE } from '../../../checkers/evidence.ts'
import { StampedEventIndex } from '../../../events/causality/stamped-events.ts'
import { emptyScene, type Scene } from '../../../events/scene/scene.ts'
import { reduceScene } from '../../../events/scene/scene-reducer.ts'
import type { InvariantRow, WriteAnswer } from '../../../protocol/display-types.ts'
import { initialNodeIds } from '../../../protocol/endpoint-ids.ts'
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { HostMonitor } from '../host/host-monitor.ts'
import type { RunPort } from '../run-interface.ts'
import type { RunOptions } from '../run-options.ts'
import type { DepartureSampler } from '../sampling/departure-sampler.ts'
import { RunSampler } from '../sampling/run-sampler.ts'
import type { EventStream } from './event-stream.ts'

export class SceneTracker {
  #scene: Scene
  #sampler: RunSampler | null = null
  readonly book = new StampedEventIndex()

  /** Construct this before adding other listeners, so that they see an up-to-date scene. */
  constructor(events: EventStream, { mode, nodes, settings }: Pick<RunOptions, 'mode' | 'nodes' | 'settings'>) {
    this.#scene = emptyScene(mode.name, initialNodeIds(mode, nodes, settings), mode.display?.banner)
    events.listen((event) => {
      this.#scene = reduceScene(this.#scene, event)
      this.book.add(event)
    })
  }

  get pictureSource(): PictureSource | null {
    return this.#sampler?.picture?.source ?? null
  }

  get scene(): Scene {
    return this.#scene
  }

  /** Starts periodic sampling once the run is open. Returns a function that stops it. */
  startSampling(run: RunPort, watch: HostMonitor): () => Promise<void> {
    const sampler = new RunSampler(run)
    this.#sampler = sampler
    watch.onReport((report) => sampler.onNetworkReport(report))
    return () => sampler.sampleCopiesInPartition().finally(() => sampler.close())
  }

  /** Samples immediately, after a fault was injected or undone. */
  sampleNow(): void {
    this.#sampler?.sampleNow()
  }

  get departures(): DepartureSampler {
    if (this.#sampler === null) throw new Error('the run is not open yet')
    return this.#sampler.departures
  }

  /** Call this before a change of the network, which may end a partition. */
  async sampleCopiesInPartition(): Promise<void> {
    await this.#sampler?.sampleCopiesInPartition()
  }

  refreshView(): void {
    this.#sampler?.refreshView()
  }

  get modeInvariants(): readonly InvariantRow[] {
    return this.#sampler?.modeInvariants ?? []
  }

  /** Whether the mode knows that the write which got this answer is lost. */
  isDiscarded(answer: WriteAnswer): boolean {
    return this.#sampler?.isDiscarded(answer) ?? false
  }

  get invariantEvidence(): Evidence {
    return this.#sampler?.invariantEvidence ?? NO_EVIDENCE
  }

  async pollInvariants(): Promise<void> {
    await this.#sampler?.pollInvariants()
  }

  async checkHistoryNow(): Promise<Verdict | undefined> {
    return this.#sampler?.checkHistoryNow()
  }

  /** Resolves when all messages sent so far have been sampled. */
  async catchUp(): Promise<void> {
    await this.#sampler?.catchUp()
  }

  noteMentionedKeys(keys: readonly string[]): void {
    this.#sampler?.noteMentionedKeys(keys)
  }

  noteAccessedKey(key: string): void {
    this.#sampler?.noteAccessedKey(key)
  }
}
