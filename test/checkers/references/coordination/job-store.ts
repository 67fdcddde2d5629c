/** A job queue, correct or with one fault. It answers with its own times, as Raft does, or with bounds, as the ledger of a user's service. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { ResultFacts } from '../../../../src/protocol/machine.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { CLOCK_OFFSETS_MS, DURATIONS, durationOf, TICK_MS } from './leases.ts'

export const JOB_FAULTS = [
  'lost push',
  'job lost on delivery',
  'lost done',
  'early redelivery',
  'no redelivery',
  'overlooked job',
  'old receipt accepted',
  'done twice',
  'done removes another job',
  'receipt reuse',
  'invented job',
  'refusal that pushes',
  'length without taken jobs',
  'stale length',
] as const

interface Job {
  readonly id: number
  readonly text: string
  taken: number
  freeMs: number
}

/** The ledger allows a second, which would outlast every history here. */
const GRACE_MS = 2
const KINDS = ['push', 'push', 'take', 'take', 'take', 'take', 'done', 'done', 'done', 'queue']
const QUEUE: Ask = { f: 'queue', key: 'q' }

export function jobStore(random: Random, fault: string | null, reportsTimes: boolean): Store {
  const offsetMs = random.pick(CLOCK_OFFSETS_MS)
  // The ledger knows a job by its text, and refuses a text that it has had.
  const repeatsTexts = reportsTimes && random.chance(0.15)
  const strikes = (name: (typeof JOB_FAULTS)[number]): boolean => fault === name && random.chance(0.7)
  const jobs = new Map<number, Job>()
  const deliveries: { readonly worker: string | undefined; readonly receipt: string; readonly text: string }[] = []
  const lengths = [0]
  let [texts, ids] = [0, 0]

  const takeRequest = (): Ask => ({ f: 'take', key: 'q', value: random.pick(DURATIONS) })
  const ownTime = (atMs: number): ResultFacts => (reportsTimes ? { atMs } : {})
  const requestedMs = (atMs: number): number => (reportsTimes ? atMs : atMs - random.between(0, 1))
  const empty = (atMs: number): Answer => ({ value: 'none', facts: { atMs: requestedMs(atMs) } })
  const length = (count: number, times: ResultFacts): Answer => ({ value: `${count} jobs`, facts: { ...times, jobs: count } })

  function ask(client: string): Ask {
    const f = texts === 0 ? 'push' : random.pick(KINDS)
    if (f === 'push') return { f, key: 'q', value: `t${repeatsTexts ? Math.min(++texts, 1) : ++texts}` }
    if (f === 'queue') return QUEUE
    const known = deliveries.filter(({ worker }) => worker === client || random.chance(0.2))
    return f === 'done' && known.length > 0 ? { f, key: 'q', value: random.pick(known).receipt } : takeRequest()
  }

  function push(text: string, atMs: number): Answer {
    const id = ++ids
    if (!strikes('lost push')) jobs.set(id, { id, text, taken: 0, freeMs: 0 })
    if (strikes('refusal that pushes')) return { type: 'fail', error: 'refused' }
    return { value: `job ${id}`, facts: { atMs: requestedMs(atMs), job: id } }
  }

  function delivery(receipt: string, text: string, atMs: number, forMs: number): Answer {
    const answeredMs = atMs + random.between(0, 1)
    const bounds = { atMs: answeredMs, untilMs: requestedMs(atMs) + forMs - TICK_MS, freeMs: answeredMs + forMs + GRACE_MS }
    const times = reportsTimes ? { atMs, untilMs: atMs + forMs } : bounds
    return { value: `receipt ${receipt}: ${text}`, facts: { job: Number.parseInt(receipt, 10), receipt, text, ...times } }
  }

  function take(invoke: HistoryEvent, atMs: number): Answer {
    const forMs = durationOf(invoke)
    const free = [...jobs.values()].filter(({ freeMs }) => freeMs <= atMs || strikes('early redelivery'))
    if (free.length === 0 && strikes('invented job')) return delivery(`${++ids}.1`, 'ghost', atMs, forMs)
    if (free.length === 0 || strikes('overlooked job')) return empty(atMs)
    const job = random.pick(free)
    if (job.taken === 0 || !strikes('receipt reuse')) job.taken++
    job.freeMs = strikes('no redelivery') ? Number.POSITIVE_INFINITY : atMs + forMs + (reportsTimes ? 0 : random.between(0, GRACE_MS))
    if (strikes('job lost on delivery')) jobs.delete(job.id)
    const receipt = `${job.id}.${job.taken}`
    deliveries.push({ worker: invoke.client, receipt, text: job.text })
    return delivery(receipt, job.text, atMs, forMs)
  }

  function finish(receipt: string, atMs: number): Answer {
    const id = Number.parseInt(receipt, 10)
    const job = jobs.get(id)
    const facts = reportsTimes ? { facts: { atMs, job: id } } : {}
    const isAccepted = job === undefined ? strikes('done twice') : receipt === `${id}.${job.taken}` || strikes('old receipt accepted')
    if (!isAccepted) return { type: 'fail', error: job === undefined && reportsTimes ? 'no-job' : 'old-receipt', ...facts }
    if (strikes('done removes another job')) jobs.delete(random.pick([...jobs.keys()]))
    else if (!strikes('lost done')) jobs.delete(id)
    return { value: null, ...facts }
  }

  function count(atMs: number): number {
    if (strikes('length without taken jobs')) return [...jobs.values()].filter(({ freeMs }) => freeMs <= atMs).length
    return strikes('stale length') ? random.pick(lengths) : jobs.size
  }

  function spoil({ f, type, facts }: HistoryEvent): Answer | undefined {
    if (f === 'done') return type === 'fail' ? { type: 'ok', value: null } : undefined
    if (f === 'push' || facts === undefined) return undefined
    const atMs = Number(facts.atMs)
    if (f === 'queue') return length(Math.abs(Number(facts.jobs) + random.pick([-1, 1])), ownTime(atMs))
    if (facts.receipt !== undefined || deliveries.length === 0) return empty(atMs)
    const { receipt, text } = random.pick(deliveries)
    return delivery(`${Number.parseInt(receipt, 10)}.9`, text, atMs, 3)
  }

  return {
    last: random.pick([[], [QUEUE], [QUEUE], [takeRequest(), takeRequest()], [takeRequest(), takeRequest(), QUEUE]]),
    ask,
    apply(invoke, nowMs) {
      const atMs = nowMs + offsetMs
      lengths.push(jobs.size)
      if (invoke.f === 'push') return push(String(invoke.value), atMs)
      if (invoke.f === 'take') return take(invoke, atMs)
      return invoke.f === 'done' ? finish(String(invoke.value), atMs) : length(count(atMs), ownTime(atMs))
    },
    spoil,
  }
}
