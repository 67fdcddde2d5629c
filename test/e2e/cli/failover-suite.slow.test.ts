/** Tests the parts of the failover suite that need no server, through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { freshFolder, refusal, runBuilt } from '../built-cli-runner.ts'

const APP = ['--app', 'npm start', '--app-write', 'POST /orders/{id}', '--app-read', 'GET /orders']

it('finds the bundled suites by name, and refuses them without a whole description of the application', async () => {
  expect((await runBuilt(['run', 'failovers/postgres', 'failovers/redis', '--check', '--strict', ...APP])).code).toBe(0)
  for (const flags of [[], APP.slice(0, 4)]) expect(await runBuilt(['run', 'failovers/redis', ...flags])).toMatchObject(refusal('--app'))
})

it('lists the labs without an application', async () => {
  const { code, out } = await runBuilt(['run', 'failovers/redis', '--list', '--exclude', '**/1-crash.md'])
  expect([code, out.includes('0-no-fault'), out.includes('1-crash')]).toEqual([0, true, false])
})

it('copies the labs with a description that they accept, and overwrites nothing', async () => {
  const dir = freshFolder()
  expect((await runBuilt(['new', '--failovers', 'own'], '', dir)).code).toBe(0)
  expect((await runBuilt(['run', 'own', '--check', '--strict', '--app-file', 'own/app.yaml'], '', dir)).code).toBe(0)
  writeFileSync(join(dir, 'own/app.yaml'), 'start: mine')
  expect(await runBuilt(['new', '--failovers', 'own'], '', dir)).toMatchObject(refusal('exists'))
  expect(readFileSync(join(dir, 'own/app.yaml'), 'utf8')).toBe('start: mine')
})

it('names the line of a mistake in the description', async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'app.yaml'), '\uFEFFstart: npm start\r\nwrit: POST /orders/{id}\r\n')
  const { code, err } = await runBuilt(['run', 'failovers/redis', '--app-file', 'app.yaml'], '', dir)
  expect(code).toBe(2)
  expect(err).toContain('app.yaml:2:')
})

it.each([
  ['Oslo', 0, 2],
  ['Bergen', 1, 1],
])('after a prerequisite that expects %s, exits with %i and has run %i labs', { timeout: 60_000 }, async (city, exitCode, count) => {
  const dir = freshFolder()
  const lab = (front, answer) => `---\nmode: raft\nnodes: 1\n${front}---\n~~~lab\n> put city Oslo timeout=10s\n> get city\n${answer}\n~~~\n`
  writeFileSync(join(dir, 'a.md'), lab('prerequisite: true\n', city))
  writeFileSync(join(dir, 'b.md'), lab('', 'Oslo'))
  const { code, out } = await runBuilt(['run', 'a.md', 'b.md', '--jobs', '2', '--json', '-'], '', dir)
  expect([code, JSON.parse(out).suites.length]).toEqual([exitCode, count])
})
