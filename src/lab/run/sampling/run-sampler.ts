/**
 * Emits a run's state changes as events a few times a second. It reads cached node statuses, and queries the nodes only for the views and
 * rules of a user's protocol.
 */

import type { Verdict } from '../../../checkers/checker.ts'
import { type Evidence, NO_EVIDENCE } from '../../../checkers/evidence.ts'
import type { SampleEvent } from '../../../events/event-types.ts'
import { separateStyles } from '../../../events/view-styles.ts'
import type { NetworkReport } from '../../../network/types.ts'
import type { InvariantRow, WriteAnswer } from '../../../protocol/display-types.ts'
import { clusterPortOf } from '../cluster-inspector.ts'
import { deadEndOf } from '../dead-end.ts'
import { emitSample, emitViolation } from '../recording/event-emitters.ts'
import type { EventStream } from '../recording/event-stream.ts'
import type { RunPort } from '../run-interface.ts'
import { describeZones } from '../run-zones.ts'
import { ChangeDetector } from './change-detector.ts'
import { DepartureSampler } from './departure-sampler.ts'
import { pollForCheck } from './invariant-poll.ts'
import { InvariantSampler } from './invariant-sampler.ts'
import { KeyCopySampler } from './key-copy-sampler.ts'
import { LinkFaultSampler } from './link-fault-sampler.ts'
import { MessageSampler } from './message-sampler.ts'
import { PacedTask } from './paced-task.ts'
import { PictureSampler, withSharedAnswers } from './picture-sampler.ts'
import { withQuorumFact } from './quorum-fact.ts'
import { RingSampler } from './ring-sampler.ts'
import { SentMessageCounter } from './sent-message-counter.ts'
import { StatusRowSampler } from './status-row-sampler.ts'
import { ThroughputMeter } from './throughput-meter.ts'
import { TimerSampler } from './timer-sampler.ts'
import { TrafficMeter } from './traffic-meter.ts'
import { VerdictSampler } from './verdict-sampler.ts'

const SAMPLE_MS = 250
/** The sampling interval grows by this much per node, so a cluster of 100 nodes is sampled only once a second. */
const SAMPLE_MS_PER_NODE = 10
const TRAFFIC_MS = 1_000
const IDLE_THROUGHPUT_MS = 2_000
const SLACK_MS = 50

/** Returns the interval of relay reports: 500 ms for smooth traffic charts, or 1 s for clusters with many links. */
export function reportEveryMs(nodes: number): number {
  return nodes <= 25 ? 500 : 1_000
}

export class RunSampler {
  readonly #run: RunPort
  readonly #events: EventStream
  readonly #timer: NodeJS.Timeout
  readonly #statusRows = new StatusRowSampler()
  readonly #links = new LinkFaultSampler()
  readonly #throughput: ThroughputMeter
  readonly #traffic = new TrafficMeter()
  readonly #sent = new SentMessageCounter()
  readonly #ring = new RingSampler()
  readonly #shardMap = new ChangeDetector({ type: 'parts', parts: null })
  readonly #tasks = new ChangeDetector({ type: 'tasks', tasks: null })
  readonly #copies = new KeyCopySampler()
  readonly #invariants: InvariantSampler
  #invariantEvidence = NO_EVIDENCE
  readonly #verdicts: VerdictSampler
  readonly #messages: MessageSampler
  readonly picture: PictureSampler | undefined
  readonly departures: DepartureSampler
  readonly #unlisten: readonly (() => void)[]
  readonly #timers = new TimerSampler()
  readonly #changes = new ChangeDetector()
  readonly #zones = new ChangeDetector()
  readonly #queries: PacedTask
  readonly #drawn = new ChangeDetector({ type: 'drawn', lines: [], belowShards: true })
  #isClosed = false
  #throughputMs: number
  #trafficMs: number

  /** The run must be open, with its cluster, health monitor and relay running. */
  constructor(run: RunPort) {
    this.#run = run
    this.#events = run.events
    this.#throughput = new ThroughputMeter(run.load)
    this.#throughputMs = run.clock.nowMs()
    this.#trafficMs = this.#throughputMs
    this.#verdicts = new VerdictSampler(run)
    this.#invariants = new InvariantSampler(
      { settings: run.settings, mode: run.mode, damage: (id) => run.injected.damaged.get(id) },
      this.#verdicts.promisedLiveChecks,
    )
    this.#messages = new MessageSampler(run.network, run.events, run.mode)
    this.departures = new DepartureSampler(run)
    for (const event of run.events.recent()) this.#invariants.onEvent(event)
    this.#unlisten = [
      run.events.listen((event) => this.#invariants.onEvent(event)),
      run.events.listen(({ type }) => type === 'check' && this.#sampleVerdictsSoon()),
      run.history.recorder.listen((event) => this.#throughput.record(event)),
      run.history.recorder.listen((event) => this.picture?.record(event)),
      run.history.recorder.listen((event) => this.#verdicts.record(event) && this.#sampleVerdictsSoon()),
    ]
    this.picture = run.mode.display?.picture && new PictureSampler(run.mode.display.picture)
    const draw = run.mode.display?.createView?.()
    const placement = {
      ...(run.mode.display?.showsViewOnMainScreen && ({ onMainScreen: true } as const)),
      ...(run.mode.display?.shardLayout && ({ belowShards: true } as const)),
    }
    this.#queries = new PacedTask(async () => {
      if (this.#isClosed) return
      const cluster = withSharedAnswers(clusterPortOf(run))
      const [lines, picture = null] = await Promise.all([draw?.(cluster), this.picture?.sample(cluster)])
      if (!this.#isClosed) this.#emit(picture)
      if (lines !== undefined && !this.#isClosed)
        this.#emit(this.#drawn.ifChanged({ type: 'drawn', ...separateStyles(lines), ...placement }))
      if (!this.#isClosed) await this.#invariants.poll(clusterPortOf(run))
    })
    this.#timer = setInterval(() => this.sampleNow(), Math.max(SAMPLE_MS, SAMPLE_MS_PER_NODE * run.options.nodes))
    this.sampleNow()
  }

  sampleNow(): void {
    const run = this.#run
    const nowMs = performance.now()
    this.#emit(this.#statusRows.sample(run, nowMs))
    this.#emit(this.#sampleCluster())
    if (run.plan.zones !== null) this.#emit(this.#zones.ifChanged({ type: 'zones', ...describeZones(run.plan.zones) }))
    this.#emit(this.#links.sample(run.plan))
    this.#emit(this.#ring.sample(run.mode, clusterPortOf(run)))
    this.#emit(
      this.#shardMap.ifChanged({ type: 'parts', parts: run.mode.display?.shardLayout?.(run.processViews(), run.settings) ?? null }),
    )
    this.#emit(this.#tasks.ifChanged({ type: 'tasks', tasks: run.mode.display?.jobProgress?.(run.processViews()) ?? null }))
    void this.#queries.runIfDue()
    this.#emit(this.#copies.sample(run))
    void this.#verdicts.poll()
    this.#emit(this.#verdicts.sample())
    this.#emit(this.#invariants.sample(run.views(), nowMs))
    const observations = this.modeInvariants.reduce((sum, row) => sum + (row.observations ?? 0), 0)
    if (observations > this.#invariantEvidence.observations) this.#invariantEvidence = { observations, lastNs: run.clock.nowNs() }
    for (const rule of this.#invariants.newlyBroken()) emitViolation(this.#events, rule)
  }

  /** Redraws a protocol's view without waiting for its next turn. */
  refreshView(): void {
    if (this.#run.mode.display?.showsViewOnMainScreen) void this.#queries.runSoon()
  }

  /** Emits throughput and traffic samples on each report of the relay. */
  onNetworkReport(report: NetworkReport): void {
    const nowMs = this.#run.clock.nowMs()
    this.#traffic.update(report)
    const elapsedMs = nowMs - this.#throughputMs
    // In slow motion, the time between two reports is too short to give a rate.
    const isLongEnough = this.#run.clock.speed === 1 || elapsedMs >= SAMPLE_MS
    if ((this.#throughput.busy && isLongEnough) || elapsedMs >= IDLE_THROUGHPUT_MS - SLACK_MS) {
      this.#throughputMs = nowMs
      const hosts = this.#run.processViews().map(({ id }) => [id, this.#run.cluster.hostStatus(id)] as const)
      const counts = { ...this.#throughput.take(), sent: { ...this.#sent.take(hosts), ...this.#messages.takeSentCounts() } }
      this.#emit({ type: 'tempo', ms: Math.round(elapsedMs), ...counts })
    }
    const gatheredMs = nowMs - this.#trafficMs
    if (gatheredMs < TRAFFIC_MS - SLACK_MS) return
    this.#trafficMs = nowMs
    this.#emit({ type: 'traffic', ms: Math.round(gatheredMs), ...this.#traffic.takeLinks() })
  }

  get modeInvariants(): readonly InvariantRow[] {
    return this.#invariants.modeRows
  }

  isDiscarded(answer: WriteAnswer): boolean {
    return this.#invariants.isDiscarded(answer)
  }

  get invariantEvidence(): Evidence {
    return this.#invariantEvidence
  }

  /** Judges the mode's invariants on the nodes' present state. */
  async pollInvariants(): Promise<void> {
    await pollForCheck(this.#run, this.#invariants)
    if (!this.#isClosed) this.sampleNow()
  }

  /** Brings the verdict of the live check up to date. */
  async checkHistoryNow(): Promise<Verdict | undefined> {
    const verdict = await this.#verdicts.checkNow()
    if (!this.#isClosed) this.sampleNow()
    return verdict
  }

  /** Samples the nodes' present copies of the watched key if a link is cut. The report shows them for the partition that may now end. */
  async sampleCopiesInPartition(): Promise<void> {
    const { plan } = this.#run
    const { nodes } = plan
    if (!this.#copies.isWatching || nodes.every((from) => nodes.every((to) => from === to || plan.isOpen(from, to)))) return
    await this.#run.refresh()
    if (!this.#isClosed) this.#emit(this.#copies.sample(this.#run))
  }

  catchUp(): Promise<void> {
    return this.#messages.catchUp()
  }

  noteMentionedKeys(keys: readonly string[]): void {
    this.#ring.mention(keys)
  }

  noteAccessedKey(key: string): void {
    this.#copies.watchKey(this.#run, key)
  }

  close(): void {
    this.#isClosed = true
    clearInterval(this.#timer)
    this.#messages.close()
    this.departures.close()
    for (const unlisten of this.#unlisten) unlisten()
  }

  /** Defers the sample until all listeners have received the event that causes it. */
  #sampleVerdictsSoon(): void {
    queueMicrotask(() => this.#emit(this.#verdicts.sample()))
  }

  #sampleCluster(): Extract<SampleEvent, { type: 'cluster' }> | null {
    const { leader, term, facts = null, tolerates } = this.#run.summary()
    const { state, uncertain, spare, why } = this.#run.health.lastPredicted
    const { answering, observed, healthy } = this.#run.health
    const faults = this.#run.faults()
    const timers = this.#timers.sample(this.#run, faults)
    const remedy = faults.length === 0 ? undefined : deadEndOf(this.#run)?.remedy
    const sample = {
      type: 'cluster',
      leader,
      term,
      facts: facts && withQuorumFact(facts, this.#run.settings),
      ...(tolerates !== undefined && { tolerates }),
      predicted: { state, uncertain, spare, why },
      why: observed.why,
      ...(observed.state === 'healthy' && !healthy && { unconfirmed: true }),
      faults,
      ...(timers.length > 0 && { timers }),
      ...(remedy !== undefined && { remedy }),
      ...(answering !== null && { answering }),
    } as const
    return this.#changes.ifChanged(sample)
  }

  #emit(sample: SampleEvent | null): void {
    if (sample !== null) emitSample(this.#events, sample)
  }
}
