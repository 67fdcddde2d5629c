/** Tests the sampler that reports each node's copy of the most recently used key whenever it changes. */
import { expect, test } from 'vitest'
import { KeyCopySampler, type KeyCopySource } from '../../../../src/lab/run/sampling/key-copy-sampler.ts'
import type { NodeView } from '../../../../src/protocol/mode.ts'
import type { WatchedKey } from '../../../../src/runtime/process/ipc-messages.ts'
import { toWatchedKey } from '../../../../src/runtime/process/key-value-preview.ts'

const copy = (key: string, value: string | null, more: Partial<WatchedKey> = {}): WatchedKey => ({
  key,
  value,
  hinted: null,
  elsewhere: false,
  ...more,
})

function cluster(copies: Readonly<Record<string, WatchedKey | null>>, dead: readonly string[] = []) {
  const watched: string[] = []
  const run: KeyCopySource = {
    mode: { data: { readSource: () => 'lead' } },
    settings: {},
    cluster: { watchKey: (key) => void watched.push(key), copyOf: (id) => copies[id] ?? null },
    views: () =>
      Object.keys(copies).map((id): NodeView => ({ id, state: dead.includes(id) ? 'dead' : 'live', status: null, statusAgeMs: 0 })),
  }
  return { run, watched }
}

test('no key is watched before one is used, and each key is requested only once', () => {
  const { run, watched } = cluster({ n1: copy('city', 'Oslo') })
  const copies = new KeyCopySampler()
  expect(copies.sample(run)).toBeNull()
  copies.watchKey(run, 'city')
  copies.watchKey(run, 'city')
  expect(watched).toEqual(['city'])
  expect(copies.sample(run)?.copies).toEqual({ key: 'city', readsFrom: 'lead', held: [['n1', 'Oslo']] })
  expect(copies.sample(run)).toBeNull()
})

test('dead nodes and nodes that do not watch the key yet are omitted; a hinted copy is included', () => {
  const held = {
    n1: copy('cart', null, { hinted: 'eggs' }),
    n2: copy('old', 'x'),
    n3: copy('cart', 'milk'),
    n4: copy('cart', null, { elsewhere: true }),
  }
  const { run } = cluster(held, ['n3'])
  const copies = new KeyCopySampler()
  copies.watchKey(run, 'cart')
  expect(copies.sample(run)?.copies.held).toEqual([['n1', 'eggs']])
})

test('a mode without keys watches none', () => {
  const { run, watched } = cluster({ n1: null })
  const jobs = { ...run, mode: {} }
  const copies = new KeyCopySampler()
  copies.watchKey(jobs, 'photo')
  expect(copies.sample(jobs)).toBeNull()
  expect(watched).toEqual([])
})

test('a long value is truncated in the status', () => {
  expect(toWatchedKey('k', { key: 'k', value: 'x'.repeat(60_000), applied: 3 })?.value).toHaveLength(80)
  expect(toWatchedKey('k', { value: null, elsewhere: true })).toEqual({ key: 'k', value: null, hinted: null, elsewhere: true })
  expect(toWatchedKey('k', null)).toBeNull()
})
