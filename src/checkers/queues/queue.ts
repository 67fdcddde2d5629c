import type { HistoryEvent } from '../../history/event-types.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { perKey } from '../independent-keys.ts'
import { invalid, type Judgement, undecided, valid } from '../judgement.ts'
import { dataOperations, elementOf, formatElementList } from '../operation-helpers.ts'
import { checkSubhistory, storeOfOperation } from '../subhistory-check.ts'
import { isUnusedQueue, jobQueueChecker } from './jobs/checker.ts'

/**
 * Checks that every enqueued element is dequeued exactly once, in any order. An element counts as lost only if a later dequeue found the
 * queue empty, so the history must end by draining it. Histories of the built-in job queue go to `jobQueueChecker`.
 *
 * An element may be dequeued as soon as its enqueue is invoked. An indeterminate enqueue may have happened, and each indeterminate dequeue
 * excuses one missing element.
 */
export const queueChecker: Checker = {
  name: 'queue',
  of: 'queues',
  needs: ['take'],
  wantsReads: 'every-queue',
  drains: 'queues',
  help: 'a job is redelivered until a worker finishes it, to one worker at a time; each enqueued item is dequeued once',
  check(history, ...rest) {
    const jobPositions = [...history.keys()].filter((at) => storeOfOperation(history[at]?.f ?? '') === 'queues')
    return jobPositions.length === 0
      ? checkExactlyOnce(history)
      : checkSubhistory(perKey(jobQueueChecker, isUnusedQueue), history, jobPositions, ...rest)
  },
}

function checkExactlyOnce(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = dataOperations(history)
  return { ...checkElements(operations, elementsIn(operations)), ...counts }
}

interface QueueElement {
  readonly name: string
  readonly enqueues: HistoryOperation[]
  readonly dequeues: HistoryOperation[]
}

function checkElements(operations: readonly HistoryOperation[], elements: readonly QueueElement[]): Judgement {
  const namesOf = (found: readonly QueueElement[]): string => formatElementList(found.map(({ name }) => name))
  const violation = (what: string, found: readonly QueueElement[], rest: readonly HistoryOperation[] = [], shown = 1) => {
    const witness = found.slice(0, shown).flatMap(({ enqueues, dequeues }) => [...enqueues, ...dequeues])
    return invalid(`${found.length > 1 ? 'each of ' : ''}${namesOf(found)} ${what}`, [...witness, ...rest])
  }
  const phantoms = elements.filter(({ enqueues }) => enqueues.length === 0)
  if (phantoms.length > 0) return violation('was dequeued, but never enqueued', phantoms)
  const duplicated = elements.filter(({ enqueues, dequeues }) => dequeues.length > enqueues.length)
  if (duplicated.length > 0) return violation('was dequeued more often than it was enqueued', duplicated)
  const early = elements.filter(({ enqueues, dequeues }) => countMatched(enqueues, dequeues) < dequeues.length)
  if (early.length > 0) return violation('was dequeued before its enqueue began', early)

  const dequeues = operations.filter(({ f }) => f === 'dequeue')
  const lastEmpty = dequeues.reduce((latest, dequeue) => (foundQueueEmpty(dequeue) ? Math.max(latest, dequeue.begin) : latest), -1)
  const missing = elements.flatMap((element) => {
    const due = element.enqueues.filter(({ outcome, end }) => outcome === 'ok' && end < lastEmpty)
    const count = due.length - countMatched(due, element.dequeues)
    return count > 0 ? [{ element, count }] : []
  })
  const lost = missing.reduce((sum, { count }) => sum + count, 0)
  const indeterminate = dequeues.filter(({ outcome }) => outcome === 'info')
  const names = missing.map(({ element }) => element)
  const evidence = dequeues.filter((operation) => operation.begin === lastEmpty || operation.outcome === 'info')
  if (lost > indeterminate.length) return violation('was acknowledged, but never dequeued', names, evidence, indeterminate.length + 1)
  if (lost > 0) return undecided(`${namesOf(names)} never left the queue, but a dequeue of unknown outcome may have taken it`)
  const dequeued = elements.filter(({ dequeues }) => dequeues.length > 0)
  if (dequeued.length === 0) return undecided('nothing was dequeued')
  const late = elements.filter(({ enqueues, dequeues }) => {
    const acknowledged = enqueues.filter(({ outcome }) => outcome === 'ok')
    return countMatched(acknowledged, dequeues) < acknowledged.length
  })
  if (late.length > 0) return undecided(`${namesOf(late)} may still be in the queue, because no later dequeue found the queue empty`)
  return valid(`${plural(dequeued.length, 'element')} dequeued, each as often as it was enqueued`)
}

/** The errors that mean an empty queue: none, Jepsen's keywords, and the exceptions of Python and Java. Any other may be about something else. */
const EMPTY_QUEUE_CODES = ['', 'empty', 'exhausted', 'queue.empty', 'nosuchelementexception', 'java.util.nosuchelementexception']
/** Jepsen gives an error with details as a list that begins with its keyword, as in `[:empty "n1"]`. */
const FIRST_OF_LIST = /^\[\s*(?:"([^"]+)"|([^\s,\]]+))/

/** Whether a dequeue returned nothing or failed because the queue was empty. */
export function foundQueueEmpty({ outcome, completion }: HistoryOperation): boolean {
  return outcome === 'fail' ? EMPTY_QUEUE_CODES.includes(codeOf(completion?.error ?? '')) : outcome === 'ok' && completion?.value == null
}

function codeOf(error: string): string {
  const [, quoted, bare] = FIRST_OF_LIST.exec(error) ?? []
  return (quoted ?? bare ?? error).replace(/^:/, '').toLowerCase()
}

/** Returns how many dequeues can be matched with a distinct enqueue that was invoked before they completed. */
export function countMatched(enqueues: readonly HistoryOperation[], dequeues: readonly HistoryOperation[]): number {
  const begins = enqueues.map(({ begin }) => begin).sort((a, b) => a - b)
  let paired = 0
  for (const { end } of dequeues.toSorted((a, b) => a.end - b.end)) if ((begins[paired] ?? Number.POSITIVE_INFINITY) < end) paired += 1
  return paired
}

function elementsIn(operations: readonly HistoryOperation[]): QueueElement[] {
  const elements = new Map<string, QueueElement>()
  const elementFor = (value: unknown): QueueElement => {
    const name = elementOf(value)
    return elements.getOrInsertComputed(name, () => ({ name, enqueues: [], dequeues: [] }))
  }
  for (const operation of operations) {
    const { f, outcome, invoke, completion } = operation
    if (f === 'enqueue' && outcome !== 'fail') elementFor(invoke.value).enqueues.push(operation)
    if (f === 'dequeue' && outcome === 'ok' && completion?.value != null) elementFor(completion.value).dequeues.push(operation)
  }
  return [...elements.values()]
}
