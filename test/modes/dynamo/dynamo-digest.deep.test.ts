/**
 * Tests the digest of a key's stored versions. Replicas compare digests instead of data, so different data must not share a digest.
 */

import { expect, test } from 'vitest'
import { digestCopy } from '../../../src/modes/dynamo/versions/version-helpers.ts'
import type { KeyCopy, ValueVersion } from '../../../src/modes/dynamo/versions/version-types.ts'

const version = (more: Partial<ValueVersion> = {}): ValueVersion => ({
  dot: { actor: 'n1', n: 1 },
  clock: {},
  value: 'eggs',
  op: 'c1.1',
  wallMs: 1_700_000_000_000,
  ...more,
})
const copy = (versions: readonly ValueVersion[], seen: Partial<KeyCopy['seen']> = {}): KeyCopy => ({
  seen: { clock: {}, dots: [], ...seen },
  versions,
})

test('any difference between replicas changes the digest', () => {
  const copies = [
    copy([]),
    copy([], { clock: { n1: 1 } }),
    copy([], { clock: { n2: 1 } }),
    copy([], { clock: { n1: 1, n2: 1 } }),
    copy([], { dots: [{ actor: 'n1', n: 1 }] }),
    copy([version()]),
    copy([version({ value: null })]),
    copy([version({ value: '' })]),
    copy([version({ value: 'tombstone' })]),
    copy([version({ value: 'eggsc', op: '1.1' })]),
    copy([version({ op: 'c1.2' })]),
    copy([version({ dot: { actor: 'n1.2', n: 1 } })]),
    copy([version({ dot: { actor: 'n1', n: 2 } })]),
    copy([version({ wallMs: 1_700_000_000_000.5 })]),
    copy([version({ clock: { n1: 1 } })]),
    copy([version({ clock: { n1: 2 } })]),
    copy([version(), version()]),
    copy([version(), version({ op: 'c1.2' })]),
  ]
  expect(new Set(copies.map(digestCopy)).size).toBe(copies.length)
})

test('the digest is independent of the order of versions, dots and actors', () => {
  const [one, two] = [version(), version({ op: 'c2.1', dot: { actor: 'n2', n: 4 } })]
  const dots = [
    { actor: 'n1', n: 5 },
    { actor: 'n3', n: 9 },
  ]
  const a = copy([one, two], { clock: { n1: 3, n2: 4 }, dots })
  const b = copy([two, one], { clock: { n2: 4, n1: 3 }, dots: [...dots].reverse() })
  expect(digestCopy(a)).toBe(digestCopy(b))
})

test('200,000 similar replicas have no digest collision, and each half collides at about the chance rate', () => {
  const digests = Array.from({ length: 200_000 }, (_, i) =>
    digestCopy(copy([version({ op: `c${i % 64}.${i}`, value: `v${i}`, dot: { actor: `n${i % 5}`, n: 1 + (i % 7) } })])),
  )
  expect(new Set(digests).size).toBe(digests.length)
  // Among 200,000 random 32-bit values, about five pairs collide by chance.
  for (const half of [digests.map((d) => d.slice(0, 8)), digests.map((d) => d.slice(8))])
    expect(digests.length - new Set(half).size).toBeLessThan(30)
})
