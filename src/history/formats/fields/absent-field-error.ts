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

export type NeededField = keyof typeof REMEDIES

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
  const absent = `the field "${field}" is ${isNull ? 'null in every response' : 'absent'}`
  if (unknown.length === 0) return new BadHistory(line, `${absent}: ${REMEDIES[field]}`, file)
  const names = unknown.slice(0, MAX_NAMED).map((name) => JSON.stringify(name))
  const [are, one] = names.length === 1 ? ['is not a known field', 'it'] : ['are not known fields', 'one of them']
  const rename = `If ${one} means "${field}", rename it${field === 'time' ? ', and count in nanoseconds' : ''}`
  const otherwise = isNull || field === 'time' ? `remove ${names.length === 1 ? 'it' : 'them'}` : REMEDIES[field]
  return new BadHistory(line, `${absent}, and ${names.join(', ')} ${are}. ${rename}. Otherwise ${otherwise}`, file)
}
