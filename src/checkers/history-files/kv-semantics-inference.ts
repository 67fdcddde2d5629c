/**
 * Infers the conventions of a key-value history from another tool, and reports them in the verdict's notes. The lab's store returns the new
 * value from an append or add, and null for a missing key. Other stores often echo the argument, and return "" for a missing key.
 */
import type { HistoryEvent } from '../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import { isProcessLabel } from '../../history/process-label.ts'
import type { CheckLimits, Verdict } from '../checker.ts'
import { checkLinearizable, judgeLinearizable } from '../linearizability/checker.ts'
import { BUILT_IN_KV, type KvSemantics } from '../linearizability/register-model.ts'
import { witnessOf } from '../operation-helpers.ts'
import { withNotes } from '../scope.ts'

const UPDATES: ReadonlySet<string> = new Set(['append', 'add', 'mul'])
const READS: ReadonlySet<string> = new Set(['get', 'read'])
const ECHO_NOTE = 'in this history, append, add and mul return their own argument instead of the new value'

export function checkInferredKv(history: readonly HistoryEvent[], limits: CheckLimits): Verdict {
  const semantics: KvSemantics = absentReadsAsEmptyString(history) ? { ...BUILT_IN_KV, initial: '' } : BUILT_IN_KV
  const notes = semantics === BUILT_IN_KV ? [] : ['in this history, reading a key that was never written returns ""']
  const verdict = judgeLinearizable(history, limits, semantics)
  if (verdict.verdict !== 'invalid') return withNotes(verdict, notes)
  if (!updatesEchoArguments(history)) return withNotes(withAnsweringUpdate(verdict, history), notes)
  const ignoringResults = checkLinearizable(history, limits, { ...semantics, answers: false })
  if (ignoringResults.verdict !== 'valid' || readsShowUpdatedValues(history)) return withNotes(ignoringResults, [...notes, ECHO_NOTE])
  const why = `${ECHO_NOTE}, and no read shows whether they took effect. If they are meant to return the new value, the history is invalid: ${verdict.why}`
  return withNotes({ ...ignoringResults, verdict: 'unknown', why }, notes)
}

/** A witness whose updates all look like echoes is no proof by itself, so it gets its whole key and an update that returned a new value. */
function withAnsweringUpdate(verdict: Verdict, history: readonly HistoryEvent[]): Verdict {
  if (!updatesEchoArguments(verdict.witness)) return verdict
  const operations = pairOperations(history)
  const answering = operations.find((operation) => isAnsweredUpdate(operation) && !isEcho(operation))
  const key = verdict.witness[0]?.key
  return { ...verdict, witness: witnessOf([...operations.filter(({ invoke }) => invoke.key === key), answering]) }
}

function absentReadsAsEmptyString(history: readonly HistoryEvent[]): boolean {
  const reads = history.filter(({ type, f }) => type === 'ok' && READS.has(f))
  if (!reads.some(({ value }) => value === '') || reads.some(({ value }) => value === null)) return false
  return !history.some(
    ({ type, f, value }) => type === 'invoke' && !READS.has(f) && (value === '' || (Array.isArray(value) && value.includes(''))),
  )
}

/**
 * Whether every append, add and mul returns its own argument instead of the new value. Always false for the lab's own histories, which are
 * recognised by their client names.
 */
function updatesEchoArguments(history: readonly HistoryEvent[]): boolean {
  if (history.some(({ client }) => client !== undefined && !isProcessLabel(client))) return false
  const updates = pairOperations(history).filter(isAnsweredUpdate)
  return updates.length > 0 && updates.every(isEcho)
}

function isAnsweredUpdate({ f, outcome }: HistoryOperation): boolean {
  return outcome === 'ok' && UPDATES.has(f)
}

function isEcho({ invoke, completion }: HistoryOperation): boolean {
  return completion?.value === null || String(completion?.value) === String(invoke.value)
}

/** Whether some read saw a value that appears in no write or update of its key. Only an applied update can have produced it. */
function readsShowUpdatedValues(history: readonly HistoryEvent[]): boolean {
  const mentioned = new Set<string>()
  for (const { f, key, value } of history) if (!READS.has(f)) for (const item of [value].flat()) mentioned.add(`${key}\n${String(item)}`)
  return history.some(
    ({ type, f, key, value }) =>
      type === 'ok' && READS.has(f) && value !== null && value !== '' && !mentioned.has(`${key}\n${String(value)}`),
  )
}
