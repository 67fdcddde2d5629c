import { expect, it } from 'vitest'
import { benchUdpRelay } from '../../../src/bench/relay/udp-relay-overhead.ts'
import { benchRendering } from '../../../src/bench/terminal/tui-network-delay.ts'

it('the relay benchmark sends traffic over both relays and reports their ratio', async () => {
  const bench = await benchUdpRelay({ rounds: 2, ms: 150 })
  expect(bench.againstBareRounds).toHaveLength(2)
  for (const figure of Object.values(bench).flat()) expect(figure).toBeGreaterThan(0)
})

it('the rendering benchmark compares the relay with and without a screen drawing', async () => {
  const bench = await benchRendering({ rounds: 1, ms: 50 })
  expect(bench.ratios).toHaveLength(1)
  for (const figure of Object.values(bench).flat()) expect(figure).toBeGreaterThan(0)
})
