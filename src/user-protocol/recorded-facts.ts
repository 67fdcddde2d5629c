/** Converts between the facts that a protocol gives to `me.ok` and the facts of a history's event. */
import type { ResultFacts } from '../protocol/machine.ts'
import type { Facts } from '../protocol/public/types.ts'

/** The built-in checkers give a meaning to facts such as `version` and `token`, so a protocol's own names get a prefix. */
const PREFIX = 'protocol.'

export function toRecordedFacts(facts: Facts): ResultFacts {
  return Object.fromEntries(Object.entries(facts).map(([name, fact]) => [PREFIX + name, fact]))
}

/** Returns null if the protocol gave no facts. */
export function fromRecordedFacts(recorded: ResultFacts = {}): Facts | null {
  const own = Object.entries(recorded).filter(([name]) => name.startsWith(PREFIX))
  return own.length === 0 ? null : Object.fromEntries(own.map(([name, fact]) => [name.slice(PREFIX.length), fact]))
}
