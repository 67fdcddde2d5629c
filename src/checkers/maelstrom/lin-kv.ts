/**
 * The checker of the lin-kv workload: each key is a linearizable register that starts empty. Maelstrom ignores refusals and reads of null.
 * A second pass takes them at their word, and reports what it finds as a gap.
 */
import type { HistoryEvent } from '../../history/event-types.ts'
import { CANONICAL_MARKER } from '../../history/formats/syntax/edn-values.ts'
import { type EdnValue, keyword } from '../../history/formats/syntax/edn-writer.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { canonicalKey, isList, type Json } from '../../util/exact-json.ts'
import { plural } from '../../util/plural.ts'
import type { CheckLimits, Verdict } from '../checker.ts'
import { checkLinearizable } from '../linearizability/checker.ts'
import type { KvSemantics } from '../linearizability/register-model.ts'
import type { Gap, WorkloadChecker } from './types.ts'
import { resultOf, workloadOperations } from './workload-operations.ts'

const SEMANTICS: KvSemantics = { initial: null, answers: false, refusedCas: 'mismatch' }

/** How an operation enters the search: as it is, as a read that found no value, or not at all. */
type Reading = (operation: HistoryOperation) => 'as-recorded' | 'empty-read' | 'ignored'

const maelstromReading: Reading = (operation) =>
  operation.outcome === 'fail' || (operation.f === 'read' && resultOf(operation) === null) ? 'ignored' : 'as-recorded'

const strictReading: Reading = ({ f, outcome, completion }) => {
  if (outcome !== 'fail') return 'as-recorded'
  if (completion?.error === 'key-does-not-exist' && f !== 'write') return 'empty-read'
  return completion?.error === 'precondition-failed' && f === 'cas' ? 'as-recorded' : 'ignored'
}

/** The search compares values as text, so `1`, `1.0` and `"1"` must get different texts. */
function comparable(value: Json): Json {
  return value === null || Number.isInteger(value) ? value : CANONICAL_MARKER + canonicalKey(value)
}

/** Checks one key's operations. The witness consists of the history's own events. */
function checkRegister(operations: readonly HistoryOperation[], reading: Reading, limits: CheckLimits): Pick<Verdict, 'verdict'> & Gap {
  const positioned: { readonly at: number; readonly event: HistoryEvent }[] = []
  const originals = new Map<HistoryEvent, HistoryEvent>()
  for (const operation of operations) {
    const treatment = reading(operation)
    if (treatment === 'ignored') continue
    const add = (original: HistoryEvent, at: number): void => {
      const { about: _about, ...fields } = { ...original, key: String(operation.key) }
      const value = (original.value ?? null) as Json
      const event: HistoryEvent =
        treatment === 'empty-read'
          ? { ...fields, f: 'read', type: original.type === 'invoke' ? 'invoke' : 'ok', value: null }
          : { ...fields, value: original.f === 'cas' && isList(value) ? value.map(comparable) : comparable(value) }
      originals.set(event, original)
      positioned.push({ at, event })
    }
    add(operation.invoke, operation.begin)
    // An `info` completion has no position of its own. It directly follows its invocation, which leaves the operation open just the same.
    if (operation.completion !== null) add(operation.completion, operation.outcome === 'info' ? operation.begin : operation.end)
  }
  if (positioned.length === 0) return { verdict: 'valid', why: '', witness: [] }
  const events = positioned.sort((a, b) => a.at - b.at).map(({ event }) => event)
  const { verdict, why, witness } = checkLinearizable(events, limits, SEMANTICS)
  return { verdict, why, witness: witness.map((event) => originals.get(event) ?? event) }
}

export const checkLinKv: WorkloadChecker = (history, { limits }) => {
  const { operations, judge } = workloadOperations(history)
  const deadline = performance.now() + limits.timeMs
  const remaining = (): CheckLimits => ({ ...limits, timeMs: Math.max(1, Math.round(deadline - performance.now())) })
  const keys = [...Map.groupBy(operations, ({ key }) => key ?? '')].map(([key, ofKey]) => ({
    key,
    ofKey,
    ...checkRegister(ofKey, maelstromReading, remaining()),
  }))
  const failures = keys.filter(({ verdict }) => verdict === 'invalid')
  const worst = failures[0] ?? keys.find(({ verdict }) => verdict === 'unknown')
  const gaps: Gap[] = []
  const leftOut: string[] = []
  for (const { ofKey } of worst === undefined ? keys : []) {
    if (ofKey.every((operation) => strictReading(operation) === maelstromReading(operation))) continue
    const { verdict, why, witness } = checkRegister(ofKey, strictReading, remaining())
    if (verdict === 'unknown')
      leftOut.push(`replies with error 20 (key does not exist) or 22 (precondition failed) could not be checked on ${why}`)
    if (verdict !== 'invalid') continue
    gaps.push({
      why: `a node wrongly answered with null, error 20 (key does not exist) or error 22 (precondition failed): ${why}`,
      witness,
    })
    break
  }
  const reads = operations.filter(({ f }) => f === 'read')
  const hasAnsweredRead = reads.some((read) => strictReading(read) !== 'ignored' && read.outcome !== 'info')
  const isReadByCas = reads.length === 0 && operations.some(({ f, outcome }) => f === 'cas' && outcome === 'ok')
  if (!hasAnsweredRead && !isReadByCas) leftOut.push('no read was answered')
  const summary = `${plural(operations.length, 'operation')} on ${plural(keys.length, 'key')} behaved as if each key were on only one server`
  return {
    verdict:
      worst === undefined
        ? judge('valid', summary)
        : { ...judge(worst.verdict, { why: worst.why, witness: worst.witness }), key: worst.key },
    gaps,
    leftOut,
    results: {
      results: new Map(keys.map(({ key, verdict }) => [keyAsEdn(key), keyResultAsEdn(verdict)])),
      failures: failures.map(({ key }) => keyAsEdn(key)),
    },
  }
}

function keyAsEdn(key: string): EdnValue {
  return String(Number.parseInt(key, 10)) === key ? Number(key) : key
}

function keyResultAsEdn(verdict: Verdict['verdict']): EdnValue {
  const valid = { 'valid?': verdict === 'unknown' ? keyword('unknown') : verdict === 'valid' }
  return { linearizable: valid, ...valid }
}
