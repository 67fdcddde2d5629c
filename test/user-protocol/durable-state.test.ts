import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { emptyOutput } from '../../src/protocol/machine.ts'
import { type Random, seededRandom } from '../../src/protocol/random.ts'
import { ChangeTracker } from '../../src/user-protocol/change-tracker.ts'
import { DurableState } from '../../src/user-protocol/durable-state.ts'
import { setOwn } from '../../src/user-protocol/plain-data.ts'
import { quickOr } from '../quick-tier.ts'

// biome-ignore lint/suspicious/noExplicitAny: the mutations walk arbitrary data
type Tree = any

const initial = (): Tree => ({ disk: { list: [{ a: 1 }, [2], 3], table: { a: { b: [] } } } })
const KEYS = ['a', 'b', 'constructor', '__proto__', '7']
const isContainer = (value: unknown): boolean => typeof value === 'object' && value !== null
const contains = (outer: Tree, inner: Tree): boolean =>
  outer === inner || (isContainer(outer) && Object.values(outer).some((item) => contains(item, inner)))

/**
 * Mutates `disk` at random, as one handler might. It keeps references, so it also changes objects it has moved, removed or just assigned.
 */
function mutate(disk: Tree, random: Random): void {
  const held = [disk]
  for (let i = random.between(1, 12); i > 0; i--) {
    let target = random.pick(held)
    for (let depth = random.between(0, 2); depth > 0; depth--) {
      const children = Object.values(target).filter(isContainer)
      if (children.length > 0) target = random.pick(children)
      held.push(target)
    }
    const old = random.pick(held)
    const isReusable = !contains(old, target) && JSON.stringify(old).length < 100
    const value = random.pick([random.between(0, 9), {}, [{ a: 1 }, 2], isReusable ? old : 'x', isReusable ? { old } : 'y'])
    if (isContainer(value)) held.push(value)
    const [key, at, count] = [random.pick(KEYS), random.between(-2, 3), random.between(0, 2)]
    const actions = Array.isArray(target)
      ? [
          () => target.push(value),
          () => target.unshift(value, 0),
          () => held.push(...[target.shift()].filter(isContainer)),
          () => held.push(...[target.pop()].filter(isContainer)),
          () => held.push(...target.splice(at, count, value).filter(isContainer)),
          () => target.splice(at),
          () => target.reverse(),
          () => target.sort((a: Tree, b: Tree) => JSON.stringify(a).length - JSON.stringify(b).length),
          () => setOwn(target, Math.min(count, target.length), value),
          () => Reflect.set(target, 'length', Math.min(count, target.length)),
        ]
      : [() => setOwn(target, key, value), () => setOwn(target, key, value), () => delete target[key]]
    random.pick(actions)()
  }
}

function openStore(log: Uint8Array[] = []) {
  const root = initial()
  const tracker = new ChangeTracker<Tree>(root)
  const durable = new DurableState(root)
  durable.recover(log)
  const run = (handler: (disk: Tree) => unknown): void => {
    const output = emptyOutput()
    tracker.open()
    handler(tracker.view.disk)
    durable.store(tracker.settle(), output)
    log.push(...output.store.map(({ bytes }) => bytes))
  }
  return { root, durable, log, run }
}

describe('durable state', () => {
  it('matches a plain-data model after any handlers, and after recovery from any durable prefix', async () => {
    const property = fc.property(fc.integer(), (seed) => {
      let model = initial()
      let store = openStore()
      let compacted = 0
      const states = [JSON.stringify(model)]
      const faults = seededRandom(seed)
      for (let i = 0; i < 12; i++) {
        const padding = faults.chance(0.03) ? String(i).repeat(70_000) : undefined
        const handler = (disk: Tree): void => {
          mutate(disk, seededRandom(`${seed}/${i}`))
          disk.padding = padding
        }
        handler(model.disk)
        model = JSON.parse(JSON.stringify(model))
        store.run(handler)
        states[store.log.length] = JSON.stringify(model)
        expect(JSON.stringify(store.root)).toBe(states[store.log.length])
        if (!faults.chance(0.4)) continue
        const upTo = faults.between(compacted, store.log.length)
        const output = emptyOutput()
        store.durable.synced(upTo, output)
        expect(JSON.stringify(store.durable.recoverable())).toBe(states[upTo])
        const dropped = faults.between(0, output.compact[0]?.upTo ?? 0)
        store = openStore(store.log.slice(dropped, upTo))
        expect(JSON.stringify(store.root)).toBe(states[upTo])
        model = JSON.parse(states[upTo] ?? '')
        states.splice(0, dropped)
        compacted = store.log.length
      }
    })
    await fc.assert(property, { numRuns: quickOr(15, 80) })
  })

  it('stores a small record for a small change of a large state', () => {
    const { run, log } = openStore()
    run((disk) => Object.assign(disk, { list: Array.from({ length: 5000 }, (_, i) => ({ i })) }))
    run((disk) => disk.list.push(disk.list.shift()))
    run((disk) => disk.list.splice(100, 2, { i: -1 }))
    run((disk) => disk.list[2500].i++)
    run((disk) => Object.assign(disk, { list: disk.list }))
    expect(log.slice(1).map(({ length }) => length < 200)).toEqual([true, true, true])
  })

  it('compacts only once the snapshot is durable, and keeps the log in proportion to the state', () => {
    const { run, durable, log } = openStore()
    for (let i = 0; i < 100; i++) run((disk) => Object.assign(disk, { text: `${i}`.padEnd(1000) }))
    const snapshot = log.findLastIndex((bytes) => Buffer.from(bytes).includes('{"disk"')) + 1
    const output = emptyOutput()
    durable.synced(snapshot - 1, output)
    expect(output.compact).toEqual([])
    durable.synced(snapshot, output)
    expect(output.compact).toEqual([{ stream: 'log', upTo: snapshot - 1 }])
    expect(snapshot).toBeGreaterThan(50)
  })

  it.each(['constructor', '__proto__', 'toString'])('treats %s as an ordinary key', (key) => {
    const { run, log } = openStore()
    for (const item of [1, 2])
      run((disk) => {
        disk.table[key] ??= []
        disk.table[key].push(item)
      })
    expect(Object.entries(openStore(log).root.disk.table).at(-1)).toEqual([key, [1, 2]])
  })
})

describe('stored bytes', () => {
  it.each<[string, (list: Tree) => unknown]>([
    ['an index', (list) => list[1][0]++],
    ['a view', (list) => new DataView(list[1].buffer).setUint8(0, 3)],
    ['an array that then moves', (list) => [list[1].fill(3), list.shift()]],
    ['an array that was just moved', (list) => list.reverse()[0].fill(3)],
  ])('recovers a write through %s', (_, write) => {
    const store = openStore()
    store.run((disk) => Object.assign(disk, { list: [Uint8Array.of(1), Buffer.of(2)] }))
    store.run((disk) => disk.list[1][0])
    expect(store.log).toHaveLength(1)
    store.run((disk) => write(disk.list))
    expect(store.root.disk.list).toContainEqual(Buffer.of(3))
    expect(openStore(store.log).root).toStrictEqual(store.root)
  })

  it('records a write through a reference from an earlier step', () => {
    const tracker = new ChangeTracker({ page: Uint8Array.of(1) }, { keepsReferences: true })
    tracker.open()
    const { page } = tracker.view
    expect(tracker.settle()).toEqual([])
    tracker.open()
    page[0] = 2
    expect(tracker.settle()).toEqual([['set', [], 'page', Uint8Array.of(2)]])
  })
})
