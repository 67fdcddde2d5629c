/** Follows what a pass leaves open through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

/** No read reveals which of the two concurrent writes to `a` came first. */
const LAB = `---
mode: sharded
---
# Blind writes

\`\`\`lab
> put a 1 as=c1 &
> put a 2 as=c2 &
> wait 1s
> put a 3
> begin
> get a
> commit
> check serializable
serializable: valid
\`\`\`
`

test('a strict lab passes, and its caveats are in the terminal, JUnit and the job summary', async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), LAB)
  const env = { ...process.env, GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(dir, 'summary.md') }
  const { code, out } = await runBuilt(
    ['run', 'lab.md', '--simulated', '--strict', '--junit', 'junit.xml', '--json', 'run.json'],
    '',
    dir,
    env,
  )
  expect(code, out).toBe(0)
  const read = (file: string): string => readFileSync(join(dir, file), 'utf8')
  const { notRuledOut } = JSON.parse(read('run.json')).suites[0].verdicts.find(({ name }) => name === 'serializable')
  expect(notRuledOut).toEqual(expect.any(String))
  for (const text of [out, read('junit.xml'), read('summary.md')]) expect(text).toContain(`but ${notRuledOut}`)
})

test('the caveat of a cluster that a reset replaces is listed as not checked', async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'lab.md'), LAB.replace('serializable: valid\n', '$&> reset\n> put a 1\n'))
  const { code, out } = await runBuilt(['run', 'lab.md', '--simulated', '--strict', '--json', '-'], '', dir)
  expect(code, out).toBe(0)
  const [{ verdicts, outOfScope }] = JSON.parse(out).suites
  expect(outOfScope).toEqual([expect.stringContaining(verdicts[0].notRuledOut)])
})

test('check FILE prints the caveat of a key that is not the first', async () => {
  const operations = [
    ['read', 'first', { a: 5, b: 5 }],
    ['read', 'second', { a: 5, b: 5 }],
    ['transfer', 'second', 1],
    ['read', 'second', { a: 4, b: 6 }],
    ['transfer', 'second', 1],
  ]
  const lines = operations.flatMap(([f, key, value]) => [
    JSON.stringify({ process: 0, type: 'invoke', f, key, value: f === 'read' ? null : value }),
    JSON.stringify({ process: 0, type: 'ok', f, key, value }),
  ])
  const { code, out } = await runBuilt(['check', '-', '--model', 'bank'], lines.join('\n'))
  expect(code, out).toBe(0)
  expect(out).toContain('1 transfer (second)')
})
