/** A queue of jobs with leases and receipts, as a sequential state machine. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, factOf, possible, type Reference, succeeded } from '../reference.ts'
import { JOB_FAULTS, jobStore } from './job-store.ts'
import { durationOf } from './leases.ts'

interface Job {
  readonly text: string
  /** Null after a push of unknown outcome, until an answer shows the number. */
  readonly id: number | null
  readonly isAcknowledged: boolean
  readonly isDone: boolean
  /** The receipt of the latest delivery, if that was answered. */
  readonly receipt: string | null
  /** The earliest and the latest end of the last lease that an answer reported. */
  readonly untilMs: number
  readonly freeMs: number
  /** Set if the latest delivery has an unknown outcome: its duration, and the times of the empty takes that it explains. */
  readonly hiding: { readonly forMs: number; readonly emptyAtMs: readonly number[] } | null
  /** The number of deliveries of unknown outcome whose receipts no `done` has named. */
  readonly unnamedReceipts: number
  /** Whether a take was empty while the job was free, so that the job must be delivered later. */
  readonly isOverlooked: boolean
  /** The position of the answer since which nothing has shown that the job is still there. */
  readonly unseenSince: number | null
}

/** Both lists are sorted, so that the search recognises a state that it has reached in another order. */
interface Queue {
  readonly jobs: readonly Job[]
  readonly receipts: readonly string[]
  /** The latest time that a `done` has reported. It is kept only where the order must follow the service's clock. */
  readonly doneMs?: number
}

const UNTOUCHED = { isDone: false, receipt: null, untilMs: 0, freeMs: 0, hiding: null, isOverlooked: false }

const has = ({ completion }: HistoryOperation, name: string): boolean => completion?.facts?.[name] !== undefined
const open = ({ jobs }: Queue): Job[] => jobs.filter(({ isDone }) => !isDone)

function changed(queue: Queue, job: Job, change: Partial<Job>, ...receipts: string[]): Queue {
  const jobs = queue.jobs.map((other) => (other === job ? { ...job, ...change } : other))
  return { ...queue, jobs, receipts: [...queue.receipts, ...receipts].sort() }
}

function mayHaveId({ jobs }: Queue, job: Job, id: number): boolean {
  return job.id === null ? jobs.every((other) => other.id !== id) : job.id === id
}

function push(queue: Queue, operation: HistoryOperation): Queue[] {
  const isAcknowledged = operation.outcome === 'ok'
  // Two jobs never have one id, even if the first is done.
  if (isAcknowledged && queue.jobs.some(({ id }) => id === factOf(operation, 'job'))) return []
  const known = isAcknowledged ? { id: factOf(operation, 'job'), unseenSince: operation.end } : { id: null, unseenSince: null }
  const jobs = [...queue.jobs, { ...UNTOUCHED, ...known, text: String(operation.invoke.value), isAcknowledged, unnamedReceipts: 0 }]
  return [{ ...queue, jobs: jobs.sort((a, b) => (a.text < b.text ? -1 : 1)) }]
}

function deliver(queue: Queue, operation: HistoryOperation): Queue[] {
  const [id, untilMs, receipt] = [factOf(operation, 'job'), factOf(operation, 'untilMs'), String(operation.completion?.facts?.receipt)]
  if (queue.receipts.includes(receipt)) return []
  const freeMs = has(operation, 'freeMs') ? factOf(operation, 'freeMs') : untilMs
  return open(queue)
    .filter((job) => job.text === operation.completion?.facts?.text && mayHaveId(queue, job, id))
    .filter((job) => job.untilMs <= factOf(operation, 'atMs'))
    .map((job) => changed(queue, job, { ...UNTOUCHED, id, receipt, untilMs, freeMs, unseenSince: null }, receipt))
}

/** The manual: such a take hides a job for up to its duration, and a user's service "may hide a job for a second more". */
function deliverUnseen(queue: Queue, { invoke }: HistoryOperation, mayHaveBounds: boolean): Queue[] {
  const hiding = { forMs: durationOf(invoke) + (mayHaveBounds ? 1000 : 0), emptyAtMs: [] }
  return open(queue).map((job) => changed(queue, job, { receipt: null, hiding, unnamedReceipts: job.unnamedReceipts + 1 }))
}

function findEmpty(queue: Queue, operation: HistoryOperation, mayOverlook: boolean): Queue[] {
  const atMs = factOf(operation, 'atMs')
  if (atMs < (queue.doneMs ?? Number.NEGATIVE_INFINITY)) return []
  const jobs = queue.jobs.map((job): Job => {
    if (job.isDone || atMs < job.freeMs) return job
    const missed = { ...job, unseenSince: job.isAcknowledged ? Math.max(operation.begin, job.unseenSince ?? 0) : null }
    const emptyAtMs = [...(job.hiding?.emptyAtMs ?? []), atMs]
    if (job.hiding === null || Math.max(...emptyAtMs) - Math.min(...emptyAtMs) >= job.hiding.forMs) return { ...missed, isOverlooked: true }
    // A count since the first of these takes has shown that the job is hidden, and not lost.
    return { ...(emptyAtMs.length > 1 ? job : missed), hiding: { ...job.hiding, emptyAtMs } }
  })
  return mayOverlook || !jobs.some(({ isOverlooked }) => isOverlooked) ? [{ ...queue, jobs }] : []
}

/** A delivery of unknown outcome may have had any new receipt of its job, and took place after the lease before it. */
function finish(queue: Queue, operation: HistoryOperation, takesAnyReceipt: boolean): Queue[] {
  const receipt = String(operation.invoke.value)
  const id = Number.parseInt(receipt, 10)
  const atMs = has(operation, 'atMs') ? factOf(operation, 'atMs') : Number.POSITIVE_INFINITY
  const fitsUnseen = (job: Job): boolean => job.untilMs <= atMs && mayHaveId(queue, job, id) && !queue.receipts.includes(receipt)
  const isOwn = (job: Job): boolean => takesAnyReceipt && job.id === id && queue.receipts.includes(receipt)
  // The manual: a take of unknown outcome may issue one receipt, and a user's service may accept any of a job's receipts, also twice.
  const isLateReceipt = (job: Job): boolean => takesAnyReceipt && job.isDone && job.unnamedReceipts > 0 && fitsUnseen(job)
  const isLatest = (job: Job): boolean => !job.isDone && (job.hiding === null ? job.receipt === receipt : fitsUnseen(job))
  return queue.jobs
    .filter((job) => isOwn(job) || isLateReceipt(job) || isLatest(job))
    .map((job) => {
      const isSeen = operation.outcome === 'ok' || job.hiding === null || isOwn(job) || !job.isAcknowledged
      const unseenSince = isSeen ? null : operation.begin
      const unnamedReceipts = job.unnamedReceipts - Number(!queue.receipts.includes(receipt))
      return changed(queue, job, { ...UNTOUCHED, id, isDone: true, isOverlooked: job.isOverlooked, unseenSince, unnamedReceipts }, receipt)
    })
}

function count(queue: Queue, operation: HistoryOperation): Queue[] {
  if (open(queue).length !== factOf(operation, 'jobs')) return []
  const isShown = ({ isDone, unseenSince }: Job): boolean => !isDone && unseenSince !== null && unseenSince < operation.begin
  return [{ ...queue, jobs: queue.jobs.map((job) => (isShown(job) ? { ...job, unseenSince: null } : job)) }]
}

interface Variant {
  readonly followsClock?: boolean
  readonly countWith?: typeof count
}

/** Whether there is an execution that delivers every overlooked job, and leaves the jobs as `endsWell` demands. */
function runs(operations: readonly HistoryOperation[], endsWell: (jobs: readonly Job[]) => boolean, variant: Variant = {}): boolean {
  const { followsClock = false, countWith = count } = variant
  // Only a delivery tells the service's own times from the ledger's bounds.
  const mayOverlook = !operations.some((operation) => has(operation, 'receipt') && !has(operation, 'freeMs'))
  const hasBounds = operations.some((operation) => has(operation, 'freeMs'))
  const step = (queue: Queue, operation: HistoryOperation): Queue[] => {
    if (operation.f === 'push') return push(queue, operation)
    const doneMs = Math.max(queue.doneMs ?? 0, factOf(operation, 'atMs') || 0)
    if (operation.f === 'done') return finish(followsClock ? { ...queue, doneMs } : queue, operation, hasBounds)
    if (operation.f === 'queue') return countWith(queue, operation)
    if (operation.outcome === 'info') return deliverUnseen(queue, operation, mayOverlook)
    return has(operation, 'receipt') ? deliver(queue, operation) : findEmpty(queue, operation, mayOverlook)
  }
  const effective = operations.filter(({ f, outcome }) => outcome === 'ok' || (outcome === 'info' && f !== 'queue'))
  return possible<Queue>(effective, { jobs: [], receipts: [] }, step, ({ jobs }) => !jobs.some((job) => job.isOverlooked) && endsWell(jobs))
}

const hasExecution = (operations: readonly HistoryOperation[]): boolean => runs(operations, () => true)

/**
 * The jobs that an answer showed before the last length began, and that no later delivery or `done` names. A push takes effect before the
 * deliveries of its job, so its late acknowledgement does not show that the job is still there.
 */
function jobsLeft(operations: readonly HistoryOperation[], look: HistoryOperation): number[] {
  const idsOf = (answers: HistoryOperation[]): number[] => answers.filter((each) => has(each, 'job')).map((each) => factOf(each, 'job'))
  const shown = idsOf(succeeded(operations, 'push', 'take').filter(({ end }) => end < look.begin))
  const deliveredLater = idsOf(succeeded(operations, 'take').filter(({ end }) => end > look.begin))
  const finished = attempted(operations, 'done').map(({ invoke }) => Number.parseInt(String(invoke.value), 10))
  return shown.filter((id) => !finished.includes(id) && !deliveredLater.includes(id))
}

/** Whether a queue that drops one of those jobs just before its last length gives the same answers. */
function mayHideLoss(operations: readonly HistoryOperation[]): boolean {
  const look = succeeded(operations, 'queue').at(-1)
  if (look === undefined) return false
  const left = jobsLeft(operations, look)
  const countWith = (queue: Queue, operation: HistoryOperation): Queue[] => {
    if (operation !== look) return count(queue, operation)
    return open(queue).flatMap((job) => (left.includes(job.id) ? count(changed(queue, job, { isDone: true }), look) : []))
  }
  return left.length > 0 && runs(operations, () => true, { countWith })
}

/** A history without an execution is a violation, whatever else it leaves open. */
function lacksEvidence(operations: readonly HistoryOperation[]): boolean {
  const isAnySeen = succeeded(operations, 'push', 'take').some((operation) => has(operation, 'job'))
  let isPossible = false
  const isAccountedFor = runs(operations, (jobs) => {
    isPossible = true
    return !isAnySeen || jobs.every(({ unseenSince }) => unseenSince === null)
  })
  return isPossible && (!isAnySeen || !isAccountedFor || mayHideLoss(operations))
}

/** A `done` of unknown outcome with a receipt that no answer showed would excuse the loss of its job. */
function hasGuessedReceipt(operations: readonly HistoryOperation[]): boolean {
  const shown = succeeded(operations, 'take').map(({ completion }) => completion?.facts?.receipt)
  return attempted(operations, 'done').some(({ outcome, invoke }) => outcome === 'info' && !shown.includes(invoke.value))
}

/** The manual allows `unknown` if the history does not tell which of two pushes without an answer made a job. */
function hasAmbiguousPushes(operations: readonly HistoryOperation[]): boolean {
  const jobOf = ({ completion }: HistoryOperation) => completion?.facts?.job
  const acknowledged = succeeded(operations, 'push').map(jobOf)
  const delivered = succeeded(operations, 'take').map(jobOf)
  const named = attempted(operations, 'done').map(({ invoke }) => Number.parseInt(String(invoke.value), 10))
  const others = new Set([...delivered, ...named].filter((job) => job !== undefined && !acknowledged.includes(job)))
  const texts = attempted(operations, 'push').flatMap(({ outcome, invoke }) => (outcome === 'info' ? [invoke.value] : []))
  const hasEqualTexts = new Set(texts).size < texts.length
  return others.size > 1 && texts.length > 1 && (hasEqualTexts || [...others].some((job) => !delivered.includes(job)))
}

/** The manual: if only a length shows the jobs left, a `push` or `done` without an answer by then can make up for a lost job. */
function hasDoubtfulLength(operations: readonly HistoryOperation[]): boolean {
  const look = succeeded(operations, 'queue').at(-1)
  if (look === undefined || jobsLeft(operations, look).length === 0) return false
  return attempted(operations, 'push', 'done').some(({ begin, end }) => begin < look.end && end > look.begin)
}

/** The manual allows `unknown` if only a `take` of unknown outcome explains a job's absence. */
function needsUnansweredTake(operations: readonly HistoryOperation[]): boolean {
  const others = operations.filter(({ f, outcome }) => f !== 'take' || outcome !== 'info')
  return others.length < operations.length && hasExecution(operations) && !hasExecution(others)
}

export const JOBS: readonly Reference[] = [true, false].map((reportsTimes) => ({
  name: reportsTimes ? "jobs with the service's times" : "jobs with the ledger's bounds",
  // The ledger numbers the receipts itself, so none can repeat there.
  faults: JOB_FAULTS.filter((fault) => reportsTimes || fault !== 'receipt reuse'),
  store: (random, fault) => jobStore(random, fault, reportsTimes),
  hasExecution,
  // The manual: "Reported times also order requests that overlap." An empty take at 100 ms is not explained by a `done` at 105 ms.
  breaksStricterRule: (operations) => !runs(operations, () => true, { followsClock: true }),
  mayBeUnknown: (operations) =>
    [hasGuessedReceipt, hasAmbiguousPushes, hasDoubtfulLength, needsUnansweredTake].some((holds) => holds(operations)),
  lacksEvidence,
}))
