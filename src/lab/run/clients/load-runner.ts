/** Starts and stops the load generator of a run, one load at a time. Its operations go into the run's history. */

import type { FinishedOperation } from '../../../cluster/health/operation-evidence.ts'
import type { UnwrittenWrites } from '../../../history/history-tail.ts'
import type { HistoryRecorder, RecorderSource } from '../../../history/recorder.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { onlyWritesValues } from '../../../workload/load/operation-generator.ts'
import type { Drain, LoadChange, LoadGenerator, LoadOptions, LoadPlan, LoadReport } from '../../../workload/types.ts'
import { Refusal } from '../command-outcome.ts'
import { LoadSchedule } from './load-schedule.ts'
import { pairLoadEvents } from './operation-reports.ts'

export type StartLoad = (plan: LoadPlan, options: Pick<LoadOptions, 'epoch' | 'onReport'>) => Promise<LoadGenerator>

interface ActiveLoad {
  readonly load: LoadGenerator
  readonly clients: readonly EndpointId[]
  readonly source: RecorderSource
}

export class LoadRunner {
  readonly schedule = new LoadSchedule()
  /** Whether the mode may replace a request of the load by any other. */
  readonly #drawsOwnRequests: boolean
  readonly #startLoad: StartLoad
  readonly #recorder: HistoryRecorder
  readonly #nextEpoch: () => number
  readonly #onOperation: (operation: FinishedOperation) => void
  /** The clients of the running load, once it has started. */
  #clientIds: readonly EndpointId[] = []
  #active: Promise<ActiveLoad> | null = null
  #ending: Promise<LoadReport> | null = null
  #starts = 0
  #rate = 0
  /** The number of clients that `load set` has chosen for the running load. */
  #clientCount: number | undefined

  /** `nextEpoch` must return a number that no earlier load on this cluster has used. */
  constructor(
    startLoad: StartLoad,
    recorder: HistoryRecorder,
    nextEpoch: () => number,
    onOperation: (operation: FinishedOperation) => void = () => {},
    drawsOwnRequests = true,
  ) {
    this.#drawsOwnRequests = drawsOwnRequests
    this.#onOperation = onOperation
    this.#startLoad = startLoad
    this.#recorder = recorder
    this.#nextEpoch = nextEpoch
  }

  /** Whether a load is running or still stopping, in which case its last operations are not yet in the history. */
  get running(): boolean {
    return this.#active !== null
  }

  /** How many loads have been started. All loads use the same client ids, so only this number tells them apart. */
  get starts(): number {
    return this.#starts
  }

  /** The target of the running load in operations per second, where 0 means no limit; null without a load. */
  get rate(): number | null {
    return this.running ? this.#rate : null
  }

  get clientIds(): readonly EndpointId[] {
    return this.#clientIds
  }

  /** Starts a load, after waiting for a previous one that is still stopping. Resolves once the new load's clients are running. */
  async start(plan: LoadPlan): Promise<void> {
    await this.#ending?.catch(() => {})
    if (this.#active !== null) throw new Refusal('a load is already running. Type "load stop" to end it')
    this.#starts++
    this.#rate = plan.rate
    this.#clientCount = undefined
    this.#active = this.#start(plan)
    try {
      await this.#active
      this.#clientIds = plan.clients
    } catch (error) {
      this.#active = null
      throw error
    }
  }

  /** The endpoints that the running load uses; none without a load. */
  async clients(): Promise<readonly EndpointId[]> {
    return (await this.#active)?.clients.slice(0, this.#clientCount) ?? []
  }

  /** Tells each load client which nodes it may contact; null means all. */
  async reach(reachOf: (client: EndpointId) => readonly EndpointId[] | null): Promise<void> {
    const active = await this.#active
    for (const client of active?.clients ?? []) active?.load.setReachable(client, reachOf(client))
  }

  async set(name: string, value: string): Promise<void> {
    const active = await this.#active
    active?.load.set(name, value)
  }

  async change(change: LoadChange): Promise<void> {
    const active = await this.#active
    if (active === null || this.#ending !== null) throw new Refusal('no load is running. Type "load start" first')
    this.#rate = change.rate ?? this.#rate
    this.#clientCount = change.clients ?? this.#clientCount
    active.load.change(change)
  }

  /** Stops the load and resolves to its totals. Concurrent callers get the same report. */
  async stop(drain?: Drain): Promise<LoadReport> {
    if (this.#active === null) throw new Refusal('no load is running')
    this.#ending ??= this.#end(this.#active, drain)
    return this.#ending
  }

  async #end(active: Promise<ActiveLoad>, drain: Drain | undefined): Promise<LoadReport> {
    try {
      const { load, source } = await active
      return await load.stop(drain).finally(() => source.close())
    } finally {
      this.#active = null
      this.#ending = null
      this.#clientIds = []
    }
  }

  async #start(plan: LoadPlan): Promise<ActiveLoad> {
    const epoch = this.#nextEpoch()
    const isPlain = !this.#drawsOwnRequests && plan.transactions === undefined && onlyWritesValues(plan.mix)
    const ofKeys: UnwrittenWrites = {
      kind: 'load',
      firstKey: plan.firstKey ?? 1,
      keys: plan.keys,
      ...(plan.hasOnceKeys === true && { hasOnceKeys: true }),
    }
    const source = this.#recorder.source(`load${epoch}`, isPlain ? [ofKeys] : [ofKeys, { kind: 'anything' }])
    const onEvent = pairLoadEvents(plan.timeoutMs, this.#onOperation)
    this.schedule.onLoadStart(plan)
    const onReport = (report: LoadReport): void => {
      this.schedule.onReport(report)
      source.push(report.events, report.upToNs)
      for (const event of report.events) onEvent(event)
    }
    try {
      return { load: await this.#startLoad(plan, { epoch, onReport }), clients: plan.clients, source }
    } catch (error) {
      source.close()
      throw error
    }
  }
}
