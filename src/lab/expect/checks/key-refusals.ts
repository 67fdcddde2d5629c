/** Decides from recorded facts whether the refusals of a key can mean that its data are lost, and words that finding. */
import type { Verdict } from '../../../checkers/checker.ts'
import { formatHistoryValue } from '../../../checkers/explain/value-format.ts'
import { describeOperation } from '../../../checkers/explain/violation-phrases.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import type { EndpointId } from '../../../protocol/machine.ts'

/** The `Verdict.kind` of this finding. */
export const UNREADABLE = 'unreadable'

const WRITES: readonly string[] = ['put', 'append', 'add', 'cas']
/** A client program gives all errors one code, so only their words tell these from a refusal. They never cause a finding, but prevent one. */
const INCONCLUSIVE_ERRORS = [
  /time[ds]?[ _-]?out|no answer|deadline|exceeded time limit|MaxTimeMS/i,
  /\bE(?:CONN[A-Z]+|PIPE|HOSTUNREACH|NETUNREACH)\b|connection.* (?:refused|reset|closed|lost)|socket hang up/i,
  /\b(?:re)?loading\b|\btry ?again\b|\b(?:no|not|not the|not a) (?:leader|primary)\b/i,
  // Redis
  /\b(?:CLUSTERDOWN|MASTERDOWN|BUSY|MOVED|ASK)\b/,
  // MongoDB
  /read ?preference|Not(?:Writable)?Primary|ShutdownInProgress|InterruptedDueToReplStateChange|HostUnreachable/i,
]

/** Whether an error says that no answer came, that the data are elsewhere, or that the server is not ready yet. */
export function isInconclusive(errorText: string): boolean {
  return INCONCLUSIVE_ERRORS.some((pattern) => pattern.test(errorText))
}

/** Returns the last acknowledged write of each key that must have a value. A delete of unknown outcome may take effect at any later time. */
export function standingWrites(operations: readonly HistoryOperation[]): ReadonlyMap<string, HistoryOperation> {
  const plain = operations.filter(({ invoke }) => invoke.about === undefined)
  const writes = new Map<string, HistoryOperation>()
  for (const operation of plain) {
    const { f, key, outcome, invoke } = operation
    if (key !== null && outcome === 'ok' && WRITES.includes(f) && invoke.txn === undefined) writes.set(key, operation)
  }
  for (const { f, key, outcome, end, invoke } of plain) {
    if (f !== 'del' || key === null || outcome === 'fail') continue
    // A delete in a transaction takes effect at its commit, which is later than its answer.
    if (invoke.txn !== undefined || end > (writes.get(key)?.begin ?? 0)) writes.delete(key)
  }
  return writes
}

/** One node's refusals of a key without a break. After each of them the node served `otherKey`. */
export interface Refusals {
  readonly node: EndpointId
  readonly count: number
  readonly firstNs: number
  readonly lastNs: number
  readonly errorText: string
  readonly otherKey: string
}

export interface UnreadableKey {
  readonly key: string
  readonly write: HistoryOperation
  readonly refusals: readonly Refusals[]
  /** The recorded reads after the wait: each node's refusal, and its answer for the other key. */
  readonly lastReads: readonly HistoryOperation[]
  readonly waitedMs: number
}

export function unreadableVerdict({ key, write, refusals, lastReads, waitedMs }: UnreadableKey, { operations, open }: Verdict): Verdict {
  const seconds = (ns: number): string => `${(ns / 1e9).toFixed(1)} s`
  const confirmed = `${describeOperation(write)} was confirmed at ${seconds(write.completion?.time ?? 0)}`
  const refused = `${refusals.map(({ node }) => node).join(' ')} refused every read of it for ${Math.floor(waitedMs / 1000)} s`
  const rows = refusals.map(({ node, count, firstNs, lastNs, otherKey, errorText }) => [
    node,
    String(count),
    seconds(firstNs),
    seconds(lastNs),
    formatHistoryValue(otherKey),
    errorText,
  ])
  const events = [write, ...lastReads].flatMap(({ invoke, completion }) => (completion === null ? [invoke] : [invoke, completion]))
  return {
    verdict: 'invalid',
    kind: UNREADABLE,
    key,
    why: `Unreadable key ${key}: ${confirmed}, but ${refused} (${refusals[0]?.errorText}), and served other keys meanwhile. No fault was in force`,
    rows: [['node', 'refusals', 'first', 'last', 'served after each', 'last error'], ...rows],
    witness: events.sort((a, b) => a.time - b.time),
    operations,
    open,
  }
}
