import { expect, test } from 'vitest'
import { loadMode } from '../../src/modes/load-mode.ts'
import { formatUnknownShare } from '../../src/sim/cli/sim-command.ts'

test.each(['raft', 'chord'])('%s gets no advice on its workload if most operations ended as unknown', async (name) => {
  const [line] = formatUnknownShare(await loadMode(name), { opsOk: 1, opsFail: 0, opsInfo: 9 })
  expect(line).toContain('9 of 10')
  expect(line).not.toContain('workload')
})
