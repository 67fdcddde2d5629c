/** Selects the operations of a Maelstrom workload from a history, and formats them for explanations and for results.edn. */
import type { HistoryEvent } from '../../history/event-types.ts'
import { type EdnValue, keyword } from '../../history/formats/syntax/edn-writer.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import { type Json, stringifyExact } from '../../util/exact-json.ts'
import type { Verdict } from '../checker.ts'
import { clientNameOf, formatHistoryTime } from '../explain/value-format.ts'
import { countsOf, witnessOf } from '../operation-helpers.ts'
import type { Gap } from './types.ts'

const MAX_SHOWN_CHARS = 60

export interface WorkloadOperations {
  readonly operations: readonly HistoryOperation[]
  /** Builds a verdict with this history's operation counts. */
  judge(verdict: Verdict['verdict'], finding: Gap | string): Verdict
}

export function workloadOperations(history: readonly HistoryEvent[]): WorkloadOperations {
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about !== 'cluster')
  const counts = countsOf(operations)
  return {
    operations,
    judge: (verdict, found) => ({ verdict, ...(typeof found === 'string' ? { why: found, witness: [] } : found), ...counts }),
  }
}

/** Pairs a sentence with the events of the operations that show it. */
export function finding(why: string, ...witness: readonly (HistoryOperation | null | undefined)[]): Gap {
  return { why, witness: witnessOf(witness) }
}

export function argumentOf({ invoke }: HistoryOperation): Json {
  return (invoke.value ?? null) as Json
}

export function resultOf({ completion }: HistoryOperation): Json {
  return (completion?.value ?? null) as Json
}

/** Returns the node that the operation was sent to. The lab records it on the completion only. */
export function recordedNodeOf({ invoke, completion }: HistoryOperation): string | undefined {
  return completion?.node ?? invoke.node
}

/** Returns the operation's node, or the client's name if the history does not record it. */
export function nodeOf(operation: HistoryOperation): string {
  return recordedNodeOf(operation) ?? clientNameOf(operation.invoke)
}

/** Returns text such as `on n2 at 3.104s`. */
export function whereAndWhen(operation: HistoryOperation): string {
  return `on ${nodeOf(operation)} at ${formatHistoryTime(operation.invoke.time)}`
}

/** Formats a value as JSON, so that `7` and `"7"` look different. */
export function showJson(value: Json): string {
  const text = stringifyExact(value)
  return text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS)}…` : text
}

/** Converts an event to the map by which Jepsen's results refer to an operation. `index` is its position in the history. */
export function eventAsEdn(event: HistoryEvent | null, index: number): EdnValue {
  if (event === null) return null
  const { time, type, process, f, value, final } = event
  return { index, time, type: keyword(type), process, f: keyword(f), value: (value ?? null) as Json, ...(final ? { 'final?': true } : {}) }
}
