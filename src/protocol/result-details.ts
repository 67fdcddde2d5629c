/** Converts between the `details` of an operation's result and the facts of a history's event. */
import type { ResultFacts } from './machine.ts'

/** The built-in checkers give a meaning to facts such as `version` and `token`, so the names of details get a prefix. */
const PREFIX = 'details.'

export function detailsAsFacts(details: ResultFacts): ResultFacts {
  return Object.fromEntries(Object.entries(details).map(([name, detail]) => [PREFIX + name, detail]))
}

/** Returns null if the result had no details. */
export function detailsInFacts(facts: ResultFacts = {}): ResultFacts | null {
  const details = Object.entries(facts).filter(([name]) => name.startsWith(PREFIX))
  return details.length === 0 ? null : Object.fromEntries(details.map(([name, detail]) => [name.slice(PREFIX.length), detail]))
}
