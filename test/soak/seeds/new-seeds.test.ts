/** Runs each simulated mode on seeds that no earlier round has run. Fixed seeds stop finding faults once they pass. */
import { expect, test } from 'vitest'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { runBuilt } from '../../e2e/built-cli-runner.ts'
import { NEW_SEED } from '../new-seed.ts'

const COUNT = 500
const MODES = modeTable.filter(({ kind }) => kind !== 'external').map(({ name }) => name)

test.each(MODES)(`%s passes ${COUNT} new seeds`, async (mode) => {
  const args = ['sim', '--mode', mode, '--seeds', `${NEW_SEED}..${NEW_SEED + COUNT - 1}`]
  const command = `splitbrain ${args.join(' ')}`
  process.stdout.write(`${command}\n`)
  const { code, out, err } = await runBuilt(args)
  expect(code, `${command}\n${out}${err}`).toBe(0)
})
