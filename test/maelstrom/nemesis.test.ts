import { describe, expect, it } from 'vitest'
import { faultSchedule } from '../../src/maelstrom/nemesis/fault-schedule.ts'
import { drawPartition, PARTITION_KINDS, type PartitionKind } from '../../src/maelstrom/nemesis/partition-shapes.ts'
import { nodeIds } from '../../src/protocol/endpoint-ids.ts'
import { seededRandom } from '../../src/protocol/random.ts'

const draw = (kind: PartitionKind, count: number) => drawPartition(kind, nodeIds(count), seededRandom(count))

describe('partition shapes', () => {
  it.each([
    ['one', 5, [1, 4]],
    ['majority', 5, [2, 3]],
    ['minority-third', 7, [2, 5]],
    ['minority-third', 3, undefined],
    ['one', 1, undefined],
  ] as const)('%s splits %i nodes into %j', (kind, count, sizes) => {
    expect(draw(kind, count).sides?.map((side) => side.length)).toEqual(sizes)
  })

  it.each([2, 3, 4, 5, 6, 25])('majorities-ring lets each of %i nodes hear a majority, and is one-way only with three', (count) => {
    const { blocked } = draw('majorities-ring', count)
    const heard = nodeIds(count).map((node) => count - (blocked.get(node)?.length ?? 0))
    expect(Math.min(...heard)).toBe(Math.floor(count / 2) + 1)
    const isOneWay = [...blocked].some(([node, senders]) => senders.some((sender) => blocked.get(sender)?.includes(node) !== true))
    expect(isOneWay).toBe(count === 3)
  })
})

describe('fault schedule', () => {
  const options = { nemesis: ['partition'], nemesisIntervalS: 1, timeLimitS: 400, nodes: nodeIds(5), seed: 7 } as const

  it('cuts at time 0, then heals and cuts in turn at the mean interval, with all four kinds', () => {
    const steps = [...faultSchedule(options)]
    expect(steps[0]?.atMs).toBe(0)
    expect(steps.every(({ action }, at) => action.kind === (at % 2 === 0 ? 'partition' : 'heal'))).toBe(true)
    expect(Math.abs(steps.length - 400)).toBeLessThan(40)
    expect(new Set(steps.flatMap(({ action }) => ('shape' in action ? [action.shape.kind] : [])))).toEqual(new Set(PARTITION_KINDS))
  })

  it.each([2, 3, 5])('begins with a partition that cuts a link of %i nodes for 5 s, on every seed', (count) => {
    for (let seed = 0; seed < 100; seed++) {
      const [first, second] = faultSchedule({ ...options, nodes: nodeIds(count), nemesisIntervalS: 10, timeLimitS: 30, seed })
      expect(first?.action.kind === 'partition' && first.action.shape.blocked.size).toBeGreaterThan(0)
      expect(second?.atMs).toBeGreaterThanOrEqual(5_000)
    }
  })

  it('depends only on the seed', () => {
    expect([...faultSchedule(options)]).toEqual([...faultSchedule(options)])
    expect([...faultSchedule(options)]).not.toEqual([...faultSchedule({ ...options, seed: 8 })])
  })

  it.each([2, 3, 5, 25])("splits %i nodes into halves in a challenge on every seed: beyond a client's timeout, and at the end", (count) => {
    for (let seed = 0; seed < 100; seed++) {
      const steps = [...faultSchedule({ ...options, nodes: nodeIds(count), timeLimitS: 20, seed, challenge: '3c', overridden: [] })]
      const smallerSides = steps.map(({ action }) => ('shape' in action ? action.shape.sides?.[0]?.length : action.kind))
      expect(smallerSides).toEqual([Math.floor(count / 2), 'heal', Math.floor(count / 2)])
      expect(steps[0]?.atMs).toBe(0)
      expect(steps[1]?.atMs).toBeGreaterThanOrEqual(7_000)
      expect(steps[2]?.atMs).toBeLessThanOrEqual(16_000)
    }
  })

  it('merges several faults in time order', () => {
    const steps = [...faultSchedule({ ...options, timeLimitS: 20, nemesis: ['kill', 'pause'] })]
    expect(steps.map(({ atMs }) => atMs)).toEqual(steps.map(({ atMs }) => atMs).sort((a, b) => a - b))
    expect(new Set(steps.map(({ action }) => action.kind))).toEqual(new Set(['kill', 'restart', 'sleep', 'wake']))
  })
})
