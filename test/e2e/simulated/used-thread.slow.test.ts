/** A thread keeps its loaded code for the next simulated lab. The part `threads` of the deep round compares all bundled labs. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deepOnly, repetitions } from '../../depth.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { compareWithFreshThreads, SIMULATED_MODES } from './used-thread.ts'

const labText = (mode, commands) =>
  `---\nmode: ${mode}\nseed: 3\n---\n# A lab\n\`\`\`lab\n${commands.map((one) => `> ${one}\n`).join('')}\`\`\`\n`
const COMMANDS = ['load start rate=20/s', 'wait 300ms', 'kill n1', 'restart n1', 'load stop']

function written(folder, name, text) {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

test('a mode runs in a used thread as in a fresh one', { timeout: 300_000 }, async () => {
  const folder = freshFolder()
  const modes = SIMULATED_MODES.slice(0, repetitions(1, SIMULATED_MODES.length))
  const files = modes.map((mode) => written(folder, `${mode}.md`, labText(mode, COMMANDS)))
  expect(await compareWithFreshThreads([files[0], ...files.toReversed()])).toEqual(modes.toReversed())
})

/** A protocol that answers each request with the value of `answer`. */
const protocolText = (answer) => `import { protocol } from 'splitbrain/protocol'
const p = protocol()
export default p.define({ nodes: 1, roles: { n: p.role({}, { request: (me, op) => me.ok(op, String(${answer})) }) } })
`

function folderWithProtocol(answer) {
  const folder = freshFolder()
  written(folder, 'mine.js', protocolText(answer))
  written(folder, 'a.md', labText('./mine.js', ['get k']))
  return folder
}

test('a protocol file keeps its thread, and runs there as in a fresh one', { tags: 'deep' }, async () => {
  const file = join(folderWithProtocol('Math.random()'), 'a.md')
  expect(await compareWithFreshThreads([file, file])).toHaveLength(1)
})

test.each([
  ...deepOnly(['a built-in object', 'Array.prototype.count = ([].count ?? 0) + 1']),
  ['an object that the loader does not watch', 'Object.getPrototypeOf([].keys()).count = ([].keys().count ?? 0) + 1'],
])('a protocol file that changes %s leaves nothing to its next run', async (_, answer) => {
  const folder = folderWithProtocol(answer)
  await runBuilt(['run', 'a.md', '--simulated', '--repeat', '2', '--json', 'result.json'], '', folder)
  const { suites } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))
  const readsOf = (suite) =>
    readFileSync(join(folder, suite.folder, 'history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .filter(({ type }) => type === 'ok')
  const [first, second] = suites.map((suite) => readsOf(suite)[0].value)
  expect(second).toBe(first)
})
