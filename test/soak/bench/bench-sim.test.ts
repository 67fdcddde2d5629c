import { expect, it } from 'vitest'
import { benchSimulator } from '../../../src/bench/simulator-speed.ts'

it('the simulator benchmark reports each mode, and the simulator costs more than the bare event loop', async () => {
  const lines: string[] = []
  await benchSimulator((line) => lines.push(line), { warmUpSeeds: 1, seeds: 1 })
  expect(lines.pop()).toMatch(/^ +object role [\d.]+ µs per step, plain handlers [\d.]+ µs, [\d.]+ times as much$/)
  const rows = lines.slice(1).map((line) => /^ +(\w+) +([\d.]+) µs, bare event loop ([\d.]+) µs, .* \([1-9][\d,]* datagrams\)$/.exec(line))
  expect(rows.map((row) => row?.[1])).toEqual(['raft', 'dynamo', 'primary', 'sharded'])
  for (const row of rows) expect(Number(row?.[2])).toBeGreaterThan(Number(row?.[3]))
})
