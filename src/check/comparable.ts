/**
 * Checkers compare values as text, as the lab's stores hold them. A history file may hold any JSON or EDN value, so each is replaced here by a text
 * that only equal values share. A string stays as it is unless it reads like another value of the history, such as "1" beside 1.
 */
import { BadHistory } from '../history/bad-history.ts'
import type { Draft } from '../history/file/in-order.ts'
import { CANONICAL, canonicalText, Literal, plainJson } from '../history/file/values.ts'
import type { HistoryEvent } from '../history/types.ts'
import type { ValueShape } from './types.ts'

export interface Comparable {
  readonly events: readonly HistoryEvent[]
  readonly notes: readonly string[]
  /** An event of `events` as the file has it, for a witness. */
  asWritten(event: HistoryEvent): HistoryEvent
}

type Convert = (value: unknown) => unknown
/** Applies `convert` to each value of the event. Answers the same event if none changes. */
type MapValues = (event: Draft, convert: Convert) => Draft

const READS: ReadonlySet<string> = new Set(['get', 'read'])
const COMPUTES: ReadonlySet<string> = new Set(['add', 'mul', 'append'])
const ORIGINAL = Symbol('the event as it was read')

export function comparable(drafts: readonly Draft[], shape: ValueShape): Comparable {
  if (isComparable(drafts)) return { events: drafts as readonly HistoryEvent[], notes: [], asWritten: (event) => event }
  const mapValues = mapperFor(drafts, shape)
  const lookalikes = lookalikesIn((visit) => {
    for (const event of drafts) mapValues(event, visit)
  })
  const asText: Convert = (value) => {
    if (typeof value === 'string') return lookalikes.has(value) || value.startsWith(CANONICAL) ? CANONICAL + canonicalText(value) : value
    return value === null || typeof value === 'number' ? value : CANONICAL + canonicalText(value)
  }
  const events = drafts.map((draft) => {
    const event = mapValues(draft, asText)
    return (event === draft ? draft : Object.assign(event, { [ORIGINAL]: draft })) as HistoryEvent
  })
  const [first] = lookalikes
  return {
    events,
    notes: [
      ...(first === undefined ? [] : [`the text ${canonicalText(first)} and the value ${first} both occur, and count as different`]),
      ...(shape === 'register' || shape === 'siblings' ? computedLookalikes(drafts) : []),
    ],
    asWritten: (event) => {
      const draft = (event as { readonly [ORIGINAL]?: Draft })[ORIGINAL]
      return draft === undefined ? event : (withValues(draft, plainJson) as HistoryEvent)
    },
  }
}

/** The usual history, with only strings or only numbers, needs no work. */
function isComparable(drafts: readonly Draft[]): boolean {
  let type: string | null = null
  const isUsual = (value: unknown): boolean => {
    if (value === null || value === undefined) return true
    type ??= typeof value
    return typeof value === type && (typeof value === 'number' || (typeof value === 'string' && !value.startsWith(CANONICAL)))
  }
  return drafts.every(({ f, value, was }) => isUsual(was) && (f === 'cas' && Array.isArray(value) ? value.every(isUsual) : isUsual(value)))
}

/** The strings that read like a value of another type. `each` passes every value to its argument. */
function lookalikesIn(each: (visit: Convert) => void): ReadonlySet<string> {
  const [strings, found] = [new Set<string>(), new Set<string>()]
  each((value) => {
    if (typeof value === 'string') strings.add(value)
    return value
  })
  if (strings.size === 0) return found
  each((value) => {
    const text = typeof value === 'string' ? null : canonicalText(value)
    if (text !== null && strings.has(text)) found.add(text)
    return value
  })
  return found
}

function mapperFor(drafts: readonly Draft[], shape: ValueShape): MapValues {
  if (shape === 'register' || shape === 'siblings') return registerMapper(drafts, shape === 'siblings')
  if (shape === 'queue') return (event, convert) => withValues(event, unlessNull(convert))
  if (shape === 'set' && drafts.some(({ f }) => f === 'read')) {
    return (event, convert) => {
      if (event.f === 'add' && event.type === 'invoke') return withValues(event, convert)
      return withValues(event, (value) => (event.type === 'ok' && Array.isArray(value) ? mapList(value, convert) : plainJson(value)))
    }
  }
  if (shape === 'set') refuseStructuresInText(drafts)
  return (event) => withValues(event, plainJson)
}

function registerMapper(drafts: readonly Draft[], anyReadHasSiblings: boolean): MapValues {
  const computed = computedKeys(drafts)
  const written = writtenValues(drafts)
  const listsAreWritten = written.some((value) => Array.isArray(value))
  const texts = new Set(listsAreWritten ? written.map(canonicalText) : [])
  const areSiblings = (list: readonly unknown[]): boolean => {
    if (list.length < 2 && !anyReadHasSiblings) return false
    return !listsAreWritten || (!texts.has(canonicalText(list)) && list.every((value) => texts.has(canonicalText(value))))
  }
  return (event, convert) => {
    if (computed.has(event.key)) return withValues(event, plainJson)
    const { f, type, value } = event
    const whole = unlessNull(convert)
    const several = Array.isArray(value) && (f === 'cas' || (type === 'ok' && areSiblings(value)))
    return withValues(event, several ? () => mapList(value, whole) : whole, whole)
  }
}

/** The result of add, mul or append is a number or a text, whichever the store makes of it; so on these keys 1 and "1" are one value. */
function computedKeys(drafts: readonly Draft[]): ReadonlySet<string | null> {
  return new Set(drafts.filter(({ f }) => COMPUTES.has(f)).map(({ key }) => key))
}

/** A note, where that rule could hide a stale read. */
function computedLookalikes(drafts: readonly Draft[]): readonly string[] {
  const computed = computedKeys(drafts)
  const written = writtenValues(drafts.filter(({ key }) => computed.has(key)))
  const [first] = lookalikesIn((visit) => written.forEach(visit))
  if (first === undefined) return []
  return [`the text ${canonicalText(first)} and the value ${first} are both written, and count as one on keys with add, mul or append`]
}

function writtenValues(drafts: readonly Draft[]): readonly unknown[] {
  return drafts
    .filter(({ type, f, value }) => type === 'invoke' && value !== null && !READS.has(f) && !COMPUTES.has(f))
    .map(({ f, value }) => (f === 'cas' && Array.isArray(value) ? value[1] : value))
}

/** Without `read`, the set models judge lists that are stored as text, and would not see the elements of a structure. */
function refuseStructuresInText(drafts: readonly Draft[]): void {
  const isStructure = (value: unknown): boolean => value !== null && typeof (value instanceof Literal ? value.toJSON() : value) === 'object'
  const at = drafts.findIndex((event) => writtenValues([event]).some(isStructure))
  if (at === -1) return
  throw new BadHistory(at + 1, 'with put and get, a set is a text such as "eggs,milk". For other elements, use add and read')
}

function withValues(event: Draft, convert: Convert, convertWas: Convert = convert): Draft {
  const value = convert(event.value)
  const was = event.was === undefined ? undefined : convertWas(event.was)
  if (value === event.value && was === event.was) return event
  return was === undefined ? { ...event, value } : { ...event, value, was }
}

function mapList(list: readonly unknown[], convert: Convert): readonly unknown[] {
  const converted = list.map((value) => convert(value))
  return converted.every((value, at) => value === list[at]) ? list : converted
}

/** Null is absence, not a value. */
function unlessNull(convert: Convert): Convert {
  return (value) => (value === null ? null : convert(value))
}
