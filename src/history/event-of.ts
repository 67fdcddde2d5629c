/** What the fields of one entry of a history mean, wherever the entry stood. */
import type { Facts, Lineage } from '../machine/contract.ts'
import type { BadHistory } from './bad-history.ts'
import type { FaultEvent, HistoryEvent } from './types.ts'

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const

export function faultOf({ text }: Record<string, unknown>, time: number): FaultEvent {
  return { type: 'fault', time, text: typeof text === 'string' ? text : '' }
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] }

/**
 * The event that the fields of an entry tell, whoever wrote it; its process and its time are known. Throws what `bad` makes. It runs for each line of a
 * history, where object spreads would cost more than parsing the line.
 */
export function eventOf(fields: Record<string, unknown>, process: number, time: number, bad: (why: string) => BadHistory): HistoryEvent {
  const { f, key, value = null, client, node, error, about, was, lineage, facts } = fields
  const type = TYPES[TYPES.indexOf(fields.type as HistoryEvent['type'])]
  if (type === undefined) throw bad(`type must be one of ${TYPES.join(', ')}`)
  if (typeof f !== 'string') throw bad('f must be a word')
  const event: Writable<HistoryEvent> = { process, type, f, key: keyOf(key, bad), value, time }
  if (typeof client === 'string') event.client = client
  if (typeof node === 'string') event.node = node
  if (typeof error === 'string') event.error = error
  if (about === 'cluster') event.about = about
  if (typeof was === 'string' || was === null) event.was = was
  if (lineage !== undefined) event.lineage = lineageOf(lineage, bad)
  if (areFacts(facts)) event.facts = facts
  return event
}

/** Other tools may mean something else by the word. */
function areFacts(given: unknown): given is Facts {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return false
  const facts = Object.values(given)
  return facts.length > 0 && facts.every((fact) => typeof fact === 'string' || typeof fact === 'number')
}

function lineageOf(given: unknown, bad: (why: string) => BadHistory): Lineage {
  if (typeof given !== 'object' || given === null) throw bad('lineage must be an object')
  const { made, over, seen } = given as Record<string, unknown>
  if (made !== undefined && typeof made !== 'string') throw bad('lineage.made must be the name of a write')
  return {
    ...(made === undefined ? {} : { made }),
    ...(over === undefined ? {} : { over: namesOf('over', over, bad) }),
    ...(seen === undefined ? {} : { seen: namesOf('seen', seen, bad) }),
  }
}

function namesOf(field: string, given: unknown, bad: (why: string) => BadHistory): readonly string[] {
  if (!Array.isArray(given) || !given.every((name) => typeof name === 'string'))
    throw bad(`lineage.${field} must be a list of names of writes`)
  return given
}

function keyOf(key: unknown, bad: (why: string) => BadHistory): string | null {
  if (key === undefined || key === null) return null
  if (typeof key === 'string') return key
  if (typeof key === 'number') return String(key)
  throw bad('key must be a word or null')
}
