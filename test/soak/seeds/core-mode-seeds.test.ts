import { expect, test } from 'vitest'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { runBuilt } from '../../e2e/built-cli-runner.ts'

test.each(modeTable.filter(({ kind }) => kind === 'core'))('$name passes 300 seeds, which reach all its situations', async ({ name }) => {
  const { code, out, err } = await runBuilt(['sim', '--mode', name, '--seeds', '1..300', '--coverage'])
  expect(code, out + err).toBe(0)
})
