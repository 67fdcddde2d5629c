import { BadHistory } from '../../bad-history-error.ts'

/** What to do about each absent field, if no unknown field holds it. */
const REMEDIES = {
  process: 'give each entry the number or name of its client, and record each operation twice: as "invoke", and with its outcome',
  type: 'give each entry the type invoke, ok, fail or info',
  f: 'give each entry the name of its operation, such as "read"',
  value: 'give the entry its "value", which is null if there is none',
  key: 'give each invocation its "key", which is null if the history has only one',
  time: 'give each entry its "time" in nanoseconds',
  error: 'give the entry an "error", which is null if the queue was empty',
} as const

export type NeededField = keyof typeof REMEDIES | 'facts'

export interface AbsentField {
  readonly field: NeededField
  /** The unknown fields that may hold what `field` should. */
  readonly unknown: readonly string[]
  readonly line: number
  /** Set if the entry has the field, but with null. */
  readonly isNull?: true
}

const MAX_NAMED = 8

/** Refuses a history that lacks a field on which its verdict rests. */
export function absentFieldError({ field, unknown, line, isNull }: AbsentField, file: string): BadHistory {
  if (field === 'facts') return absentFenceError(unknown, line, file)
  const absent = `the field "${field}" is ${isNull ? 'null in every response' : 'absent'}`
  if (unknown.length === 0) return new BadHistory(line, `${absent}: ${REMEDIES[field]}`, file)
  const { subject, one, all } = wordsFor(unknown)
  const rename = `If ${one} means "${field}", rename it${field === 'time' ? ', and count in nanoseconds' : ''}`
  const otherwise = isNull || field === 'time' ? `remove ${all}` : REMEDIES[field]
  return new BadHistory(line, `${absent}, and ${subject}. ${rename}. Otherwise ${otherwise}`, file)
}

function absentFenceError(unknown: readonly string[], line: number, file: string): BadHistory {
  const { subject, one, all } = wordsFor(unknown)
  const move = `If ${one} holds the lock or the fencing token, put both into "facts", as "lock" and "token"`
  return new BadHistory(line, `this write has no fence in "facts", and ${subject}. ${move}. Otherwise remove ${all}`, file)
}

function wordsFor(unknown: readonly string[]): Readonly<Record<'subject' | 'one' | 'all', string>> {
  const names = unknown.slice(0, MAX_NAMED).map((name) => JSON.stringify(name))
  return names.length === 1
    ? { subject: `${names[0]} is not a known field`, one: 'it', all: 'it' }
    : { subject: `${names.join(', ')} are not known fields`, one: 'one of them', all: 'them' }
}
