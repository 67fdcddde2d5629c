import { expect, test } from 'vitest'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { runSimCommand } from '../../../src/sim/cli/sim-command.ts'
import { outputTo } from '../../sim/command-output.ts'

const BUNDLED = modeTable.filter(({ kind }) => kind === 'bundled').map(({ name }) => name)

async function sim(name: string, flags: object): Promise<void> {
  const lines: string[] = []
  const code = await runSimCommand({
    mode: await withSimulation(await loadMode(name)),
    seeds: '1..300',
    jobs: 1,
    ...outputTo(lines),
    ...flags,
  })
  expect(code, lines.join('\n')).toBe(0)
}

test.each(BUNDLED)('%s passes 300 seeds, which reach all its situations', (name) => sim(name, { coverage: true }))

test.each(BUNDLED)('each deliberate bug of %s is caught by its rule', (name) => sim(name, { allBugs: true }))
