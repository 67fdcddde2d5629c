import type { HistoryEvent } from '../../history/event-types.ts'
import { finalReadClients } from '../../history/final-read-clients.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { plural } from '../../util/plural.ts'
import type { Checker, Verdict } from '../checker.ts'
import { formatHistoryValue } from '../explain/value-format.ts'
import { invalid, type Judgement, undecided, valid } from '../judgement.ts'
import { dataOperations, elementOf, formatElementList } from '../operation-helpers.ts'
import { countMatched, foundQueueEmpty } from './queue.ts'

const OPERATIONS = ['push', 'take']
/** The least number of lost pushes that a witness shows, if there are as many. */
const SHOWN_LOSSES = 5

/**
 * Checks what a broker without leases promises: every confirmed message is delivered, perhaps several times, and no other. A message is
 * known by its text. It is lost only if the final drain found its queue empty, since a client's empty `take` may have met a partition.
 * Each `take` of unknown outcome may have removed one message.
 */
export const atLeastOnceChecker: Checker = {
  name: 'at-least-once',
  of: 'queues',
  operations: OPERATIONS,
  needs: ['take'],
  wantsReads: 'every-message',
  help: 'each confirmed push is delivered, perhaps twice; empties the queues',
  check: (history) => checkMessages(history, isFinal),
}

/** A file may use Jepsen's names. Unless the lab recorded it, its drain is the last `take` of each queue. */
export const messageFileChecker: Checker = {
  ...atLeastOnceChecker,
  values: 'queue',
  check: (history) => checkMessages(history, (take, last) => isFinal(take) || (take === last && take.completion?.facts === undefined)),
}

type DrainTest = (take: HistoryOperation, last: HistoryOperation | undefined) => boolean

const isFinal = ({ invoke }: HistoryOperation): boolean => finalReadClients.includes(invoke.client ?? '')
const isPush = ({ f }: { readonly f: string }): boolean => f === 'push' || f === 'enqueue'
const isTake = ({ f }: { readonly f: string }): boolean => f === 'take' || f === 'dequeue'

function checkMessages(history: readonly HistoryEvent[], isDrain: DrainTest): Verdict {
  const { operations, counts } = dataOperations(history.filter((event) => isPush(event) || isTake(event)))
  const queues = [...Map.groupBy(operations, ({ key }) => key ?? '')].map(([name, ofQueue]) => queueOf(name, ofQueue, isDrain))
  return { ...judge(queues), ...counts }
}

interface Queue {
  readonly name: string
  /** The deliveries of a text that no earlier push has sent. */
  readonly invented: readonly HistoryOperation[]
  /** The confirmed pushes that were never delivered. */
  readonly missing: readonly HistoryOperation[]
  /** The drain's last `take` that found nothing. */
  readonly emptyTake: HistoryOperation | undefined
  readonly indeterminateTakes: readonly HistoryOperation[]
  readonly confirmed: number
  readonly duplicates: number
}

function queueOf(name: string, operations: readonly HistoryOperation[], isDrain: DrainTest): Queue {
  const pushes = operations.filter((operation) => isPush(operation) && operation.outcome !== 'fail')
  const takes = operations.filter(isTake)
  const answered = takes.filter(
    (take) => take.outcome === 'ok' || ((take.f === 'dequeue' || take.completion?.error !== undefined) && foundQueueEmpty(take)),
  )
  const pushesOf = Map.groupBy(pushes, textOf)
  const deliveriesOf = Map.groupBy(answered.filter(isDelivery), textOf)
  const confirmed = pushes.filter(({ outcome }) => outcome === 'ok')
  return {
    name,
    invented: answered.filter((take) => isDelivery(take) && countMatched(pushesOf.get(textOf(take)) ?? [], [take]) === 0),
    missing: [...Map.groupBy(confirmed, textOf)].flatMap(([text, same]) => same.slice(deliveriesOf.get(text)?.length ?? 0)),
    emptyTake: answered.findLast((take) => !isDelivery(take) && isDrain(take, answered.at(-1))),
    indeterminateTakes: takes.filter(({ outcome }) => outcome === 'info'),
    confirmed: confirmed.length,
    duplicates: sumOf([...deliveriesOf], ([text, { length }]) => Math.max(0, length - (pushesOf.get(text)?.length ?? 0))),
  }
}

function judge(queues: readonly Queue[]): Judgement & Pick<Verdict, 'key' | 'missed'> {
  const [invented] = queues.flatMap((queue) => queue.invented)
  if (invented !== undefined)
    return invalid(`${formatHistoryValue(textOf(invented))} was delivered from ${invented.key ?? 'the queue'}, but nobody had pushed it`, [
      invented,
    ])
  const confirmed = sumOf(queues, (queue) => queue.confirmed)
  if (confirmed === 0) return undecided('no push was confirmed, so no message could be lost')
  const losing = queues.filter((queue) => overdueIn(queue).length > queue.indeterminateTakes.length)
  const [first] = losing
  if (first !== undefined) {
    const lost = losing.flatMap(overdueIn)
    const why = `${lost.length} of ${plural(confirmed, 'confirmed message')} never arrived: ${formatElementList(lost.map(textOf))}`
    const shown = overdueIn(first).slice(0, Math.max(SHOWN_LOSSES, first.indeterminateTakes.length + 1))
    const unsure = sumOf(losing, (queue) => queue.indeterminateTakes.length)
    const caveat = unsure === 0 ? '' : `; takes of unknown outcome explain at most ${unsure}`
    const witness = [...shown, ...first.indeterminateTakes, first.emptyTake].filter((operation) => operation !== undefined)
    return { ...invalid(why + caveat, witness), key: first.name, missed: true }
  }
  const open = queues.find(({ missing }) => missing.length > 0)
  if (open !== undefined) {
    const reason = overdueIn(open).length > 0 ? 'a take of unknown outcome may explain that' : 'the queue was not emptied afterwards'
    return {
      ...undecided(`${formatElementList(open.missing.map(textOf))} never left ${open.name || 'the queue'}, but ${reason}`),
      missed: true,
    }
  }
  const duplicates = sumOf(queues, (queue) => queue.duplicates)
  return valid(`${plural(confirmed, 'confirmed message')} delivered, with ${plural(duplicates, 'duplicate')}`)
}

/** Returns the missing pushes that were confirmed before the drain found the queue empty. */
function overdueIn({ missing, emptyTake }: Queue): HistoryOperation[] {
  return missing.filter(({ end }) => emptyTake !== undefined && end < emptyTake.begin)
}

function isDelivery(take: HistoryOperation): boolean {
  return deliveredBy(take) != null
}

/** The lab records a message in `facts`, and other tools as the answer's value. */
function deliveredBy({ outcome, completion }: HistoryOperation): unknown {
  if (outcome !== 'ok') return null
  return completion?.facts === undefined ? completion?.value : completion.facts.text
}

function textOf(operation: HistoryOperation): string {
  return elementOf(isPush(operation) ? operation.invoke.value : deliveredBy(operation))
}

function sumOf<T>(items: readonly T[], count: (item: T) => number): number {
  return items.reduce((sum, item) => sum + count(item), 0)
}
