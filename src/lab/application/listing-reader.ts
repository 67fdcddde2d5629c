/** The final reads of writes that went over HTTP. Such a read may be eventually complete, as a list of finished jobs is. */
import { type Evidence, FULL_EVIDENCE, hasGrownBy, statedEvidence } from '../../checkers/application/evidence.ts'
import type { Verdict } from '../../checkers/checker.ts'
import { nothingJudged, withNotes } from '../../checkers/scope.ts'
import { finalReadClients } from '../../history/final-read-clients.ts'
import { READ, UNUSABLE, UNWRITTEN_ID, WRITE } from '../../models/id-workload.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'
import { announceWait } from '../checks/final-reads.ts'
import { httpServersOf } from '../run/http-servers.ts'
import type { Run } from '../run/run.ts'
import { progressOf } from './application-memory.ts'

/** The first limit frees a read that went to a dead connection. Once a read has taken half of it, the run's later reads get the second. */
const READ_TIMEOUT_MS = { first: 5_000, slow: 25_000 } as const
export const POLL_MS = 300
/** How long a read is repeated while no server answers it; the shorter time applies under a fault or a load. */
const UNANSWERED_MS = { quiet: 15_000, disturbed: 5_000 } as const
/** How long a server that answers with an error is asked again, while another one answers. */
const REFUSED_MS = 2_000
/** How long the lab follows answers that keep changing. */
const MAX_CHANGING_MS = 60_000

/** The answers of one round of reads, by server. */
export interface Round {
  readonly listed: ReadonlyMap<EndpointId, readonly string[]>
  readonly failed: ReadonlyMap<EndpointId, OperationResult>
}

const SLOW_READ_ADVICE = 'If the read is only slow, run with --patience 3, or give a faster "request:" or a "command:" under "read:"'

export function describeFailure(server: EndpointId, { code, why = 'no answer' }: OperationResult): string {
  if (code === 'timeout') return `${why}. ${SLOW_READ_ADVICE}`
  return code?.startsWith('http-') === true ? `${server} answers ${code.slice('http-'.length)} (${why})` : why
}

export interface ReadPlan {
  readonly acknowledged: readonly string[]
  /** The acknowledged ids that the read must list: all but those whose loss `app-rpo` would allow. */
  readonly required: readonly string[]
  /** Whether to wait for missing ids. Under a fault or a load, a check usually does not. */
  readonly waits: boolean
}

export class Reader {
  readonly #run: Run
  readonly #workload: HttpWorkload
  readonly #plan: ReadPlan
  /** The ids that a read of one id has found. They are not read again. */
  readonly #found = new Set<string>()

  constructor(run: Run, workload: HttpWorkload, plan: ReadPlan) {
    this.#run = run
    this.#workload = workload
    this.#plan = plan
  }

  get #isList(): boolean {
    return this.#workload.read?.hasId === false
  }

  /** Repeats the reads until their answers are complete, or have stopped changing. */
  async awaitFinalAnswers(): Promise<{ readonly round: Round; readonly isChanging: boolean }> {
    const run = this.#run
    const { patience } = run.options
    const applicationState = run.application.state
    const catchUpMs = this.#workload.read?.catchUpMs ?? 0
    const startMs = run.clock.nowMs()
    for (let isAnnounced = false; ;) {
      const askedMs = run.clock.nowMs()
      const round = await this.#readRound()
      const waitedMs = (run.clock.nowMs() - startMs) / patience
      const isDisturbed = !this.#plan.waits
      const missing = Math.max(0, ...[...round.listed.values()].map((ids) => this.#missingFrom(ids).length))
      const sizes = [...round.listed].map(([server, ids]) => `${server}:${ids.length}`)
      const state = [this.#plan.acknowledged.length, run.history.recorder.faults().length, isDisturbed, missing, ...sizes].join()
      if (applicationState.unchangedSince?.state !== state) applicationState.unchangedSince = { state, ms: run.clock.nowMs() }
      const unchangedMs = (askedMs - applicationState.unchangedSince.ms) / patience
      const failures = [...round.failed.values()].filter(({ code }) => code !== UNUSABLE)
      const unansweredMs = UNANSWERED_MS[isDisturbed ? 'disturbed' : 'quiet']
      const isSilent = failures.some(({ code }) => code === 'timeout')
      const retryMs = round.listed.size === 0 || (isSilent && !isDisturbed) ? unansweredMs : REFUSED_MS
      const isAwaitingAnswer = failures.length > 0 && waitedMs < retryMs
      // Even a complete answer is read twice: a write of unknown outcome, or a repeated job, may still be on its way.
      const isChanging = !isDisturbed && round.listed.size > 0 && unchangedMs <= (missing > 0 ? catchUpMs : 0)
      const limitMs = MAX_CHANGING_MS + catchUpMs
      if (!(isAwaitingAnswer || isChanging) || waitedMs >= limitMs || run.ending.aborted) return { round, isChanging }
      if (!isAnnounced && (isAwaitingAnswer || missing > 0)) {
        announceWait(run, isAwaitingAnswer ? 'an answer to the read' : `the read to list ${missing} more of the acknowledged writes`)
        isAnnounced = true
      }
      await run.clock.delay(POLL_MS, run.ending)
    }
  }

  /** Judges each server's answer in turn, since the checkers look only at the last read. Returns the worst verdict. */
  async recordAndJudge({ listed }: Round, judge: (evidence: Evidence) => Verdict): Promise<Verdict> {
    const verdicts: Verdict[] = []
    for (const server of listed.keys()) {
      const result = this.#isList ? await sendRead(this.#run, server, '', 0, true) : null
      if (result !== null && result.outcome !== 'ok')
        verdicts.push(nothingJudged(`the last read failed: ${describeFailure(server, result)}`))
      else {
        await this.#awaitHistory()
        verdicts.push(await this.#judgeByEvidence(server, result, judge))
      }
    }
    const rank = ({ verdict }: Verdict): number => ['invalid', 'unknown', 'valid'].indexOf(verdict)
    return verdicts.reduce((worst, verdict) => (rank(verdict) < rank(worst) ? verdict : worst))
  }

  /** Sends a test write only if the verdict depends on it, since that write stays in the database. */
  async #judgeByEvidence(server: EndpointId, listing: OperationResult | null, judge: (evidence: Evidence) => Verdict): Promise<Verdict> {
    const run = this.#run
    const stated = judge(statedEvidence(this.#workload, listing?.facts ?? {}))
    if (stated.verdict !== 'unknown' || listing === null || run.load.running) return stated
    const proven = judge(FULL_EVIDENCE)
    if (proven.verdict === 'unknown') return proven
    const state = progressOf(run)
    const last = run.application.state.lastTestWrite
    const hasGrown = last?.state === state ? last.hasGrown : await this.#growsByTestWrite(server, listing)
    run.application.state.lastTestWrite = { state, hasGrown }
    return withNotes(hasGrown ? proven : stated, ['the lab sent one extra write, to test whether the read returns all records'])
  }

  async #growsByTestWrite(via: EndpointId, before: OperationResult): Promise<boolean> {
    const { clock, ending, options } = this.#run
    announceWait(this.#run, 'a test write, which shows whether the read lists everything')
    const client = await this.#run.client(finalReadClients[0] ?? '')
    const request = { f: WRITE, key: '', value: null, about: 'own', via, timeoutMs: READ_TIMEOUT_MS.slow * options.patience } as const
    const { outcome, data } = await client.invoke(request, { recorded: false, until: ending })
    // Without `success`, the test write must also show that the usual answer means success.
    if (outcome === 'fail' || (outcome === 'info' && this.#workload.write.success === null)) return false
    const id = String(data)
    const endMs = clock.nowMs() + (this.#workload.read?.catchUpMs ?? 0) * options.patience
    do {
      const after = await sendRead(this.#run, via, '', 0, false)
      if (after.outcome === 'ok' && (after.data as readonly string[]).includes(id)) return hasGrownBy(id, before, after)
      await clock.delay(POLL_MS, ending)
    } while (clock.nowMs() < endMs && !ending.aborted)
    return false
  }

  /** A running load holds the history back until its next report. */
  async #awaitHistory(): Promise<void> {
    const { clock, history, ending } = this.#run
    const nowNs = clock.nowNs()
    for (history.settle(); history.recorder.completeUpToNs < nowNs && !ending.aborted; history.settle()) await clock.delay(20, ending)
  }

  lacksWrites({ listed }: Round): boolean {
    return [...listed.values()].some((ids) => this.#missingFrom(ids).length > 0)
  }

  /** Returns the required ids that no server lists; none if no server has answered. */
  unlisted({ listed }: Round): readonly string[] {
    return listed.size === 0 ? [] : this.#missingFrom([...listed.values()].flat())
  }

  #missingFrom(ids: readonly string[]): readonly string[] {
    const listed = new Set(ids)
    return this.#plan.required.filter((id) => !listed.has(id))
  }

  #serversToAsk(): readonly EndpointId[] {
    const run = this.#run
    const { read, isApplication } = this.#workload
    const servers = httpServersOf(run, this.#workload)
    // A command runs once, and needs no running copy.
    if (read !== null && 'command' in read.source) return servers.slice(0, 1).map(({ id }) => id)
    const isOnlyLeader = !isApplication && run.mode.data?.finalReads?.nodes === 'leader'
    return servers.filter(({ id, state }) => state === 'live' && (!isOnlyLeader || id === run.summary().leader)).map(({ id }) => id)
  }

  async #readRound(): Promise<Round> {
    const live = this.#serversToAsk()
    const round = { listed: new Map<EndpointId, readonly string[]>(), failed: new Map<EndpointId, OperationResult>() }
    if (this.#isList) {
      const results = await Promise.all(live.map(async (server, at) => [server, await sendRead(this.#run, server, '', at, false)] as const))
      for (const [server, result] of results) {
        if (result.outcome === 'ok') round.listed.set(server, result.data as readonly string[])
        else round.failed.set(server, result)
      }
      return round
    }
    for (const server of live) {
      const failure = await this.#readEach(server)
      if (failure === null) return { ...round, listed: new Map([[server, [...this.#found]]]) }
      round.failed.set(server, failure)
    }
    return round
  }

  /** Reads the ids that have not been found yet, one by one. Returns the first failure, or null. */
  async #readEach(server: EndpointId): Promise<OperationResult | null> {
    const control = await sendRead(this.#run, server, UNWRITTEN_ID, 0, false)
    if (control.outcome !== 'ok') return control
    if (control.value !== '0')
      return {
        ...control,
        outcome: 'fail',
        code: UNUSABLE,
        why: `${server} answered with success for an id that was never written, but it must answer 404`,
      }
    const ids = this.#plan.acknowledged.filter((id) => !this.#found.has(id)).values()
    let failure: OperationResult | null = null
    const readOn = async (_client: string, reader: number): Promise<void> => {
      for (const id of ids) {
        const result = await sendRead(this.#run, server, id, reader, true)
        if (result.outcome !== 'ok') failure = result
        else if (result.value !== '0') this.#found.add(id)
        if (failure !== null) return
      }
    }
    await Promise.all(finalReadClients.map(readOn))
    return failure
  }
}

/** Sends one read to a server. `reader` selects one of the checks' clients, so that several reads can be under way. */
export async function sendRead(run: Run, via: EndpointId, key: string, reader: number, recorded: boolean): Promise<OperationResult> {
  const { clock } = run
  const applicationState = run.application.state
  const client = await run.client(finalReadClients[reader % finalReadClients.length] ?? '')
  const timeoutMs = READ_TIMEOUT_MS[applicationState.hasSlowReads ? 'slow' : 'first'] * run.options.patience
  const fromNs = clock.nowNs()
  const result = await client.invoke({ f: READ, key, value: null, about: 'own', via, timeoutMs }, { recorded, until: run.ending })
  if (!recorded) applicationState.reads.periods.push({ fromNs, toNs: clock.nowNs() })
  if (result.endNs - result.startNs > (READ_TIMEOUT_MS.first / 2) * 1e6) applicationState.hasSlowReads = true
  return result
}
