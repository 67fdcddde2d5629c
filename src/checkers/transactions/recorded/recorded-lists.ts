/** Finds the lists that the operation `txn` uses, and builds the table of the transactions on them. */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import { type ListStep, listKey, parseList } from '../../../models/transactions.ts'
import type { Findings } from '../findings.ts'
import { inferListOrder } from '../list-order.ts'
import type { KeyAccess } from './key-accesses.ts'
import { buildTable, type RecordedTable, type TableRow, type TableStep } from './recorded-table.ts'
import type { RecordedTransaction } from './recorded-transactions.ts'

export interface RecordedList {
  /** The key as the steps of `txn` name it. */
  readonly id: number
  /** The text that the list held when a resumed run began. */
  earlierText: string
  /** By element: the transaction that appended it. One that did not fail is preferred. */
  readonly appenders: Map<number, RecordedTransaction>
  /** Why a read of this list does not tell which appends it saw; null if it does. */
  flaw: string | null
}

/** Returns the steps of a `txn` operation, with the lists read if it committed. Any other transaction has none. */
export function listStepsOf({ kind, operations: [operation] }: RecordedTransaction): readonly ListStep[] {
  if (kind !== 'whole' || operation?.f !== 'txn') return []
  const steps = operation.outcome === 'ok' ? operation.completion?.value : operation.invoke.value
  return Array.isArray(steps) ? steps : []
}

/** Returns the lists by the key under which the store keeps them. */
export function recordedLists(transactions: readonly RecordedTransaction[]): ReadonlyMap<string, RecordedList> {
  const byId = new Map<number, RecordedList>()
  for (const transaction of transactions)
    for (const [name, id, element] of listStepsOf(transaction)) {
      const list = byId.getOrInsertComputed(id, () => emptyList(id))
      if (name === 'append') addAppender(list, element, transaction)
    }
  for (const id of byId.size === 0 ? [] : listsOfOtherOperations(transactions)) if (!byId.has(id)) byId.set(id, emptyList(id))
  const lists = new Map([...byId].map(([id, list]) => [listKey(id), list]))
  for (const transaction of transactions)
    for (const access of transaction.accesses) {
      const list = lists.get(access.key)
      if (list === undefined || !access.isWrite) continue
      const { outcome, name } = transaction
      const element = appendedElement(access)
      if (element !== null) addAppender(list, element, transaction)
      else if (outcome === 'fail') continue
      else if (!isEarlierWrite(access.operation.invoke)) list.flaw = `${name} changed this list without the txn command`
      else if (outcome === 'ok' && /^(?:-?\d+ )*$/.test(access.value ?? '')) list.earlierText = access.value ?? ''
      else list.flaw = 'its content at the start of this run is not known'
    }
  return lists
}

function emptyList(id: number): RecordedList {
  return { id, earlierText: '', appenders: new Map(), flaw: null }
}

/** Returns the lists that `get` and `append` use as `txn` would, whether or not a `txn` has used them. */
function listsOfOtherOperations(transactions: readonly RecordedTransaction[]): number[] {
  const isList = new Map<number, boolean>()
  for (const { accesses } of transactions)
    for (const access of accesses) {
      const id = Number(/\d+$/.exec(access.key)?.[0])
      if (listKey(id) === access.key) isList.set(id, (isList.get(id) ?? true) && (!access.isWrite || appendedElement(access) !== null))
    }
  return [...isList].flatMap(([id, is]) => (is ? [id] : []))
}

function addAppender(list: RecordedList, element: number, transaction: RecordedTransaction): void {
  const other = list.appenders.get(element)
  if (other === undefined || other.outcome === 'fail') list.appenders.set(element, transaction)
  else if (transaction.outcome !== 'fail') list.flaw = `${element} was appended to it twice`
}

/** Returns the element that the command `append` added, if it wrote it as `txn` does. */
function appendedElement({ operation: { f, invoke } }: KeyAccess): number | null {
  return f === 'append' && /^-?\d{1,15} $/.test(String(invoke.value)) ? Number(invoke.value) : null
}

/** Includes what other operations read and append, such as final reads. Lists with a flaw are left out. */
export function listTable(
  transactions: readonly RecordedTransaction[],
  lists: ReadonlyMap<string, RecordedList>,
  findings: Findings,
): RecordedTable {
  const sound = new Map([...lists.values()].flatMap((list) => (list.flaw === null ? [[list.id, list] as const] : [])))
  const earlier = new Map([...sound].map(([id, { earlierText }]) => [id, parseList(earlierText)]))
  // The appends of an earlier run are not in this history, so a read counts from where they end.
  const readStep = (id: number, elements: readonly number[]): TableStep => {
    const prefix = earlier.get(id) ?? []
    const hasPrefix = prefix.length > 0 && prefix.slice(0, elements.length).every((element, at) => elements[at] === element)
    return ['r', id, hasPrefix ? elements.slice(prefix.length) : elements]
  }
  const rows: TableRow[] = []
  for (const transaction of transactions) {
    const steps: TableStep[] = []
    for (const step of listStepsOf(transaction)) {
      const list = sound.get(step[1])
      if (list === undefined) continue
      if (step[0] === 'r') steps.push(readStep(list.id, step[2] ?? []))
      else if (list.appenders.get(step[2]) === transaction && !steps.some((other) => step.every((part, at) => other[at] === part)))
        steps.push(step)
    }
    for (const access of transaction.accesses) {
      const list = lists.get(access.key)
      if (list?.flaw !== null) continue
      const element = access.isWrite ? appendedElement(access) : null
      if (!access.isWrite && access.value !== undefined) steps.push(readStep(list.id, parseList(access.value)))
      else if (element !== null && list.appenders.get(element) === transaction) steps.push(['append', list.id, element])
    }
    if (steps.length > 0) rows.push({ transaction, outcome: transaction.outcome, steps })
  }
  const table = buildTable('list-append', rows, { key: String, value: String })
  return { table, rows, order: inferListOrder(table, findings) }
}
