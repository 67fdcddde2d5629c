/** What the report of a broken rule opens on, for a lab that the built command has run. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readRecording } from '../../../src/report/recording/run-folder-reader.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const FAILOVER = [
  '> put city Oslo',
  '> hold n1 -> n2 n3',
  '> put city Bergen',
  '> kill n1',
  '> expect primary != n1 within 10s',
  '> expect primaries = 1 within 10s',
  '> wait 2s',
  '> recover',
  '> expect answered-lost(n1) = 1 within 10s',
  '> expect invariants',
]

async function explain(lines) {
  const cwd = freshFolder()
  writeFileSync(join(cwd, 'lab.md'), `---\nmode: primary\nnodes: 3\nreplication: async\nseed: 1\n---\n~~~lab\n${lines.join('\n')}\n~~~\n`)
  await runBuilt(['run', 'lab.md', '--simulated', '--json', 'result.json'], '', cwd)
  const [{ folder }] = JSON.parse(readFileSync(join(cwd, 'result.json'), 'utf8')).suites
  return (await readRecording(join(cwd, folder))).explanation
}

test('a discarded write is shown with its fault, the new primary and the setting', async () => {
  const { cause, trace } = await explain(FAILOVER)
  expect(cause).toMatchObject({
    heading: expect.stringMatching(/^Broken rule: /),
    background: expect.stringMatching(/n[23] .* n1.*kill n1/),
    writes: ['c0: put city Bergen'],
    responsible: { name: 'replication: async' },
  })
  const shown = trace.steps.filter(({ isRoutine }) => !isRoutine)
  expect(shown.filter(({ mark }) => mark === 'witness').map(({ kind }) => kind)).toEqual(['invoke', 'complete'])
  expect(shown.map(({ text }) => text)).toEqual(expect.arrayContaining(['kill n1', expect.stringMatching(/^n[23] is the primary/)]))
  expect(shown.filter(({ kind }) => kind === 'deliver')).toEqual([])
})

test('a setting that has changed during the run is not blamed', { tags: 'deep' }, async () => {
  const { cause } = await explain(['> set replication=semi', ...FAILOVER])
  expect([cause.writes, cause.responsible]).toEqual([['c0: put city Bergen'], undefined])
})
