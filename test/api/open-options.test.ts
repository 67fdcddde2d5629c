import { expect, test } from 'vitest'
import { checkedOpenOptions } from '../../src/api/open-options.ts'
import { openLab } from '../../src/api.ts'

test.each<object>([
  ...['long', '', 0, -1, Number.NaN, Number.POSITIVE_INFINITY, {}].map((patience) => ({ patience })),
  { mode: 3 },
  { resume: true },
  { baseDir: new URL('file:///tmp') },
  { nodes: () => 3 },
  { seed: {} },
  { app: () => {} },
  { signal: new AbortController() },
  { settings: 'r=1' },
  { settings: { strategy: null } },
])('openLab rejects %o', async (options) => {
  await expect(openLab(options)).rejects.toMatchObject({ code: 'usage' })
})

test('numbers and their texts stand for each other, and an undefined setting is left out', () => {
  const options: object = { patience: '0.5', settings: { strategy: 1, r: undefined } }
  const { patience, settings } = checkedOpenOptions(options)
  expect({ patience, settings }).toStrictEqual({ patience: 0.5, settings: { strategy: '1' } })
})
