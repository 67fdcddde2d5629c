import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { somePair } from '../reference.ts'

/** A store that has refused every write has kept every guarantee. */
export function refusedAllWrites(operations: readonly HistoryOperation[]): boolean {
  const writes = operations.filter(({ f }) => f !== 'get')
  return writes.length > 0 && writes.every(({ outcome }) => outcome === 'fail')
}

/** Each session guarantee relates two operations of one client, so it says nothing if no client has two. */
export function lacksSession(operations: readonly HistoryOperation[]): boolean {
  const effective = operations.filter(({ f, outcome }) => outcome === 'ok' || (outcome === 'info' && f !== 'get'))
  return !somePair(effective, (a, b) => a.invoke.client === b.invoke.client)
}

/** The manual makes `sessions` unknown if no client used a key again after reading or writing it. Only an answer proves either. */
export function lacksAnsweredSession(operations: readonly HistoryOperation[]): boolean {
  return lacksSession(operations.filter(({ outcome }) => outcome === 'ok'))
}
