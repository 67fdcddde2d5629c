import type { Operation } from '../history/operations.ts'
import type { HistoryEvent } from '../history/types.ts'
import { eachKey } from './each-key.ts'
import { countedOperations, elementOf, linesOfOperations, someOf } from './elements.ts'
import { isUnused, jobs } from './jobs.ts'
import { askedStore, checkPart } from './part.ts'
import type { Checker, Verdict } from './types.ts'
import { plural } from './words.ts'

/**
 * What goes in comes out, once; order does not matter. What did not come out is lost only if a dequeue that was asked later found nothing: else
 * it may still be in there. So the queue must be emptied at the end. (The lab's own queues give out a job at least once, and are judged by `jobs.ts`.)
 *
 * An element can come out as soon as somebody has asked to put it in. A put of unknown outcome may have happened; a dequeue of unknown
 * outcome may have taken one element, so that one missing element for each of them proves nothing.
 */
export const queue: Checker = {
  name: 'queue',
  of: 'queues',
  wantsReads: 'every-queue',
  help: 'every job that was put in comes out until it is done, and not to two workers at once; enqueue and dequeue: once',
  check(history, ...more) {
    const own = [...history.keys()].filter((at) => askedStore(history[at]?.f ?? '') === 'queues')
    return own.length === 0 ? checkOnce(history) : checkPart(eachKey(jobs, isUnused), history, own, ...more)
  },
}

function checkOnce(history: readonly HistoryEvent[]): Verdict {
  const { operations, counts } = countedOperations(history)
  const elements = elementsIn(operations)
  return { ...judge(operations, elements), ...counts }
}

interface Element {
  readonly name: string
  /** Those that were refused left out. */
  readonly ins: Operation[]
  readonly outs: Operation[]
}

function judge(operations: readonly Operation[], elements: readonly Element[]): Pick<Verdict, 'verdict' | 'why' | 'witness'> {
  const invalid = (what: string, found: readonly Element[], more: readonly Operation[] = [], shown = 1) => {
    const witness = found.slice(0, shown).flatMap(({ ins, outs }) => [...ins, ...outs])
    return {
      verdict: 'invalid',
      why: `${someOf(found.map(({ name }) => name))} ${what}`,
      witness: linesOfOperations([...witness, ...more]),
    } as const
  }
  const unknown = (why: string) => ({ verdict: 'unknown', why, witness: [] }) as const
  const strange = elements.filter(({ ins }) => ins.length === 0)
  if (strange.length > 0) return invalid('came out, but nobody put it in', strange)
  const twice = elements.filter(({ ins, outs }) => outs.length > ins.length)
  if (twice.length > 0) return invalid('came out more often than it was put in', twice)
  const early = elements.filter(({ ins, outs }) => matches(ins, outs) < outs.length)
  if (early.length > 0) return invalid('came out before anybody asked to put it in', early)

  const dequeues = operations.filter(({ f }) => f === 'dequeue')
  const lastEmpty = dequeues.reduce((latest, dequeue) => (foundNothing(dequeue) ? Math.max(latest, dequeue.begin) : latest), -1)
  const missing = elements.flatMap((element) => {
    const lookedFor = element.ins.filter(({ outcome, end }) => outcome === 'ok' && end < lastEmpty)
    const count = lookedFor.length - matches(lookedFor, element.outs)
    return count > 0 ? [{ element, count }] : []
  })
  const lost = missing.reduce((sum, { count }) => sum + count, 0)
  const unanswered = dequeues.filter(({ outcome }) => outcome === 'info')
  const names = missing.map(({ element }) => element)
  const looked = dequeues.filter((operation) => operation.begin === lastEmpty || operation.outcome === 'info')
  if (lost > unanswered.length) return invalid('was acknowledged, but never came out', names, looked, unanswered.length + 1)
  if (lost > 0)
    return unknown(`${someOf(names.map(({ name }) => name))} never came out, but a dequeue of unknown outcome may have taken it`)
  const came = elements.filter(({ outs }) => outs.length > 0)
  if (came.length === 0) return unknown('nothing ever came out')
  const late = elements.filter(({ ins, outs }) => {
    const acknowledged = ins.filter(({ outcome }) => outcome === 'ok')
    return matches(acknowledged, outs) < acknowledged.length
  })
  if (late.length > 0)
    return unknown(`${someOf(late.map(({ name }) => name))} did not come out, but no dequeue found the queue empty after that was put in`)
  return { verdict: 'valid', why: `${plural(came.length, 'element')} came out, each as often as it was put in`, witness: [] }
}

/** `:exhausted`, `queue.Empty`, `no more messages`; but not `no such host`, nor `empty reply from server`. */
const SAYS_EMPTY =
  /empty(?!\s(?:reply|response|body))|\bno[-_ ]?(?:such[-_ ]?)?(?:more|messages?|elements?|items?|jobs?|tasks?|values?)|^\W*(?:(?:exhausted|drained|nothing (?:to|in|there))\b|(?:nothing|none|nil|null|redis: nil)\W*$)/i

/** A dequeue of an empty queue is refused, or answers nothing. One that was refused for another reason, as a lost connection, has seen no queue. */
function foundNothing({ outcome, completion }: Operation): boolean {
  const error = completion?.error?.trim() ?? ''
  if (outcome === 'fail') return error === '' || SAYS_EMPTY.test(error)
  return outcome === 'ok' && completion?.value == null
}

/** How many can be paired, each `out` with an `in` that had been asked before it was answered. */
function matches(ins: readonly Operation[], outs: readonly Operation[]): number {
  const begins = ins.map(({ begin }) => begin).sort((a, b) => a - b)
  let paired = 0
  for (const { end } of outs.toSorted((a, b) => a.end - b.end)) if ((begins[paired] ?? Number.POSITIVE_INFINITY) < end) paired += 1
  return paired
}

function elementsIn(operations: readonly Operation[]): Element[] {
  const elements = new Map<string, Element>()
  const of = (value: unknown): Element => {
    const name = elementOf(value)
    const element = elements.get(name) ?? { name, ins: [], outs: [] }
    elements.set(name, element)
    return element
  }
  for (const operation of operations) {
    const { f, outcome, invoke, completion } = operation
    if (f === 'enqueue' && outcome !== 'fail') of(invoke.value).ins.push(operation)
    if (f === 'dequeue' && outcome === 'ok' && completion?.value != null) of(completion.value).outs.push(operation)
  }
  return [...elements.values()]
}
