import { expect, test } from 'vitest'
import { loadMode } from '../../src/modes/load-mode.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { modeTable } from '../../src/modes/mode-table.ts'
import { runSimCommand } from '../../src/sim/cli/sim-command.ts'
import { repetitions } from '../depth.ts'
import { outputTo } from '../sim/command-output.ts'

test.each(modeTable.filter(({ kind }) => kind === 'core'))('$name passes its first seeds', async ({ name }) => {
  const lines = []
  const mode = await withSimulation(await loadMode(name))
  const code = await runSimCommand({ mode, seeds: `1..${repetitions(2, 4)}`, jobs: 1, ...outputTo(lines) })
  expect(code, lines.join('\n')).toBe(0)
})
