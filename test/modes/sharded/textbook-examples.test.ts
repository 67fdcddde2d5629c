/** Tests small examples from lectures on sharding against their expected results. */
import { describe, expect, test } from 'vitest'
import { addDirectoryKeys, MAX_DIRECTORY_KEYS, whyDirectoryFull } from '../../../src/modes/sharded/shard-map/directory-placement.ts'
import { assignShards, findShard, initialShards, keyPosition, type Placement } from '../../../src/modes/sharded/shard-map/placement.ts'
import type { ShardMap } from '../../../src/modes/sharded/shard-map/shard-map.ts'
import { ringPositionOf } from '../../../src/modes/shared/ring-hash.ts'
import { SLOW } from '../../quick-tier.ts'

const PRODUCTS = { WIDGET: 118, GIZMO: 88, TRINKET: 37, THINGAMAJIG: 18, DOODAD: 60, TCHOTCHKE: 999 }
const USERS = ['101', '102', '103', '104']
const KEYS = Array.from({ length: 1_000 }, (_, i) => `k${i}`)
const TWO = ['g1', 'g2']
const THREE = ['g1', 'g2', 'g3']

/** Returns the keys that move to another group when a third group is added, using the placement's initial shards. */
function movers(placement: Placement, keys: readonly string[]): readonly string[] {
  const parts = initialShards(placement).map((part) => ({ ...part, group: null as string | null }))
  const before = assignShards(placement, parts, TWO)
  const given = parts.map((part, i) => ({ ...part, group: before[i] ?? null }))
  const after = assignShards(placement, given, THREE)
  const at = (key: string): number => parts.findIndex(({ id }) => id === findShard(parts, keyPosition(key, placement))?.id)
  return keys.filter((key) => before[at(key)] !== after[at(key)])
}

function directoryOf(keys: readonly string[], placement: Placement = 'directory', groups = TWO): ShardMap {
  return addDirectoryKeys({ version: 1, groups, parts: [] }, keys, placement)
}

describe('ranges', () => {
  const ranges = [
    { from: '000', to: '050', name: 'cheap' },
    { from: '050', to: '100', name: 'middle' },
    { from: '100', to: null, name: 'dear' },
  ]
  const rangeOf = (price: number): string | undefined => findShard(ranges, price.toFixed(3).padStart(7, '0'))?.name

  test('each price is in its range', () => {
    const found = Object.entries(PRODUCTS).map(([product, price]) => `${product} ${rangeOf(price)}`)
    expect(found).toEqual(['WIDGET dear', 'GIZMO middle', 'TRINKET cheap', 'THINGAMAJIG cheap', 'DOODAD middle', 'TCHOTCHKE dear'])
  })

  test('no price falls between two ranges', () => {
    expect([49.99, 49.995, 50, 99.999, 100].map(rangeOf)).toEqual(['cheap', 'cheap', 'middle', 'middle', 'dear'])
  })

  test('hash ranges can be uneven: four of six products hash into the first third', () => {
    const places = Object.keys(PRODUCTS).map((product) => keyPosition(product, 'hash-range'))
    const rows = places.map((from) => ({ from, group: null }))
    expect([...assignShards('hash-range', rows, THREE)].sort()).toEqual(['g1', 'g1', 'g1', 'g1', 'g2', 'g3'])
  })
})

describe('keys that move when a third group is added', () => {
  test('mod uses numeric keys unhashed: 101 and 104 move, as do 2, 3 and 4', () => {
    expect(movers('mod', USERS)).toEqual(['101', '104'])
    expect(movers('mod', ['1', '2', '3', '4'])).toEqual(['2', '3', '4'])
  })

  test("mod hashes non-numeric keys with the ring's hash", () => {
    expect(movers('mod', Object.keys(PRODUCTS))).toEqual(['GIZMO', 'TRINKET', 'THINGAMAJIG', 'DOODAD', 'TCHOTCHKE'])
    expect(movers('mod', ['A', 'B', 'C', 'D'])).toEqual(['A', 'B', 'D'])
    expect(USERS.filter((user) => ringPositionOf(user) % 2 !== ringPositionOf(user) % 3)).toEqual(['102', '103', '104'])
  })

  test('modulo moves 675 of k0 to k999', () => expect(movers('mod', KEYS)).toHaveLength(675))

  test('a directory of 1,000 keys moves the 333 that the new group needs', () => {
    const { parts } = directoryOf(KEYS)
    const owners = assignShards('directory', parts, THREE)
    expect(parts.filter(({ group }, i) => group !== owners[i])).toHaveLength(333)
    expect(THREE.map((group) => owners.filter((one) => one === group).length)).toEqual([334, 333, 333])
  })
})

describe('directory placement', () => {
  const groupsOf = ({ parts }: ShardMap): Readonly<Record<string, string>> =>
    Object.fromEntries(parts.map(({ from, group }) => [from, group]))

  test('round-robin puts A and C in the first group, B and D in the second', () => {
    expect(groupsOf(directoryOf(['A', 'B', 'C', 'D'], 'round-robin'))).toEqual({ A: 'g1', B: 'g2', C: 'g1', D: 'g2' })
  })

  test('a new key goes to the group with the fewest keys; with round-robin, to the next group regardless of size', () => {
    const map = directoryOf(['A', 'B', 'C'])
    const uneven = { ...map, parts: map.parts.map((part) => ({ ...part, group: 'g2' })) }
    expect(groupsOf(addDirectoryKeys(uneven, ['D', 'E'], 'directory'))).toMatchObject({ D: 'g1', E: 'g1' })
    expect(groupsOf(addDirectoryKeys(uneven, ['D', 'E'], 'round-robin'))).toMatchObject({ D: 'g2', E: 'g1' })
  })

  test('refuses keys beyond its limits, and names the limit', SLOW, () => {
    const full = directoryOf([...KEYS, 'one', 'more'])
    expect(full.parts).toHaveLength(MAX_DIRECTORY_KEYS)
    expect(whyDirectoryFull(full, 'more')).toBe('the directory is full: it has 1000 keys')
    const long = directoryOf(KEYS.map((key) => key.padEnd(200, 'x')))
    expect(long.parts.length).toBeLessThan(MAX_DIRECTORY_KEYS)
    expect(whyDirectoryFull(long, 'y'.repeat(250))).toMatch(/^the directory is full: the names of its \d+ keys take 45 kB$/)
  })
})
