/** Sends ctrl-c to the built `sim` in the phases that follow its verdict. Each signal follows the last line before its phase. */
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { start } from '../../start.ts'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'

const SIM = ['sim', '--mode', resolve('test/fixtures/protocols/never-settles.js'), '--seeds', '1', '--jobs', '1']
const EXPLANATION = /^cause /m

async function interruptAfter(line: RegExp, flags: readonly string[]): Promise<{ code: number; out: string; folder: string }> {
  const folder = freshFolder()
  const child = start(process.execPath, [COMMAND, ...SIM, ...flags], { cwd: folder })
  let out = ''
  child.stdout.on('data', (chunk) => {
    const wasSent = line.test(out)
    out += chunk
    if (!wasSent && line.test(out)) child.kill('SIGINT')
  })
  child.stderr.resume()
  const [code] = await once(child, 'close')
  return { code, out, folder }
}

test('ctrl-c ends the explanation of a stuck seed, and nothing is saved after it', async () => {
  const { code, out, folder } = await interruptAfter(/^seed 1 \(/m, ['--out', 'run'])
  expect(code).toBe(130)
  expect(out).not.toMatch(EXPLANATION)
  expect(existsSync(join(folder, 'run'))).toBe(false)
})

test('ctrl-c after the shrinking prints and saves the steps, without a summary or an explanation', { tags: 'deep' }, async () => {
  const { code, out, folder } = await interruptAfter(/not fully shrunk/, ['--minimise', '--minimise-time', '1ms', '--out', 'run'])
  expect(code).toBe(130)
  expect(out).toMatch(/^ *\d+\. all faults end/m)
  expect(out).not.toMatch(EXPLANATION)
  expect(out).not.toMatch(/^Summary/m)
  const saved = JSON.parse(readFileSync(join(folder, 'run/steps.json'), 'utf8'))
  expect(saved.violation.rule).toBe('settles')
  expect(saved.stall).toBeUndefined()
})
