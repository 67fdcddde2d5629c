/** Selects the writes of a key that can show in its last read. */
import type Big from 'big.js'
import { computeDecimal, parseDecimal } from '../../util/decimal.ts'
import type { CheckLimits } from '../checker.ts'
import type { Operations } from '../execution/replay.ts'
import { unsequencedSendsOf } from '../explain/duplicate-writes.ts'
import { isMutation, type KvOperation, type RegisterValue } from '../linearizability/register-model.ts'

/** One key, with its steps in the order of their invocations. */
export interface KeyHistory {
  readonly key: string
  readonly steps: readonly KvOperation[]
  readonly read: KvOperation
  readonly limits: CheckLimits
}

export interface LastWrites {
  readonly read: KvOperation
  /** The value that the writes must give. */
  readonly value: RegisterValue
  /** The puts, deletes and cas that no acknowledged one has certainly replaced. */
  readonly overwrites: readonly KvOperation[]
  /** The adds, appends and muls of which that holds. */
  readonly changes: readonly KvOperation[]
  /** Whether no overwrite was acknowledged before the read, so that the key's initial value may show. */
  readonly mayBeInitial: boolean
  /** Whether the key has any append. `02` may then be the text of one, and so differs from `2`. */
  readonly hasAppend: boolean
}

export function lastWritesOf(writes: readonly KvOperation[], read: KvOperation, value: RegisterValue): LastWrites {
  const isDue = (write: KvOperation): boolean => isOverwrite(write) && write.end < read.begin
  const replacedUntil = writes.reduce((latest, write) => (isDue(write) ? Math.max(latest, write.begin) : latest), -1)
  const last = writes.filter(({ begin, end }) => end > replacedUntil && begin < read.end)
  // A copy of a resent change may arrive after the overwrite that replaced it.
  const late = writes.filter((write) => write.end < replacedUntil && isResent(write)).map(asOptional)
  const changes = [...late, ...last].filter((write) => !isOverwrite(write))
  const hasAppend = writes.some(({ operation }) => operation.f === 'append')
  return { read, value, overwrites: last.filter(isOverwrite), changes, mayBeInitial: replacedUntil === -1, hasAppend }
}

export function isOverwrite(operation: KvOperation): boolean {
  return isMutation(operation) && operation.step.kind !== 'change'
}

/** Returns the value that an overwrite leaves. */
export function valueWrittenBy({ step }: KvOperation): RegisterValue {
  return step.kind === 'swap' ? step.to : step.kind === 'write' ? step.value : null
}

export function operandOf({ step }: KvOperation): string {
  return step.kind === 'change' ? step.operand : ''
}

export function areAll(changes: readonly KvOperation[], by: 'add' | 'append'): boolean {
  return changes.every(({ step }) => step.kind === 'change' && step.by === by)
}

/** Parses a value as the stores' arithmetic does: rounded to its places, and 0 if absent. */
export function numberOf(value: RegisterValue): Big | null {
  return parseDecimal(computeDecimal(value ?? '0', 'add', '0') ?? '')
}

/** Whether the text has only characters that a decimal number can have. */
export function mayBeInNumber(text: string): boolean {
  return /^[\s\d.eE+-]*$/.test(text)
}

/** Returns 1 or -1 if the changes are adds that all move the value that way, and otherwise 0. */
export function signOf(changes: readonly KvOperation[]): number {
  if (!areAll(changes, 'add')) return 0
  const signs = new Set(changes.map((add) => numberOf(operandOf(add))?.cmp(0)))
  if (signs.has(undefined) || (signs.has(1) && signs.has(-1))) return 0
  return signs.has(-1) ? -1 : 1
}

/** How often each change may take effect. With `resent` it is twice, but any number of times for one without a request number. */
export type Copies = 'once' | 'twice' | 'resent' | 'any'

export function isRepeatable(change: KvOperation, copies: Copies): boolean {
  return copies === 'any' || (copies === 'resent' && isResent(change))
}

export function isResent({ operation }: KvOperation): boolean {
  return unsequencedSendsOf(operation) > 0
}

export function asOptional(write: KvOperation): KvOperation {
  return { ...write, open: true, end: Number.POSITIVE_INFINITY }
}

/** How often the read and each write take effect. An acknowledged change that may have a second copy is in two lists. */
export type WriteCounts = Readonly<Record<keyof Operations, readonly KvOperation[]>>

export function countsOf({ overwrites, changes, read }: LastWrites, copies: Copies): WriteCounts {
  const writes = [...overwrites, ...changes]
  const seconds = copies === 'once' ? [] : changes
  return {
    once: [...writes.filter(({ open }) => !open), read],
    atMostOnce: [...writes.filter(({ open }) => open), ...seconds],
    // Unlike a second copy, these may also take effect after the answer.
    anyNumberOfTimes: changes.filter((change) => isRepeatable(change, copies)).map(asOptional),
  }
}

/** Whether some writes can give a read. */
export type Fit = 'yes' | 'no' | 'gave-up'

export function fitIf(holds: boolean): Fit {
  return holds ? 'yes' : 'no'
}
