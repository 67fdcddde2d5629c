import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  addDot,
  advanceTo,
  byActor,
  counterOf,
  coversContext,
  hasDot,
  NO_EVENTS,
  normalizeContext,
  unionContexts,
} from '../../../../src/modes/dynamo/versions/causal-context.ts'
import type { CausalContext, KeyCopy, Versioning } from '../../../../src/modes/dynamo/versions/version-types.ts'
import { seededRandom } from '../../../../src/protocol/random.ts'
import { KINDS, make, Replicas } from '../support/version-replicas.ts'

const actors = ['n1', 'n2', 'n10', '__proto__'] as const
const dot = fc.record({ actor: fc.constantFrom(...actors), n: fc.integer({ min: 1, max: 6 }) })
const events = fc.array(dot, { maxLength: 14 })
const setOf = (dots: readonly { actor: string; n: number }[]): CausalContext => dots.reduce(addDot, NO_EVENTS)

describe('causal contexts as sets of dots', () => {
  test('have a canonical form: any order and grouping of unions gives equal data', async () => {
    await fc.assert(
      fc.property(events, events, (a, b) => {
        const together = setOf([...a, ...b])
        expect(unionContexts(setOf(a), setOf(b))).toEqual(together)
        expect(unionContexts(setOf(b), setOf(a))).toEqual(together)
        expect(normalizeContext(new Map(), [...b, ...a])).toEqual(together)
        expect(unionContexts(together, together)).toEqual(together)
      }),
    )
  })

  test('contain exactly the dots that were added, whatever the actor names', async () => {
    await fc.assert(
      fc.property(events, dot, (put, asked) => {
        const inside = put.some(({ actor, n }) => actor === asked.actor && n === asked.n)
        expect(hasDot(setOf(put), asked)).toBe(inside)
      }),
    )
  })

  test("one covers another exactly when it contains all of the other's dots", async () => {
    await fc.assert(
      fc.property(events, events, (a, b) => {
        const [left, right] = [setOf(a), setOf(b)]
        expect(coversContext(left, right)).toBe(b.every((event) => hasDot(left, event)))
      }),
    )
  })

  test('dots are folded into the clock once the gap before them closes', () => {
    const gap = setOf([
      { actor: 'n1', n: 3 },
      { actor: 'n1', n: 1 },
    ])
    expect(gap).toEqual({ clock: { n1: 1 }, dots: [{ actor: 'n1', n: 3 }] })
    expect(addDot(gap, { actor: 'n1', n: 2 })).toEqual({ clock: { n1: 3 }, dots: [] })
    expect(advanceTo(gap, { actor: 'n1', n: 2 })).toEqual({ clock: { n1: 3 }, dots: [] })
  })

  test('Object.prototype property names are ordinary actor names', () => {
    expect(counterOf({}, 'constructor')).toBe(0)
    expect(counterOf(setOf([{ actor: '__proto__', n: 1 }]).clock, '__proto__')).toBe(1)
    expect(['n10', 'n2', 'n1'].sort(byActor)).toEqual(['n1', 'n2', 'n10'])
  })
})

/** Generates steps that yield only reachable states: writes with previously read contexts, and copies sent between replicas. */
const steps = fc.array(
  fc.record({
    kind: fc.constantFrom('put', 'put', 'send'),
    from: fc.integer({ min: 1, max: 4 }),
    to: fc.integer({ min: 1, max: 4 }),
    client: fc.integer({ min: 0, max: 2 }),
    context: fc.constantFrom('read', 'own', 'none'),
  }),
  { maxLength: 24 },
)
type Step = typeof steps extends fc.Arbitrary<(infer S)[]> ? S : never

interface Run {
  readonly replicas: Replicas
  /** Maps each write to the writes in its context, in the order they were made. */
  readonly writes: ReadonlyMap<string, ReadonlySet<string>>
}

function run(versioning: Versioning, list: readonly Step[]): Run {
  const replicas = new Replicas(versioning)
  const writes = new Map<string, Set<string>>()
  const clients = [0, 1, 2].map(() => ({ context: null as CausalContext | null, knows: new Set<string>() }))
  for (const step of list) {
    const node = `n${step.from}`
    if (step.kind === 'send') {
      replicas.send(node, `n${step.to}`)
      continue
    }
    const client = clients[step.client] as (typeof clients)[number]
    if (step.context === 'none') {
      client.context = null
      client.knows = new Set()
    } else if (step.context === 'read') {
      const read = replicas.read(node)
      client.context = read.context
      client.knows = pasts(writes, read.ops)
    }
    const { context, op } = replicas.put(node, `v${writes.size}`, client.context)
    writes.set(op, client.knows)
    client.context = context
    client.knows = new Set([...client.knows, op])
  }
  return { replicas, writes }
}

/** Returns `ops` and every write that they supersede, directly or transitively. */
function pasts(writes: Run['writes'], ops: readonly string[]): Set<string> {
  return new Set(ops.flatMap((op) => [op, ...(writes.get(op) ?? [])]))
}

describe.each(KINDS)('%s: replicas', (kind) => {
  const versioning = make(kind)

  test('merge is associative, commutative and idempotent, and the digest is order-independent', async () => {
    await fc.assert(
      fc.property(steps, (list) => {
        const { replicas } = run(versioning, list)
        const [a, b, c] = ['n1', 'n2', 'n3'].map((node) => replicas.at(node)) as [KeyCopy, KeyCopy, KeyCopy]
        const { merge, digest } = versioning
        expect(merge(a, b)).toEqual(merge(b, a))
        expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)))
        expect(merge(a, a)).toEqual(a)
        expect(digest(merge(a, merge(b, c)))).toBe(digest(merge(merge(c, a), b)))
        if (digest(a) === digest(b)) expect(a).toEqual(b)
      }),
    )
  })

  test('replicas that all exchange their copies end with equal digests', async () => {
    await fc.assert(
      fc.property(steps, fc.integer(), (list, seed) => {
        const { replicas } = run(versioning, list)
        const nodes = ['n1', 'n2', 'n3', 'n4']
        const pairs = nodes.flatMap((a) => nodes.map((b) => [a, b] as const))
        for (let round = 0; round < 2; round++) for (const [a, b] of seededRandom(seed).shuffle(pairs)) replicas.send(a, b)
        expect(new Set(nodes.map((node) => versioning.digest(replicas.at(node)))).size).toBe(1)
      }),
      { numRuns: 60 },
    )
  })

  test('applying the same write twice changes nothing', () => {
    const write = { context: null, value: 'a', op: 'c1.1', actor: 'n1', wallMs: 1 }
    const once = versioning.write(versioning.empty, write)
    expect(versioning.write(once.copy, write)).toEqual(once)
  })
})

describe.each(['dotted', 'merged'] as const)('%s: a write supersedes only what its context contains', (kind) => {
  test('in any run, every write is present or was superseded by one whose context contained it', async () => {
    await fc.assert(
      fc.property(steps, (list) => {
        const { replicas, writes } = run(make(kind), list)
        const { ops } = replicas.read('n1', 'n2', 'n3', 'n4')
        const replaced = new Set([...writes.values()].flatMap((knew) => [...knew]))
        for (const op of writes.keys()) if (!replaced.has(op)) expect(ops).toContain(op)
      }),
      { numRuns: 300 },
    )
  })
})

test('dotted: no superseded write remains as a sibling', async () => {
  await fc.assert(
    fc.property(steps, (list) => {
      const { replicas, writes } = run(make('dotted'), list)
      const replaced = new Set([...writes.values()].flatMap((knew) => [...knew]))
      const { ops } = replicas.read('n1', 'n2', 'n3', 'n4')
      expect(ops.filter((op) => replaced.has(op))).toEqual([])
    }),
    { numRuns: 300 },
  )
})

test('dotted: the context returned by a put covers no sibling that the client has not seen', () => {
  const replicas = new Replicas(make('dotted'))
  const first = replicas.put('n1', 'a', null)
  replicas.put('n1', 'b', null)
  const third = replicas.put('n1', 'c', first.context)
  expect(replicas.read('n1').values).toEqual(['b', 'c'])
  replicas.put('n1', 'd', third.context)
  expect(replicas.read('n1').values).toEqual(['b', 'd'])
})

test("a put's context carries at most eight dots beyond its clock, and a read's context covers all that was read", () => {
  const versioning = make('dotted')
  const replicas = new Replicas(versioning)
  let own: CausalContext | null = null
  for (let i = 0; i < 40; i++) {
    replicas.put('n1', `other ${i}`, null)
    own = replicas.put('n1', `own ${i}`, own).context
    expect(own.dots.length).toBeLessThanOrEqual(8)
  }
  expect(own?.dots.at(-1)).toEqual({ actor: 'n1', n: 80 })
  const scattered: CausalContext = { clock: {}, dots: Array.from({ length: 30 }, (_, i) => ({ actor: 'n2', n: 2 * (i + 1) })) }
  const versions = scattered.dots.slice(0, 12).map((one, i) => ({ dot: one, clock: {}, value: `${i}`, op: `c1.${i}`, wallMs: i }))
  const context = versioning.contextOf({ seen: scattered, versions })
  expect(context.dots).toEqual(scattered.dots.slice(0, 12))
})

test('a truncated context keeps the newest dot of each coordinator, however low its counter', () => {
  const ofN2 = [7, 9, 11, 13, 15, 20, 25].map((n) => ({ actor: 'n2', n }))
  const held: CausalContext = { clock: {}, dots: [{ actor: 'n1', n: 2 }, ...ofN2] }
  const copy: KeyCopy = { seen: { clock: { n1: 2, n2: 28 }, dots: [] }, versions: [] }
  const { context } = make('dotted').write(copy, { context: held, value: 'v', op: 'c1.9', actor: 'n2', wallMs: 0 })
  expect(context.dots).toEqual([{ actor: 'n1', n: 2 }, ...ofN2.slice(1), { actor: 'n2', n: 29 }])
})
