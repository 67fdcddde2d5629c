/** Runs labs whose own code is too slow for their claims. Lab time must not wait for it, and no stall may excuse it. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { exit } from '../../../../src/util/exit-code-table.ts'
import { deepOnly } from '../../../depth.ts'
import { skipIfStalled } from '../../../stalls.ts'
import { COMMAND, freshFolder, ROOT } from '../../built-cli-runner.ts'

const CLIENT_BLOCKS = readFileSync(join(ROOT, 'test/fixtures/slow-code/client-computes.js'), 'utf8').replace(
  /pbkdf2Sync\('x'.*\)/,
  'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400)',
)
const ANSWERS_LATE = CLIENT_BLOCKS.replace(/ +if \(op\.f === 'put'\).*\n/, '').replace(
  'if (me.op?.id === id)',
  "if (me.op?.f === 'put') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500)\n$&",
)
const LOAD = '> load start clients=1 mix=put:100 rate=20/s\n> wait 2s\n> load stop\n> expect latency(mean) < 100ms'

async function run(args, env = {}) {
  const cwd = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/slow-code'), cwd, { recursive: true })
  writeFileSync(join(cwd, 'client-blocks.js'), CLIENT_BLOCKS)
  writeFileSync(join(cwd, 'load-client.md'), `---\nmode: ./client-blocks.js\n---\n\`\`\`lab\n${LOAD}\n\`\`\`\n`)
  writeFileSync(join(cwd, 'late.js'), ANSWERS_LATE)
  writeFileSync(join(cwd, 'late.md'), '---\nmode: ./late.js\n---\n```lab\n> get a\n> put a 1 timeout=1s\n```\n')
  writeFileSync(join(cwd, 'patient.md'), '---\nmode: ./waits.js\nstrict: true\n---\n```lab\n> put a 1 timeout=60s\n```\n')
  const { exitCode, stdout } = await execa(process.execPath, [COMMAND, 'run', ...args, '--json', '-'], { cwd, env, reject: false })
  return { exitCode, suite: JSON.parse(stdout).suites[0] }
}

test.for([
  'timeout.md',
  ...deepOnly('latency.md', 'throughput.md', 'row.md'),
  'client.md',
  ...deepOnly('load-client.md', 'late.md', 'latency.md --real-time', 'client.md --real-time'),
])('%s fails', async (args, context) => {
  const { exitCode, suite } = await run(args.split(' '))
  skipIfStalled(suite, context)
  expect(exitCode, JSON.stringify(suite.cases)).toBe(exit.failed)
})

test.for(['row', ...deepOnly('workload', 'describe', 'always')])(
  'a %s function that blocks is timed as a handler',
  { tags: 'deep' },
  async (name) => {
    const cwd = freshFolder()
    const source = readFileSync(join(ROOT, 'test/fixtures/slow-code/callbacks.js'), 'utf8')
    writeFileSync(join(cwd, 'slow.js'), source.replace("SLOW = 'row'", `SLOW = '${name}'`))
    const steps = name === 'always' ? '> wait 2s' : '> load start clients=1 rate=5/s\n> wait 2s\n> load stop'
    writeFileSync(join(cwd, 'a.md'), `---\nmode: ./slow.js\nchecks: none\n---\n\`\`\`lab\n${steps}\n\`\`\`\n`)
    const { stdout } = await execa(process.execPath, [COMMAND, 'run', 'a.md', '--json', '-'], { cwd, reject: false })
    const [suite] = JSON.parse(stdout).suites
    expect(readFileSync(resolve(cwd, suite.folder, 'events.jsonl'), 'utf8')).toContain('"slow-handler"')
  },
)

test('a slow handler gets a note only where the system does not report waits for a processor', { tags: 'deep' }, async () => {
  const { exitCode, suite } = await run(['patient.md'], { SPLITBRAIN_PROC: '/missing' })
  expect([exitCode, suite.notes[0].code]).toEqual([exit.passed, 'unmeasured-wait'])
  if (process.platform === 'linux') expect((await run(['patient.md'])).suite.notes).toBeUndefined()
})
