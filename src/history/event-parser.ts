/** Validates the fields of a history entry and converts them to an event, for all file formats. */
import type { ResultFacts, VersionLineage } from '../protocol/machine.ts'
import type { BadHistory } from './bad-history-error.ts'
import type { Fault, FaultEvent, HistoryEvent } from './event-types.ts'

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const

export function parseFaultEvent({ text: rawText, kind, nodes }: Record<string, unknown>, time: number): FaultEvent {
  const text = typeof rawText === 'string' ? rawText : ''
  const isComplete = typeof kind === 'string' && Array.isArray(nodes) && nodes.every((id) => typeof id === 'string')
  return { type: 'fault', time, text, ...(isComplete ? { kind, nodes } : upgradeLegacyFault(text)) }
}

/** Derives a fault's kind and nodes from its text, such as `kill n1 n2` or `n4 halted`. Old versions stored only that text. */
function upgradeLegacyFault(text: string): Omit<Fault, 'text'> {
  const nodes: readonly string[] = text.match(/\b[a-z]\d+\b/g) ?? []
  const [first = '', second] = text.split(' ')
  if (first !== nodes[0]) return { kind: first, nodes }
  if (second === 'came') return { kind: 'added', nodes }
  return { kind: second === 'is' ? 'retired' : 'exit', nodes }
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] }

/** Converts an entry's fields to an event. Avoids object spreads, which would cost more than parsing the line. */
export function parseEventFields(
  fields: Record<string, unknown>,
  process: number,
  time: number,
  makeError: (why: string) => BadHistory,
): HistoryEvent {
  const { f, key, value = null, client, node, error, about, final, was, lineage, facts, txn } = fields
  const type = TYPES[TYPES.indexOf(fields.type as HistoryEvent['type'])]
  if (type === undefined) throw makeError(`the field "type" must be one of ${TYPES.join(', ')}`)
  if (typeof f !== 'string') throw makeError('the field "f" must be the name of an operation, such as "read"')
  const event: Writable<HistoryEvent> = { process, type, f, key: parseKey(key, makeError), value, time }
  if (typeof client === 'string') event.client = client
  if (typeof node === 'string') event.node = node
  if (typeof error === 'string') event.error = error
  if (typeof fields.errorText === 'string') event.errorText = fields.errorText
  if (typeof fields.shownAs === 'string') event.shownAs = fields.shownAs
  if (about === 'cluster' || about === 'own') event.about = about
  if (fields.served === true) event.served = true
  if (fields.retry === true) event.retry = true
  if (final === true) event.final = final
  if (typeof was === 'string' || was === null) event.was = was
  if (lineage !== undefined) event.lineage = parseLineage(lineage, makeError)
  const stated = facts === undefined ? null : parseFacts(facts)
  if (stated !== null) event.facts = stated
  if (typeof txn === 'number' && Number.isSafeInteger(txn)) event.txn = txn
  return event
}

/** Returns the facts that are texts or numbers, or null if there are none. Other tools may use the field for something else too. */
function parseFacts(raw: unknown): ResultFacts | null {
  if (typeof raw !== 'object' || raw === null || Array.isArray(raw)) return null
  const facts = Object.entries(raw).filter(([, fact]) => typeof fact === 'string' || typeof fact === 'number')
  return facts.length === 0 ? null : Object.fromEntries(facts)
}

function parseLineage(raw: unknown, makeError: (why: string) => BadHistory): VersionLineage {
  if (typeof raw !== 'object' || raw === null) throw makeError('the field "lineage" must be an object')
  const { made, over, seen } = raw as Record<string, unknown>
  if (made !== undefined && typeof made !== 'string') throw makeError('the field lineage.made must be a string that identifies a write')
  return {
    ...(made === undefined ? {} : { made }),
    ...(over === undefined ? {} : { over: parseVersionNames('over', over, makeError) }),
    ...(seen === undefined ? {} : { seen: parseVersionNames('seen', seen, makeError) }),
  }
}

function parseVersionNames(field: string, raw: unknown, makeError: (why: string) => BadHistory): readonly string[] {
  if (!Array.isArray(raw) || !raw.every((name) => typeof name === 'string'))
    throw makeError(`the field lineage.${field} must be a list of strings that identify writes`)
  return raw
}

function parseKey(key: unknown, makeError: (why: string) => BadHistory): string | null {
  if (key === undefined || key === null) return null
  if (typeof key === 'string') return key
  if (typeof key === 'number') return String(key)
  throw makeError('the field "key" must be a string, a number or null')
}
