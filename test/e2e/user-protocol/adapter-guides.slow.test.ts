/** Runs every adapter of docs/guides/libraries.md as it is printed, and once with a change that must break it. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const PAGE = readFileSync(join(ROOT, 'docs/guides/libraries.md'), 'utf8')
const ADAPTERS = [...PAGE.matchAll(/```[jt]s\n([\s\S]*?)```/g)].map(([, source]) => source)

/** For each adapter in turn: its subject, the text to replace, its replacement, and the rule that then fails. */
const CASES = [
  ['messages', ', loss: false', '', 'converged'],
  ['calls', 'me.unknown(op, error.message)', "me.fail(op, 'lost')", 'linearizable'],
  ['fetch', 'me.unknown(op, error.message)', "me.fail(op, 'lost')", 'linearizable'],
  [
    'WebSocket',
    'list.handleConnection(socket)',
    "socket.url.endsWith('list') && socket.peer === 'n2' && list.handleConnection(socket)",
    'converged',
  ],
  ['a stream', 'crash: false', '', 'linearizable'],
  ['dgram', 'me.send(host,', "if (host !== 'n3') me.send(host,", 'converged'],
] as const

async function simulate(source: string) {
  const dir = freshFolder()
  cpSync(join(import.meta.dirname, 'guide-libraries'), dir, { recursive: true })
  writeFileSync(join(dir, 'adapter.ts'), source)
  const { code, out, err } = await runBuilt(['sim', '--mode', './adapter.ts', '--seeds', '1..10', '--jobs', '1'], '', dir)
  return { code, text: out + err }
}

test('each adapter has a case', () => {
  expect(ADAPTERS).toHaveLength(CASES.length)
})

for (const [at, [subject, text, replacement, rule]] of CASES.entries())
  test(`the adapter for ${subject} passes, and can fail`, { tags: subject === 'calls' ? [] : ['deep'] }, async () => {
    const source = ADAPTERS[at] ?? ''
    expect(await simulate(source)).toEqual({ code: 0, text: expect.stringContaining('10 valid') })
    expect(await simulate(source.replace(text, replacement))).toEqual({ code: 1, text: expect.stringContaining(`"${rule}"`) })
  })
