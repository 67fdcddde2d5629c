/**
 * Interprets a history as operations on sets. It accepts Jepsen's `add` and `read`, and lists stored as text in the key-value store
 * (`append cart ,eggs` and `get cart`), where the set is the union of all siblings.
 */
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { clientNameOf, nameOfOperation } from '../explain/value-format.ts'
import { elementOf, elementsOf, formatElementList, textsOf, valueTextOf } from '../operation-helpers.ts'
import { searchAncestors, type VersionGraph, versionGraphs } from '../versions/version-graph.ts'

export interface SetAddition {
  readonly element: string
  readonly operation: HistoryOperation
}

export interface SetRead {
  readonly operation: HistoryOperation
  readonly elements: ReadonlySet<string>
  /** How often each duplicated element occurs in the read. Empty if merging siblings could have caused the duplicates. */
  readonly repeated: ReadonlyMap<string, number>
}

/** `blind` is a put that may have dropped the element without knowing of it, which would be a lost update. */
export type Removal = 'none' | 'blind' | 'deliberate'

export interface SetHistory {
  /** The set's key; empty if the history has no keys. */
  readonly key: string
  readonly additions: readonly SetAddition[]
  /** Successful reads, in invocation order. */
  readonly reads: readonly SetRead[]
  /** Tells whether a write invoked before position `before` may have seen this addition and removed its element. */
  removalOf(addition: SetAddition, before: number): Removal
  /** The reason why this key cannot be interpreted as a set, or null. */
  readonly refused: string | null
}

const SEPARATORS = /[\s,;]+/
const NUMERIC_OPERATIONS: ReadonlySet<string> = new Set(['add', 'mul'])

export function setHistoriesOf(operations: readonly HistoryOperation[]): SetHistory[] {
  if (operations.some(({ f }) => f === 'read')) return [fromAddAndRead(operations)]
  const graphs = versionGraphs(operations)
  const byKey = Map.groupBy(operations, ({ key }) => key ?? '')
  return [...byKey].flatMap(([key, keyOperations]) =>
    keyOperations.some(({ f }) => NUMERIC_OPERATIONS.has(f)) ? [] : [fromTextValues(key, keyOperations, graphs.get(key))],
  )
}

function fromAddAndRead(operations: readonly HistoryOperation[]): SetHistory {
  const adds = operations.filter(({ f, outcome }) => f === 'add' && outcome !== 'fail')
  return {
    key: '',
    additions: adds.map((operation) => ({ element: elementOf(operation.invoke.value), operation })),
    reads: operations.flatMap((operation) =>
      operation.f === 'read' && operation.outcome === 'ok' ? [readOf(operation, [elementsOf(operation)], false)] : [],
    ),
    removalOf: () => 'none',
    refused: null,
  }
}

function fromTextValues(key: string, operations: readonly HistoryOperation[], graph: VersionGraph | undefined): SetHistory {
  const writes = operations.filter(({ f, outcome }) => outcome !== 'fail' && WRITES.has(f))
  const hasSiblings = (graph?.versions.size ?? 0) > 0
  return {
    key,
    additions: writes.flatMap((operation) => splitElements(writtenText(operation)).map((element) => ({ element, operation }))),
    reads: operations.flatMap((operation) =>
      operation.f === 'get' && operation.outcome === 'ok'
        ? [readOf(operation, textsOf(operation.completion?.value).map(splitElements), hasSiblings)]
        : [],
    ),
    removalOf: removalTest(operations, writes, graph),
    refused: findJoinedElements(writes),
  }
}

/** Describes an append whose element may run into a neighbour in the stored text, so that a correct read would show neither. */
function findJoinedElements(writes: readonly HistoryOperation[]): string | null {
  const endsInElement = (write: HistoryOperation): boolean => /[^\s,;]$/.test(writtenText(write) ?? '')
  const append = writes.find((write) => write.f === 'append' && /^[^\s,;]/.test(writtenText(write) ?? '') && endsInElement(write))
  if (append !== undefined) return `${nameOfOperation(append)} has no comma, semicolon or space to separate its element from the others`
  const first = writes.find(endsInElement)
  const second =
    first && writes.find((write) => write.f === 'append' && write.end > first.begin && /^[^\s,;]/.test(writtenText(write) ?? ''))
  if (first === undefined || second === undefined) return null
  return `there is no separator between ${nameOfOperation(first)} and ${nameOfOperation(second)}. Put a comma either before every element or after every element`
}

/**
 * Builds a test of whether a later write may have removed an added element. The test starts at the writes just after the add, which are the
 * likeliest to have done so.
 */
function removalTest(
  operations: readonly HistoryOperation[],
  writes: readonly HistoryOperation[],
  graph: VersionGraph | undefined,
): SetHistory['removalOf'] {
  const replacing: { readonly operation: HistoryOperation; readonly kept: ReadonlySet<string> }[] = []
  const next = new Map<HistoryOperation, number>()
  for (const operation of writes) {
    const kept = elementsKeptBy(operation)
    if (kept !== null) replacing.push({ operation, kept })
    next.set(operation, replacing.length)
  }
  const hasVersions = (graph?.versions.size ?? 0) > 0
  const lastKnown = hasVersions ? new Map() : lastKnownValues(operations)
  const removalBy = (write: HistoryOperation, element: string): Removal => {
    if (write.f === 'cas') return splitElements(expectedText(write)).includes(element) ? 'deliberate' : 'none'
    const isKnown = (text: string | null): boolean => splitElements(text).includes(element)
    return hasVersions || write.f === 'del' || lastKnown.get(write)?.some(isKnown) === true ? 'deliberate' : 'blind'
  }
  return ({ element, operation }, before) => {
    const from = next.get(operation) ?? 0
    let removal: Removal = 'none'
    for (let step = 0; step < replacing.length && removal !== 'deliberate'; step++) {
      const other = replacing[(from + step) % replacing.length]
      if (other === undefined || other.operation === operation || other.operation.begin > before || other.kept.has(element)) continue
      const by = mayFollow(graph, other.operation, operation) ? removalBy(other.operation, element) : 'none'
      if (by !== 'none') removal = by
    }
    return removal
  }
}

/** Returns for each operation the values that its client had last read or written. */
function lastKnownValues(operations: readonly HistoryOperation[]): Map<HistoryOperation, readonly (string | null)[]> {
  const byClient = new Map<string, readonly (string | null)[]>()
  const known = new Map<HistoryOperation, readonly (string | null)[]>()
  for (const operation of operations) {
    const { f, outcome, invoke, completion } = operation
    const client = clientNameOf(invoke)
    const before = byClient.get(client) ?? []
    known.set(operation, before)
    if (outcome !== 'ok') continue
    if (f === 'append') byClient.set(client, [before.join(' ').concat(' ', writtenText(operation) ?? '')])
    else byClient.set(client, f === 'get' ? textsOf(completion?.value) : [writtenText(operation)])
  }
  return known
}

function expectedText({ invoke }: HistoryOperation): string | null {
  return valueTextOf(Array.isArray(invoke.value) ? invoke.value[0] : null)
}

/** Returns a clause for `withLeftOut` on the missing elements that a blind put may have dropped. */
export function describeBlindRemovals(elements: readonly string[]): string[] {
  const why = 'a put that had not read it replaced the set, so it may be removed or lost. Change the set with cas or append'
  return elements.length === 0 ? [] : [`${formatElementList([...new Set(elements)])} is missing, but ${why}`]
}

export function describeUnexpectedElements({ additions }: SetHistory, elements: readonly string[]): string {
  const later = elements.every((element) => additions.some((addition) => addition.element === element))
  return `${formatElementList(elements)}${later ? ' before its add began' : ', which nobody added'}`
}

const WRITES: ReadonlySet<string> = new Set(['put', 'append', 'resolve', 'cas', 'del'])

/** The operations of the key-value store that the checkers of sets judge. */
export const SET_OPERATIONS: readonly string[] = ['get', ...WRITES]

function readOf(operation: HistoryOperation, lists: readonly (readonly string[])[], hasSiblings: boolean): SetRead {
  const all = lists.flat()
  const elements = new Set(all)
  return { operation, elements, repeated: hasSiblings || elements.size === all.length ? new Map() : duplicatesIn(all) }
}

function duplicatesIn(list: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const element of list) counts.set(element, (counts.get(element) ?? 0) + 1)
  return new Map([...counts].filter(([, count]) => count > 1))
}

function splitElements(text: string | null): string[] {
  return text === null ? [] : text.split(SEPARATORS).filter((part) => part !== '')
}

function writtenText({ f, invoke }: HistoryOperation): string | null {
  const value = f === 'cas' && Array.isArray(invoke.value) ? invoke.value[1] : invoke.value
  return valueTextOf(value)
}

/** Returns the elements that an overwriting write keeps. Returns null for an append or a merge of siblings, which remove nothing. */
function elementsKeptBy(operation: HistoryOperation): ReadonlySet<string> | null {
  if (operation.f === 'append' || (operation.f === 'resolve' && operation.invoke.value === null)) return null
  return new Set(splitElements(writtenText(operation)))
}

/** Whether `later` may have overwritten `earlier`: by the recorded version ancestry if there is any, else by real-time order. */
function mayFollow(graph: VersionGraph | undefined, later: HistoryOperation, earlier: HistoryOperation): boolean {
  const [made, older] = [later, earlier].map(({ completion }) => completion?.lineage?.made)
  if (graph === undefined || made === undefined || older === undefined) return later.end > earlier.begin
  const { found, vague } = searchAncestors(graph, [made], [older])
  return vague || found.has(older)
}
