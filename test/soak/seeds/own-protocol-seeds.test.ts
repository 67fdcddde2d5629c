/** Runs the protocol template, examples/ and the protocols in docs/guides/protocol.md through the built CLI. */
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { newProtocol } from '../../../src/scaffolding/new-protocol.ts'
import { papers } from '../../marking/submission-fixtures.ts'

const blocks = [...readFileSync('docs/guides/protocol.md', 'utf8').matchAll(/^```ts\n(import [\s\S]*?)^```/gm)].map(([, code = '']) => code)
const [register = '', census = '', ownClient = ''] = blocks
const chain = readFileSync('examples/chain.ts', 'utf8')
const cwd = papers({ 'register.ts': register, 'census.ts': census, 'own-client.ts': ownClient, 'chain.ts': chain })
for (const name of ['mine.ts', 'mine.mjs']) newProtocol(join(cwd, name))

const cli = (line: string, input = '') =>
  execa(process.execPath, [resolve('bin/splitbrain.js'), ...line.split(' ')], { cwd, input, reject: false })

test('the docs page has three complete protocols, and the first matches examples/register.ts', () => {
  expect(blocks).toHaveLength(3)
  expect(readFileSync('examples/register.ts', 'utf8')).toContain(register)
})

test.each(['mine.ts', 'mine.mjs', 'register.ts', 'chain.ts', 'census.ts'])('sim passes %s', async (file) => {
  expect(await cli(`sim --mode ./${file} --seeds 1..10 --jobs 1`)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('10 valid'),
  })
})

test.each([
  ['mine.ts --bug answer-early', 'linearizable'],
  ['chain.ts --bug read-anywhere', 'linearizable'],
  ['census.ts --bug one-is-enough', 'two nodes answered'],
  ['own-client.ts', 'linearizable'],
])('sim catches %s', async (mode, rule) => {
  const found = await cli(`sim --mode ./${mode} --seeds 1..10 --jobs 1`)
  expect(found).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(`broke "${rule}"`) })
})

test.each([
  ['mine.ts', 0],
  ['mine.ts --bug answer-early', 1],
  ['census.ts --timers 0', 0],
  ['census.ts --bug one-is-enough', 1],
  ['own-client.ts --operations put/get,get --crashes 0 --timers 0', 1],
])('explore of %s exits with %i', async (mode, exitCode) => {
  const stdout = expect.stringContaining(
    exitCode === 0 ? 'no violation' : mode.startsWith('census') ? 'two nodes answered' : 'linearizable',
  )
  expect(await cli(`explore --mode ./${mode}`)).toMatchObject({ exitCode, stdout })
})

test('the chain is healthy on real processes', async () => {
  const lab = await cli('--mode ./chain.ts', 'expect healthy within 30s\nput city Oslo timeout=10s\nget city timeout=10s\ncheck\n')
  expect(lab).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/\nOslo\n[\s\S]*linearizable: valid/) })
})
