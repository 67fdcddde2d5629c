import { expect, test } from 'vitest'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { runFinalChecks } from '../../../src/runner/final-checks.ts'
import { openSmall } from '../../lab/real-lab.ts'
import { block, labText } from '../../runner/run-labs-fixture.ts'

test('a check that times out is unknown, and the next check gets its own time limit', async () => {
  const parsed = parseLab(labText(block('One', ['> put x 1'])), 'a.md', labContext)
  const labRun = parsed.ok ? parsed.lab.runs[0] : undefined
  if (labRun === undefined) throw new Error('the lab did not parse')
  // The timeout factor (`patience`) is so small that no checker thread can answer in time.
  const lab = await openSmall({ nodes: 1, patience: 1e-8 })
  await lab.run.operate('c0', { f: 'put', key: 'x', value: '1', timeoutMs: 20_000 })
  const checks = await runFinalChecks(lab, true, labRun, new AbortController().signal)
  await lab.close()
  const late = { verdict: 'unknown', why: expect.stringMatching(/^no verdict within /), passed: false }
  expect(checks.slice(-2)).toMatchObject([
    { name: 'nothing-lost', ...late },
    { name: 'linearizable', ...late },
  ])
})
