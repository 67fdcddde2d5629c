/** Waits for acknowledged keys that real servers refuse while they serve others, to tell a slow recovery from lost data. */
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import type { Run } from '../../run/run.ts'
import { clientAt, failureKindOf, READ_TIMEOUT_MS, type ReadFailure, type ReadResult } from './final-read-rounds.ts'
import { isInconclusive, type Refusals, standingWrites, type UnreadableKey } from './key-refusals.ts'
import { checkRetryAdvice } from './mode-checks.ts'

const MIN_WAIT_MS = 60_000
/** A round of chaos gives a recovery the same number of failovers. */
const WAIT_FAILOVERS = 3
/** A server that backs off may need as long as the fault lasted. This also covers a failover time that only a flag of `chaos` gives. */
const WAIT_LONGEST_FAULTS = 2
const MAX_WAIT_FOR_FAULT_MS = 300_000
/** Progress or a doubtful answer starts the wait again. After so many times its length, the verdict stays `unknown`. */
const MAX_WAITS = 2
const PAUSE_MS = 1_000
/** So many of the refused keys are watched, spread evenly, so that a recovery which proceeds key by key shows as progress. */
const MAX_WATCHED_KEYS = 16
/** Shows that a node serves, if it has answered none of the lab's keys. */
const UNWRITTEN_KEY = 'splitbrain-unwritten'
/** The faults by which the lab itself removes a node's data. A node that leaves is `retired`. */
const DATA_REMOVALS: readonly string[] = ['wipe', 'retired']

/** Returns how long every node must refuse a key before it counts as lost. */
function refusalWaitMs({ mode, settings, cluster, faultPeriods, clock, options }: Run): number {
  const failoverMs = mode.chaos?.(settings, cluster.ids.length).choices?.failoverMs ?? 0
  const ended = faultPeriods.between(0, clock.nowNs()).filter(({ toNs }) => Number.isFinite(toNs))
  const longestMs = ended.reduce((longest, { fromNs, toNs }) => Math.max(longest, (toNs - fromNs) / 1e6), 0)
  const afterFaultMs = Math.min(MAX_WAIT_FOR_FAULT_MS, WAIT_LONGEST_FAULTS * longestMs)
  return Math.max(MIN_WAIT_MS, WAIT_FAILOVERS * failoverMs, afterFaultMs) * options.patience
}

/** Returns the most that the wait adds to a check. */
export function longestRefusalWaitMs(run: Run): number {
  return run.mode.driver === undefined ? 0 : MAX_WAITS * refusalWaitMs(run)
}

/** Whether the lab may have destroyed the data itself, by a fault that the servers do not promise to survive. */
function hasDestroyedData({ damaged, history, mode, settings, cluster }: Run): boolean {
  const kinds = history.recorder.faults().map(({ kind }) => kind)
  const { onRequest, excluded } = mode.chaos?.(settings, cluster.ids.length) ?? {}
  const survivesPowerCut = (onRequest?.powercut ?? excluded?.powercut) === undefined
  return damaged.size > 0 || kinds.some((kind) => DATA_REMOVALS.includes(kind) || (kind === 'powercut' && !survivesPowerCut))
}

/** The final reads leave a node after many refusals in a row, so the key of the newest write may be served although it has no answer. */
function otherKeysAt(node: EndpointId, { copies }: ReadResult, writes: ReadonlyMap<string, HistoryOperation>): readonly string[] {
  const answered = [...(copies.find(({ target }) => target === node)?.answers.keys() ?? [])].find((key) => writes.has(key))
  if (answered !== undefined) return [answered]
  const newest = [...writes].sort(([, a], [, b]) => b.end - a.end).slice(0, 1)
  return [...newest.map(([key]) => key), UNWRITTEN_KEY]
}

interface Read extends Pick<OperationResult, 'errorText'> {
  readonly kind: 'ok' | ReadFailure['kind']
  readonly atNs: number
}

/** What one node has said about the watched keys, and then about another. */
interface NodeAnswers {
  readonly node: EndpointId
  readonly reads: ReadonlyMap<string, Read>
  /** Null if the node did not serve it. */
  readonly otherKey: string | null
}

export class RefusedKeyWait {
  readonly waitMs: number
  readonly #run: Run
  readonly #endMs: number
  /** The keys with which to show that a node serves, the best first. Once the node has served one, only that is left. */
  readonly #otherKeys = new Map<EndpointId, readonly string[]>()

  constructor(run: Run) {
    this.#run = run
    this.waitMs = refusalWaitMs(run)
    this.#endMs = run.clock.nowMs() + longestRefusalWaitMs(run)
  }

  /**
   * Resolves to `served` once the watched keys have answers, and to null if nothing can be concluded. Calls `onWait` if that takes longer
   * than one read of each.
   */
  async watch(reads: ReadResult, onWait: () => void): Promise<UnreadableKey | 'served' | null> {
    const run = this.#run
    if (!this.#mayGoOn() || !reads.copies.some(({ failure }) => failure?.kind === 'refused') || hasDestroyedData(run)) return null
    const writes = standingWrites(pairOperations(run.history.settle()))
    const refused = reads.unanswered.filter((key) => writes.has(key))
    let keys = refused.filter((_, at) => at % Math.ceil(refused.length / MAX_WATCHED_KEYS) === 0)
    if (keys.length === 0) return null
    for (const node of run.cluster.ids) this.#otherKeys.set(node, otherKeysAt(node, reads, writes))
    const streaks = new Map<string, readonly Refusals[]>()
    for (let isFirst = true; this.#mayGoOn(); isFirst = false) {
      const answers = await this.#ask(keys, false)
      const left = keys.filter((key) => !answers.some((one) => one.reads.get(key)?.kind === 'ok'))
      if (left.length === 0) return 'served'
      // An outage of the whole store is for `termination` to judge.
      if (isFirst && answers.every(({ otherKey }) => otherKey === null)) return null
      if (isFirst) onWait()
      if (left.length < keys.length) streaks.clear()
      keys = left
      for (const key of keys) streaks.set(key, this.#extend(streaks.get(key) ?? [], key, answers))
      const due = keys.find((key) => this.#waitedMs(streaks.get(key) ?? []) >= this.waitMs)
      const write = due === undefined ? undefined : writes.get(due)
      if (due !== undefined && write !== undefined) {
        const found = await this.#confirm(due, write, streaks.get(due) ?? [])
        if (found !== null) return found
        streaks.clear()
      }
      await run.clock.delay(PAUSE_MS, run.ending)
    }
    return null
  }

  #mayGoOn(): boolean {
    const run = this.#run
    const isWhole = checkRetryAdvice(run) === null && (run.driver.operator?.absent.size ?? 0) === 0
    return isWhole && !run.ending.aborted && run.clock.nowMs() < this.#endMs
  }

  /** Asks once more, now with the history recording, so that the witness has the reads. */
  async #confirm(key: string, write: HistoryOperation, streak: readonly Refusals[]): Promise<UnreadableKey | null> {
    const run = this.#run
    if (((await run.driver.settle?.(run.ending)) ?? null) !== null) return null
    const from = run.history.settle().length
    const refusals = this.#extend(streak, key, await this.#ask([key], true))
    const waitedMs = this.#waitedMs(refusals)
    if (waitedMs < this.waitMs || !this.#mayGoOn()) return null
    const lastReads = pairOperations(run.history.settle()).filter(({ begin, f }) => begin >= from && f === 'get')
    return { key, write, refusals, waitedMs, lastReads: lastReads.filter(({ completion }) => completion?.error !== 'unsupported') }
  }

  /** Adds these answers to the refusals of a key. Returns none if the answers leave a doubt. */
  #extend(streak: readonly Refusals[], key: string, answers: readonly NodeAnswers[]): readonly Refusals[] {
    if (this.#run.summary().concern.kind !== 'none') return []
    const extended: Refusals[] = []
    for (const { node, reads, otherKey } of answers) {
      const read = reads.get(key)
      if (read === undefined || read.kind === 'ok' || read.kind === 'silent') return []
      if (!this.#mustServe(node, read)) continue
      const { errorText, atNs } = read
      // An error without a text is the lab's own, as after a crash of the client program.
      if (errorText === undefined || isInconclusive(errorText) || otherKey === null) return []
      const { count = 0, firstNs = atNs } = streak.find((earlier) => earlier.node === node) ?? {}
      extended.push({ node, count: count + 1, firstNs, lastNs: atNs, errorText, otherKey })
    }
    return extended
  }

  /** A node need not serve reads if it says that they are not its job, or if only the leader does. */
  #mustServe(node: EndpointId, { kind }: Read): boolean {
    const run = this.#run
    return kind !== 'no-reader' && (run.mode.data?.finalReads?.nodes !== 'leader' || node === run.summary().leader)
  }

  /** Returns the time in which all nodes refused, without the stalls of the machine. */
  #waitedMs(streak: readonly Refusals[]): number {
    if (streak.length === 0) return 0
    const fromNs = Math.max(...streak.map(({ firstNs }) => firstNs))
    const toNs = Math.min(...streak.map(({ lastNs }) => lastNs))
    const stalledMs = this.#run.stalls.since(fromNs).reduce((sum, { ms, labMs = ms }) => sum + labMs, 0)
    return (toNs - fromNs) / 1e6 - stalledMs
  }

  async #ask(keys: readonly string[], isRecorded: boolean): Promise<readonly NodeAnswers[]> {
    const askNode = async (node: EndpointId, at: number): Promise<NodeAnswers> => {
      const reads = new Map<string, Read>()
      for (const key of keys) {
        const read = await this.#read(clientAt(at), node, key, isRecorded)
        reads.set(key, read)
        // A silent node costs one timeout, and not one for each key.
        if (read.kind === 'silent') break
      }
      const mustServe = [...reads.values()].some((read) => this.#mustServe(node, read))
      for (const otherKey of mustServe ? (this.#otherKeys.get(node) ?? []) : []) {
        const { kind } = await this.#read(clientAt(at), node, otherKey, isRecorded)
        if (kind === 'silent') break
        if (kind !== 'ok') continue
        this.#otherKeys.set(node, [otherKey])
        return { node, reads, otherKey }
      }
      return { node, reads, otherKey: null }
    }
    const answers = await Promise.all(this.#run.cluster.ids.map(askNode))
    await this.#run.refresh()
    return answers
  }

  async #read(client: EndpointId, via: EndpointId, key: string, isRecorded: boolean): Promise<Read> {
    const run = this.#run
    const timeoutMs = READ_TIMEOUT_MS * run.options.patience
    const options = run.mode.data?.finalReads?.options
    const request = { f: 'get', key, value: null, timeoutMs, via, ...(options !== undefined && { options }) }
    const result = await (isRecorded ? run.operate(client, request) : (await run.client(client)).invoke(request, { recorded: false }))
    const { outcome, errorText, startNs, endNs } = result
    const kind = outcome === 'ok' ? outcome : failureKindOf(result, (endNs - startNs) / 1e6, timeoutMs)
    return { kind, atNs: endNs, ...(errorText !== undefined && { errorText }) }
  }
}
