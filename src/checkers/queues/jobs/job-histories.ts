/** Sorts the operations of one queue by the job that they concern. */
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { parseReceipt } from '../../../models/operations.ts'
import { unsequencedSendsOf } from '../../explain/duplicate-writes.ts'
import { formatHistoryValue } from '../../explain/value-format.ts'

export interface Delivery {
  readonly operation: HistoryOperation
  readonly receipt: unknown
  readonly text: unknown
  /** If the service reports no times, `fromMs` is the latest start of the lease, `untilMs` its earliest end, and `freeMs` its latest. */
  readonly fromMs: number
  readonly untilMs: number
  readonly freeMs: number
}

export interface Job {
  readonly id: number
  /** The acknowledged pushes that got this id, or else the push of unknown outcome that must have made the job. */
  readonly pushes: HistoryOperation[]
  /** In the order of their times. */
  readonly deliveries: Delivery[]
  /** The `done` operations that succeeded or may have. */
  readonly dones: HistoryOperation[]
}

export interface QueueHistory {
  readonly operations: readonly HistoryOperation[]
  readonly jobs: readonly Job[]
  /** The pushes of unknown outcome that made none of `jobs`. */
  readonly unseenPushes: readonly HistoryOperation[]
  /** Whether two jobs might have come from each other's pushes of unknown outcome. A search that fails then proves nothing. */
  readonly hasGuessedPushes: boolean
  /** The takes of unknown outcome, and the further copies of a take without a request number, which may arrive after its answer. */
  readonly indeterminateTakes: readonly HistoryOperation[]
  readonly emptyTakes: readonly HistoryOperation[]
  /** The answered `queue` operations. */
  readonly lengths: readonly HistoryOperation[]
  /** Whether the times are only bounds, because the service reports none. */
  readonly hasBounds: boolean
  /** Whether they may be bounds. Only a delivery shows that the times are the service's own. */
  readonly mayHaveBounds: boolean
  /** Whether the queue is from an earlier run, whose deliveries are not in the history. */
  readonly isResumed: boolean
}

export function queueHistoryOf(operations: readonly HistoryOperation[]): QueueHistory {
  const jobs = jobsOf(operations)
  const select = (kind: string, wanted: string): HistoryOperation[] =>
    operations.filter(({ f, outcome }) => f === kind && outcome === wanted)
  const hasBounds = operations.some((operation) => factOf(operation, 'freeMs') !== undefined)
  const unseenPushes = claimPushes(jobs, select('push', 'info'))
  return {
    operations,
    unseenPushes,
    hasGuessedPushes: mayExchangePushes(jobs),
    // A `done` of unknown outcome proves nothing about a job that nobody can have pushed.
    jobs: jobs.filter(({ pushes, deliveries, dones }) => pushes.length + deliveries.length > 0 || dones.some(isAcknowledged)),
    indeterminateTakes: operations.flatMap((take) => (take.f === 'take' ? unansweredCopiesOf(take) : [])),
    emptyTakes: select('take', 'ok').filter((take) => factOf(take, 'job') === undefined),
    lengths: select('queue', 'ok'),
    hasBounds,
    mayHaveBounds: hasBounds || jobs.every(({ deliveries }) => deliveries.length === 0),
    isResumed: operations.some(({ invoke }) => isEarlierWrite(invoke)),
  }
}

/** Lists an operation once for each time that it may have taken effect without an answer. */
export function unansweredCopiesOf(operation: HistoryOperation): HistoryOperation[] {
  const count = Math.max(unsequencedSendsOf(operation), 1) - Number(operation.outcome !== 'info')
  if (count === 0) return []
  return Array(count).fill(operation.outcome === 'info' ? operation : { ...operation, outcome: 'info', end: Number.POSITIVE_INFINITY })
}

/** Reads the answer of a `take` that got a job. */
export function deliveryIn(operation: HistoryOperation): Delivery {
  const { receipt, text, atMs, untilMs, freeMs = untilMs } = operation.completion?.facts ?? {}
  return { operation, receipt, text, fromMs: Number(atMs), untilMs: Number(untilMs), freeMs: Number(freeMs) }
}

function jobsOf(operations: readonly HistoryOperation[]): Job[] {
  const found = new Map<number, Job>()
  const jobOf = (id: unknown): Job => {
    const job = found.get(Number(id)) ?? { id: Number(id), pushes: [], deliveries: [], dones: [] }
    found.set(job.id, job)
    return job
  }
  for (const operation of operations) {
    const { f, outcome, invoke, completion } = operation
    const job = completion?.facts?.job
    if (f === 'done' && outcome !== 'fail') jobOf(parseReceipt(invoke.value)?.id).dones.push(operation)
    if (outcome !== 'ok' || job === undefined) continue
    if (f === 'push') jobOf(job).pushes.push(operation)
    if (f === 'take') jobOf(job).deliveries.push(deliveryIn(operation))
  }
  for (const { deliveries } of found.values()) deliveries.sort((a, b) => a.fromMs - b.fromMs || a.operation.end - b.operation.end)
  return [...found.values()]
}

/** Gives each job without an acknowledged push one of unknown outcome that fits it, and returns the rest. */
function claimPushes(jobs: readonly Job[], indeterminate: readonly HistoryOperation[]): HistoryOperation[] {
  const copies = indeterminate.flatMap(unansweredCopiesOf)
  const byText = Map.groupBy(copies, ({ invoke }) => invoke.value)
  const unpushed = jobs.filter(({ pushes }) => pushes.length === 0).sort((a, b) => provenAt(a) - provenAt(b))
  const hasUndelivered = unpushed.some(({ deliveries }) => deliveries.length === 0)
  for (const job of unpushed) {
    const same = job.deliveries.length === 0 ? [] : (byText.get(job.deliveries[0]?.text) ?? [])
    // A job whose text is not known may need an earlier push of this text.
    const at = hasUndelivered ? same.findLastIndex(({ begin }) => begin < provenAt(job)) : 0
    job.pushes.push(...same.splice(Math.max(at, 0), 1))
  }
  const rest = [...byText.values()].flat().sort((a, b) => a.begin - b.begin)
  // Only a receipt from an earlier run, or a guessed one, names a job that was never delivered.
  for (const { pushes, deliveries } of unpushed) if (deliveries.length === 0) pushes.push(...rest.splice(0, 1))
  return rest
}

/** Two jobs can exchange their pushes if they have the same text, or if no delivery shows the text of one. */
function mayExchangePushes(jobs: readonly Job[]): boolean {
  const claimants = jobs.filter(({ pushes: [push] }) => push?.outcome === 'info' && !isEarlierWrite(push.invoke))
  const texts = new Set(claimants.map(({ pushes: [push] }) => push?.invoke.value))
  const hasUndelivered = claimants.some(({ deliveries }) => deliveries.length === 0)
  return claimants.length > 1 && (hasUndelivered || texts.size < claimants.length)
}

/** Returns the position of the first answer that shows the job to exist. */
export function provenAt({ pushes, deliveries, dones }: Job): number {
  const operations = [...pushes, ...deliveries.map(({ operation }) => operation), ...dones]
  return operations.reduce((first, { end }) => Math.min(first, end), Number.POSITIVE_INFINITY)
}

export function isFromEarlierRun({ pushes: [push] }: Job): boolean {
  return push !== undefined && isEarlierWrite(push.invoke)
}

/** Returns the `done` operations that may have finished a job, in the order of their invocations. */
export function finishersOf(job: Job, queue: QueueHistory): HistoryOperation[] {
  const acknowledged = job.dones.filter(isAcknowledged)
  if (acknowledged.length > 0 && !queue.hasBounds) return acknowledged
  return job.dones.filter((done) => {
    const own = deliveryOf(job, done)
    return own === undefined ? mayHaveIndeterminateDelivery(queue, done) : queue.hasBounds || own === job.deliveries.at(-1)
  })
}

/** Returns the delivery whose receipt a `done` names. */
export function deliveryOf({ deliveries }: Job, { invoke }: HistoryOperation): Delivery | undefined {
  return deliveries.find(({ receipt }) => receipt === invoke.value)
}

export function mayHaveIndeterminateDelivery({ isResumed, indeterminateTakes: [take] }: QueueHistory, { end }: HistoryOperation): boolean {
  return isResumed || (take !== undefined && take.begin < end)
}

export function isAcknowledged({ outcome }: HistoryOperation): boolean {
  return outcome === 'ok'
}

export function factOf({ completion }: HistoryOperation, name: string): number | undefined {
  const fact = completion?.facts?.[name]
  return fact === undefined ? undefined : Number(fact)
}

/** Returns a text such as `job 3, "send mail"`. */
export function describeJob({ id, pushes: [push], deliveries: [first] }: Job): string {
  const text = first?.text ?? push?.invoke.value
  return text === undefined ? `job ${id}` : `job ${id}, ${formatHistoryValue(text)}`
}
