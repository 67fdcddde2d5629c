import { expect, it } from 'vitest'
import { benchServers } from '../../../src/bench/servers/start-overhead.ts'
import { describeWith } from '../../needs.ts'

describeWith('etcd', 'bench servers', () => {
  it('starts etcd with the lab and without it, and prints the difference', async () => {
    const lines: string[] = []
    await benchServers((line) => lines.push(line), ['etcd'], 1)
    expect(lines[1]).toMatch(/etcd +the lab adds -?\d+ ms: [1-9]\d* ms .* with the lab, [1-9]\d* ms .* without it$/)
  })
})
