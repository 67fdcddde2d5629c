/** References for two queues, for the job queue, and for a lock service. The last two have leases on the service's own clock. */
import type { HistoryOperation } from '../../../src/history/operation-pairing.ts'
import { attempted, factOf, possible, type Reference, resultOf, somePair, succeeded } from './reference.ts'

type Item = readonly [id: number, value: unknown]

/** Each element comes out once, in any order, and none stays behind if a dequeue found the queue empty after its enqueue. */
export const unorderedQueue: Reference = {
  name: 'enqueue dequeue',
  store(random) {
    const items: unknown[] = []
    return {
      last: random.chance(0.7) ? [{ f: 'dequeue' }, { f: 'dequeue' }] : [],
      ask: () => (random.chance(0.5) ? { f: 'enqueue', value: random.between(1, 3) } : { f: 'dequeue' }),
      apply({ f, value }) {
        if (f === 'dequeue')
          return items.length === 0 ? { type: 'fail' } : { value: items.splice(random.between(0, items.length - 1), 1)[0] }
        items.push(value)
        return {}
      },
      spoil: ({ f }) => (f === 'dequeue' ? { type: 'ok', value: random.between(1, 4) } : undefined),
    }
  },
  judge(operations) {
    const empty = operations.filter(({ f, outcome }) => f === 'dequeue' && outcome === 'fail')
    const acknowledged = succeeded(operations, 'enqueue')
    const lookedFor = acknowledged.filter(({ end }) => empty.some(({ begin }) => end < begin))
    const effect = (items: readonly Item[], operation: HistoryOperation): (readonly Item[])[] => {
      if (operation.f === 'enqueue') return [[...items, [operation.begin, operation.invoke.value]]]
      const candidates = items.filter(([, value]) => operation.outcome === 'info' || value === resultOf(operation))
      return candidates.map((item) => items.filter((other) => other !== item))
    }
    const without = (some: readonly HistoryOperation[]) => (items: readonly Item[]) =>
      !items.some(([id]) => some.some(({ begin }) => begin === id))
    if (!possible(attempted(operations, 'enqueue', 'dequeue'), [], effect, without(lookedFor))) return 'invalid'
    const dequeues = succeeded(operations, 'dequeue')
    const isDrained = dequeues.length > 0 && possible([...attempted(operations, 'enqueue'), ...dequeues], [], effect, without(acknowledged))
    return isDrained ? 'valid' : 'unknown'
  },
}

/** Each message comes out at least once, and none stays behind if the final drain, by c90, found the queue empty after its push. */
export const messageQueue: Reference = {
  name: 'push take',
  store(random) {
    const [key, texts] = ['mail', [] as unknown[]]
    let pushes = 0
    return {
      last: Array.from({ length: random.pick([0, 4, 4, 4]) }, () => ({ f: 'take', key, client: 'c90' })),
      ask: () => (random.chance(0.6) ? { f: 'push', key, value: `m${++pushes}` } : { f: 'take', key }),
      apply({ f, value }) {
        if (f === 'push') texts.push(...(random.chance(0.2) ? [value, value] : [value]))
        return f === 'push' ? {} : { facts: texts.length === 0 ? {} : { text: texts.shift() } }
      },
      spoil: ({ f }) => (f === 'take' ? { facts: random.chance(0.5) ? {} : { text: `m${random.between(1, 4)}` } } : undefined),
    }
  },
  judge(operations) {
    const textOf = ({ completion }: HistoryOperation): unknown => completion?.facts?.text
    const effect = ({ pushed, left }: { pushed: unknown[]; left: unknown[] }, operation: HistoryOperation) => {
      const { f, outcome, invoke } = operation
      if (f === 'push') return [{ pushed: [...pushed, invoke.value], left: [...left, invoke.value] }]
      const taken = outcome === 'info' ? left : pushed.filter((text) => text === textOf(operation))
      return taken.map((text) => ({ pushed, left: left.filter((other) => other !== text) }))
    }
    const explains = (some: readonly HistoryOperation[], due: readonly HistoryOperation[]): boolean =>
      possible(some, { pushed: [], left: [] }, effect, ({ left }) => !due.some(({ invoke }) => left.includes(invoke.value)))
    const confirmed = succeeded(operations, 'push')
    const drained = succeeded(operations, 'take').filter((take) => take.invoke.client === 'c90' && textOf(take) === undefined)
    const lookedFor = confirmed.filter(({ end }) => drained.some(({ begin }) => end < begin))
    const certain = [...attempted(operations, 'push'), ...succeeded(operations, 'take').filter((take) => textOf(take) !== undefined)]
    const unsure = attempted(operations, 'take').filter(({ outcome }) => outcome === 'info')
    if (!explains([...certain, ...unsure], lookedFor)) return 'invalid'
    return confirmed.length > 0 && explains(certain, confirmed) ? 'valid' : 'unknown'
  },
}

const receiptOf = (value: unknown): number[] => String(value).split('.').map(Number)

/** At-least-once delivery. The rules are applied to every job and every pair of operations. */
export const jobQueue: Reference = {
  name: 'push take done queue',
  store(random) {
    const jobs: { job: number; text: string; taken: number; untilMs: number; isDone: boolean }[] = []
    const receipts: string[] = []
    const key = 'q'
    let [atMs, serial] = [0, 0]
    return {
      last: random.pick([[{ f: 'take', key }], [{ f: 'queue', key }]]),
      ask() {
        const f = random.pick(['push', 'push', 'take', 'take', 'take', 'queue', ...(receipts.length > 0 ? ['done', 'done'] : [])])
        return { f, key, value: f === 'push' ? `job${++serial}` : f === 'done' ? random.pick(receipts) : null }
      },
      apply({ f, value }) {
        atMs += 1
        const open = jobs.filter(({ isDone }) => !isDone)
        if (f === 'queue') return { facts: { jobs: open.length } }
        if (f === 'push')
          return { facts: { atMs, job: jobs.push({ job: jobs.length + 1, text: String(value), taken: 0, untilMs: 0, isDone: false }) } }
        const found = open.find(({ job, taken, untilMs }) => (f === 'take' ? untilMs <= atMs : value === `${job}.${taken}`))
        if (found === undefined) return f === 'take' ? { facts: { atMs } } : { type: 'fail' }
        found.isDone = f === 'done'
        if (f === 'done') return {}
        found.untilMs = atMs + random.between(1, 3)
        const receipt = `${found.job}.${++found.taken}`
        receipts.push(receipt)
        return { facts: { job: found.job, text: found.text, receipt, atMs, untilMs: found.untilMs } }
      },
      spoil({ f, facts = {} }) {
        if (f === 'done') return { type: 'ok' }
        if (f === 'queue') return { facts: { jobs: Number(facts.jobs) - 1 } }
        if (f === 'push' || jobs.length === 0) return undefined
        const { job, text, taken } = random.pick(jobs)
        const at = Number(facts.atMs)
        const other = { job, text, receipt: `${job}.${Math.max(1, taken + random.between(0, 1))}`, atMs: at, untilMs: at + 1 }
        return {
          facts: facts.job === undefined ? other : random.pick([{ atMs: at }, other, { ...facts, untilMs: Number(facts.untilMs) + 1 }]),
        }
      },
    }
  },
  judge(operations) {
    const takes = succeeded(operations, 'take')
    const deliveries = takes.filter((take) => factOf(take, 'job') > 0)
    const [pushes, dones] = [succeeded(operations, 'push'), attempted(operations, 'done')]
    const turnOf = (take: HistoryOperation): number => receiptOf(take.completion?.facts?.receipt)[1] ?? 0
    const finishes = (done: HistoryOperation, other: HistoryOperation): boolean => receiptOf(done.invoke.value)[0] === factOf(other, 'job')
    const isPhantom = (take: HistoryOperation): boolean =>
      !attempted(operations, 'push').some(({ invoke, begin }) => invoke.value === take.completion?.facts?.text && begin < take.end)
    const overlap = (a: HistoryOperation, b: HistoryOperation): boolean =>
      factOf(a, 'job') === factOf(b, 'job') &&
      (turnOf(a) === turnOf(b) || (turnOf(a) < turnOf(b) && factOf(b, 'atMs') < factOf(a, 'untilMs')))
    const isAfterDone = (take: HistoryOperation): boolean => dones.some((done) => finishes(done, take) && done.end < take.begin)
    const isShort = (look: HistoryOperation): boolean =>
      factOf(look, 'jobs') < pushes.filter(({ end }) => end < look.begin).length - dones.filter(({ begin }) => begin < look.end).length
    const misses = (look: HistoryOperation, push: HistoryOperation): boolean =>
      !deliveries.includes(look) &&
      push.end < look.begin &&
      factOf(push, 'atMs') <= factOf(look, 'atMs') &&
      !dones.some((done) => finishes(done, push) && done.begin < look.end) &&
      deliveries.every(
        (take) => factOf(take, 'job') !== factOf(push, 'job') || (take.end < look.begin && factOf(take, 'untilMs') <= factOf(look, 'atMs')),
      )
    const hasLostJob = pushes.some((push) => takes.some((look) => misses(look, push)))
    // A take without an answer may hold the lease of the missing job.
    if (hasLostJob) return attempted(operations, 'take').length > takes.length ? 'any' : 'invalid'
    if (deliveries.some(isPhantom) || somePair(deliveries, overlap) || deliveries.some(isAfterDone)) return 'invalid'
    return succeeded(operations, 'queue').some(isShort) ? 'invalid' : 'not invalid'
  },
}

/** Tokens grow in real time, none is granted twice, and the next client's lease begins after the previous one's has ended. */
export const fencedLock: Reference = {
  name: 'lock renew unlock holder put',
  store(random) {
    let [atMs, token, untilMs, holder] = [0, 0, 0, '']
    return {
      ask: () => ({ f: random.pick(['lock', 'lock', 'lock', 'renew', 'unlock', 'holder', 'put']), key: 'door' }),
      apply({ f, client = '' }) {
        atMs += 1
        if (f === 'holder') return { facts: { token } }
        if (f === 'put') return client === holder ? { facts: { lock: 'door', token } } : { type: 'fail' }
        const isHeld = atMs < untilMs
        if (f === 'lock' ? isHeld && client !== holder : !isHeld || client !== holder) return { type: 'fail', facts: { token } }
        if (f === 'lock') token += 1
        holder = client
        untilMs = f === 'unlock' ? atMs : atMs + random.between(1, 3)
        return { facts: { token, atMs, untilMs } }
      },
      spoil({ facts }) {
        const name = random.pick(['token', 'untilMs'])
        return facts?.[name] === undefined ? undefined : { facts: { ...facts, [name]: Number(facts[name]) + random.pick([-1, 1, 2]) } }
      },
    }
  },
  judge(operations) {
    const tokenOf = (operation: HistoryOperation): number => factOf(operation, 'token')
    const grants = succeeded(operations, 'lock')
    const isStale = (a: HistoryOperation, b: HistoryOperation): boolean =>
      a.end < b.begin && tokenOf(a) >= 0 && (grants.includes(b) ? tokenOf(b) <= tokenOf(a) : tokenOf(b) < tokenOf(a))
    if (somePair(operations, isStale) || somePair(grants, (a, b) => tokenOf(a) === tokenOf(b))) return 'invalid'
    const leaseOf = (grant: HistoryOperation): HistoryOperation[] =>
      succeeded(operations, 'lock', 'renew', 'unlock')
        .filter((operation) => tokenOf(operation) === tokenOf(grant))
        .sort((a, b) => factOf(a, 'atMs') - factOf(b, 'atMs'))
    const overlap = (a: HistoryOperation, b: HistoryOperation): boolean => {
      const isNext = tokenOf(a) < tokenOf(b) && !grants.some((other) => tokenOf(a) < tokenOf(other) && tokenOf(other) < tokenOf(b))
      const mayHaveEnded = attempted(operations, 'lock', 'renew', 'unlock').some(
        ({ outcome, invoke, begin }) => outcome === 'info' && invoke.client === a.invoke.client && begin > a.begin,
      )
      const [last = a, first = b] = [leaseOf(a).at(-1), leaseOf(b)[0]]
      const endMs = factOf(last, last.f === 'unlock' ? 'atMs' : 'untilMs')
      return isNext && a.invoke.client !== b.invoke.client && !mayHaveEnded && factOf(first, 'atMs') < endMs
    }
    return somePair(grants, overlap) ? 'invalid' : grants.length > 0 ? 'valid' : 'unknown'
  },
}
