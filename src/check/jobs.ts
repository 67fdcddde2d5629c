import type { Operation } from '../history/operations.ts'
import { readReceipt } from '../modes/led/stores/operations.ts'
import { countedOperations, linesOfOperations } from './elements.ts'
import { actor } from './phrases.ts'
import type { Checker, Verdict } from './types.ts'
import { plural, showValue } from './words.ts'

/**
 * What one of the lab's own queues promises: each job comes at least once. A confirmed job comes out until somebody says that it is done. It may come
 * again, but not before the time of whoever took it is over, and not after it was done. What counts is the time that the queue itself told.
 */
export const jobs: Checker = {
  name: 'queue',
  help: 'push, take and done: every confirmed job comes out until it is done, and never to two workers at once',
  check(history) {
    const { operations, counts } = countedOperations(history)
    return { ...judge(operations, [...jobsIn(operations).values()]), ...counts }
  },
}

const NO_JOB = 'no job was put in, so none could be lost'

/** Of a queue at which somebody only looked. */
export function isUnused({ why }: Verdict): boolean {
  return why === NO_JOB
}

interface Taken {
  readonly operation: Operation
  /** Which time it was. */
  readonly time: number
  readonly text: unknown
  readonly fromMs: number
  readonly untilMs: number
}

/** All that is known of one job. */
interface Job {
  readonly id: number
  put: Operation | null
  readonly taken: Taken[]
  /** Those of unknown outcome too. */
  readonly done: Operation[]
}

type Judged = Pick<Verdict, 'verdict' | 'why' | 'witness'>

function judge(operations: readonly Operation[], all: readonly Job[]): Judged {
  for (const job of all) {
    const broken = strange(job, operations) ?? tooEarly(job) ?? afterDone(job)
    if (broken !== null) return broken
  }
  const lost = missing(operations, all) ?? tooFewLeft(operations)
  if (lost !== null) return lost
  const put = all.filter((job) => job.put !== null).length
  const cameOut = all.filter(({ taken }) => taken.length > 0).length
  if (put + cameOut === 0) return { verdict: 'unknown', why: NO_JOB, witness: [] }
  // Jobs of an earlier run, or of a push whose outcome nobody knows.
  if (put === 0)
    return {
      verdict: 'valid',
      why: `${plural(cameOut, 'job')} came out, never to two workers at once; no push was confirmed in this run`,
      witness: [],
    }
  const done = all.filter((job) => job.done.some(({ outcome }) => outcome === 'ok')).length
  const again = all.filter(({ taken }) => taken.length > 1).length
  const repeated = again === 0 ? '' : `; ${again} came more than once, in its time`
  return { verdict: 'valid', why: `${plural(put, 'job')} put in, ${done} done, none lost${repeated}`, witness: [] }
}

function jobsIn(operations: readonly Operation[]): Map<number, Job> {
  const found = new Map<number, Job>()
  const of = (id: unknown): Job => {
    const job = found.get(Number(id)) ?? { id: Number(id), put: null, taken: [], done: [] }
    found.set(job.id, job)
    return job
  }
  for (const operation of operations) {
    const { f, outcome, invoke, completion } = operation
    const { job, receipt, text, atMs, untilMs } = completion?.facts ?? {}
    if (f === 'done' && outcome !== 'fail') of(readReceipt(invoke.value)?.id).done.push(operation)
    if (outcome !== 'ok' || job === undefined) continue
    if (f === 'push') of(job).put = operation
    if (f === 'take') {
      const time = readReceipt(receipt)?.taken ?? 0
      of(job).taken.push({ operation, time, text, fromMs: Number(atMs), untilMs: Number(untilMs) })
    }
  }
  for (const { taken } of found.values()) taken.sort((a, b) => a.time - b.time)
  return found
}

function strange({ id, put, taken }: Job, operations: readonly Operation[]): Judged | null {
  for (const { operation, text } of taken) {
    const source = put ?? operations.find(({ f, outcome, invoke }) => f === 'push' && outcome === 'info' && invoke.value === text)
    if (source !== undefined && source.invoke.value === text && source.begin < operation.end) continue
    const why = `${actor(operation.invoke)} got job ${id}, ${showValue(text)}, which nobody had put in`
    return invalid(why, source === undefined ? [operation] : [source, operation])
  }
  return null
}

function tooEarly({ id, taken }: Job): Judged | null {
  for (const [at, next] of taken.entries()) {
    const before = taken[at - 1]
    if (before === undefined || (next.time > before.time && next.fromMs >= before.untilMs)) continue
    const [first, second] = [actor(before.operation.invoke), actor(next.operation.invoke)]
    const early = before.untilMs - next.fromMs
    const why =
      next.time === before.time
        ? `${second} got job ${id} with the receipt of ${first}`
        : `${second} got job ${id} ${early} ms too early: ${first} still had it`
    return invalid(why, [before.operation, next.operation])
  }
  return null
}

function afterDone({ id, taken, done }: Job): Judged | null {
  for (const end of done) {
    const late = taken.find(({ operation }) => end.outcome === 'ok' && operation.begin > end.end)
    if (late === undefined) continue
    return invalid(`${actor(late.operation.invoke)} got job ${id} again after ${actor(end.invoke)} had finished it`, [end, late.operation])
  }
  return null
}

/** A worker was told that there is nothing to take, although a confirmed job was free. */
function missing(operations: readonly Operation[], all: readonly Job[]): Judged | null {
  const empty = operations.filter(({ f, outcome, completion }) => f === 'take' && outcome === 'ok' && completion?.facts?.job === undefined)
  const lookBefore = lastBefore(empty)
  const found = all.flatMap((job) => {
    const { put, taken, done } = job
    if (put === null) return []
    const freeMs = taken.at(-1)?.untilMs ?? Number(put.completion?.facts?.atMs)
    const heard = Math.max(put.end, ...taken.map(({ operation }) => operation.end))
    const finished = Math.min(...done.map(({ begin }) => begin))
    const look = lookBefore(finished)
    return look !== undefined && look.begin > heard && Number(look.completion?.facts?.atMs) >= freeMs ? [{ job, put, look }] : []
  })
  const [first] = found
  if (first === undefined) return null
  // One that nobody knows of may have taken a job for a while. Whoever looks at the queue later sees whether the job is still there.
  const open = operations.filter(({ f, outcome, begin }) => f === 'take' && outcome === 'info' && begin < first.look.end)
  const lookedAt = operations.some(({ f, outcome, begin }) => f === 'queue' && outcome === 'ok' && begin > first.look.end)
  if (found.length <= open.length && lookedAt) return null
  const name = `job ${first.job.id}, ${showValue(first.put.invoke.value)},`
  if (found.length <= open.length)
    return { verdict: 'unknown', why: `${name} is missing, but a take of unknown outcome may have it`, witness: [] }
  const why = `${name} was confirmed and is not done, but ${actor(first.look.invoke)} found nothing to take`
  return invalid(why, [first.put, ...first.job.taken.map(({ operation }) => operation), first.look])
}

/** Whoever looks sees at least what was confirmed before, but for what may be done by then. */
function tooFewLeft(operations: readonly Operation[]): Judged | null {
  const puts = countBefore(operations.filter(({ f, outcome }) => f === 'push' && outcome === 'ok').map(({ end }) => end))
  const dones = countBefore(operations.filter(({ f, outcome }) => f === 'done' && outcome !== 'fail').map(({ begin }) => begin))
  for (const look of operations) {
    const left = look.completion?.facts?.jobs
    if (look.f !== 'queue' || typeof left !== 'number') continue
    const [put, done] = [puts(look.begin), dones(look.end)]
    if (left >= put - done) continue
    return invalid(`${put} jobs were confirmed and at most ${done} done, but ${actor(look.invoke)} saw ${left} left`, [look])
  }
  return null
}

/** How many of these positions stand before another one. */
function countBefore(positions: readonly number[]): (position: number) => number {
  const sorted = Float64Array.from(positions).sort()
  return (position) => {
    let low = 0
    let high = sorted.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((sorted[middle] ?? 0) < position) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Of those that were answered before a position, the one that was asked last. */
function lastBefore(operations: readonly Operation[]): (position: number) => Operation | undefined {
  const ended = operations.toSorted((a, b) => a.end - b.end)
  const count = countBefore(ended.map(({ end }) => end))
  const latest: Operation[] = []
  for (const one of ended) {
    const before = latest.at(-1)
    latest.push(before === undefined || one.begin > before.begin ? one : before)
  }
  return (position) => latest[count(position) - 1]
}

function invalid(why: string, operations: readonly Operation[]): Judged {
  return { verdict: 'invalid', why, witness: linesOfOperations(operations) }
}
