/** Transactions on lists and registers, as a history records them. */
import type { TransactionKind } from '../../../../src/checkers/transactions/types.ts'
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'

export type Kind = TransactionKind
export type Step = readonly [name: 'r' | 'w' | 'append', key: number, value: number | readonly number[] | null]

export interface Transaction {
  readonly process: number
  readonly outcome: HistoryOperation['outcome']
  readonly begin: number
  readonly end: number
  /** Only a committed transaction has reads here, since the others do not tell what they saw. */
  readonly steps: readonly Step[]
}

export const KEYS = [1, 2]

export const isRead = ([name]: Step): boolean => name === 'r'
export const isWrite = (step: Step): boolean => !isRead(step)

/** The values that a read shows: all elements of a list, or at most one of a register. */
export function shownBy([, , value]: Step): readonly number[] {
  return typeof value === 'number' ? [value] : (value ?? [])
}

export function writtenTo(key: number, steps: readonly Step[]): number[] {
  return steps.filter((step) => isWrite(step) && step[1] === key).map(([, , value]) => Number(value))
}

export function readsFrom({ steps }: Transaction, writer: Transaction, keys: readonly number[]): boolean {
  return steps.some(
    (step) => isRead(step) && keys.includes(step[1]) && writtenTo(step[1], writer.steps).some((value) => shownBy(step).includes(value)),
  )
}

export function transactionOf({ outcome, invoke, completion, begin, end }: HistoryOperation): Transaction {
  const steps = outcome === 'ok' ? (completion?.value as Step[]) : (invoke.value as Step[]).filter(isWrite)
  return { process: invoke.process, outcome, begin, end, steps }
}
