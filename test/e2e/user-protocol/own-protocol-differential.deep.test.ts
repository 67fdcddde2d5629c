/** One protocol file has the same meaning in `sim`, in `explore` and on real processes. Runs the built CLI. */

import { resolve } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { generateProtocol } from '../../loader/generated-protocols.ts'
import { folderWith, register } from '../../loader/protocol-files.ts'

const cli = (cwd: string, line: string) =>
  execa(process.execPath, [resolve('bin/splitbrain.js'), ...line.split(' ')], { cwd, reject: false, all: true })

async function runEngines(files: Record<string, string>, commands = '> circle\n> kill n2\n> restart n2\n> circle') {
  const folder = folderWith({ ...files, 'lab.md': `---\nmode: ./a.ts\n---\n\`\`\`lab\n${commands}\n\`\`\`\n` })
  const runs = []
  for (const line of ['sim --mode ./a.ts --seeds 1..3 --jobs 1', 'explore --mode ./a.ts', 'run lab.md --update'])
    runs.push(await cli(folder, line))
  return runs
}

test.each([11, 12, 13, 14, 15, 16])('generated protocol %i gives the answer of plain objects in all three engines', async (seed) => {
  for (const { exitCode, all } of await runEngines(generateProtocol(seed))) expect(exitCode, all).toBe(0)
})

test('all three engines notice another answer', async () => {
  for (const { exitCode, all } of await runEngines(generateProtocol(11, 'another')))
    expect({ exitCode, all }).toEqual({ exitCode: 1, all: expect.stringMatching(/wrong\s+answer/) })
})

test('all three engines refuse an async helper, and name its line', async () => {
  const source = register({ top: 'async function later() { await null }', rest: 'probe: false' }).replace(
    'me.reply',
    'void later(); me.reply',
  )
  for (const { exitCode, all } of await runEngines({ 'a.ts': source }, '> put x 1'))
    expect({ exitCode, all }).toEqual({ exitCode: 1, all: expect.stringMatching(/a\.ts:2: in n1, handler request: this code waits/) })
})
