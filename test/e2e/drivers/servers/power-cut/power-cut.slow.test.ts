/** Cuts the power of real servers through the built command. */
import { existsSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { describeWith } from '../../../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../../../built-cli-runner.ts'
import { isOnExt4, untilNotFlushed } from './ext4.ts'

const LONG = { timeout: 400_000 }
const JOURNAL = `mode: ${join(ROOT, 'test/fixtures/journal/service.yaml')}`
const TMPFS = 0x01021994
const VALUE = 'v'.repeat(900)

async function play(front, commands, dir = freshFolder()) {
  writeFileSync(join(dir, 'lab.md'), `---\n${front}\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', '-', '--patience', '3'], '', dir)
  const [suite] = JSON.parse(out).suites
  const warnings = (suite.warnings ?? []).map((warning) => warning.code)
  const notes = (suite.notes ?? []).map((note) => note.code)
  const violated = suite.checks.filter(({ verdict }) => verdict === 'invalid')
  return { code, err, suite, warnings, notes, violated, faults: suite.exercised.faults.map(({ command }) => command) }
}

const withLoss = (front, commands) =>
  untilNotFlushed(async () => {
    const result = await play(front, commands)
    return result.notes.includes('nothing-unsynced') ? null : result
  })

describe.runIf(isOnExt4())('a power cut', LONG, () => {
  const commands = ['put a 1', 'disk all sync', 'put b 2', 'powercut n1', 'restart n1', 'get a\n1']

  test('loses the writes that a service has not synced, and only those', async () => {
    const { code, err, suite, violated, faults } = await withLoss(JOURNAL, commands)
    expect([code, suite.cases[0].status, faults, violated[0].witness[0].key], err).toEqual([1, 'passed', ['powercut n1'], 'b'])
  })

  test('loses nothing of a service that syncs, which passes with a note', async () => {
    const { code, err, notes, faults } = await play(`${JOURNAL}\nfsync: always`, commands)
    expect([code, notes, faults], err).toEqual([0, ['nothing-unsynced'], ['powercut n1']])
  })

  describeWith('redis', 'of Redis', () => {
    const front = (persistence) => `mode: redis\nnodes: 1\npersistence: ${persistence}`
    const writes = Array.from({ length: 12 }, (_, at) => `put k${at} ${VALUE}`)
    // Redis may sync just before one cut.
    const cuts = [1, 2, 3].flatMap((round) => [
      ...writes.map((put) => put.replace(' k', ` ${round}k`)),
      'powercut all',
      'restart all',
      'recover',
    ])

    test('loses acknowledged writes with everysec, and names that setting', { tags: 'deep' }, async () => {
      const { code, err, violated } = await play(front('everysec'), cuts)
      expect([code, violated[0]?.responsible?.name], err).toEqual([1, 'persistence: everysec'])
    })

    test('loses none with always, nor its configuration', { tags: 'deep' }, async () => {
      const { code, err } = await play(front('always'), cuts)
      expect(code, err).toBe(0)
    })
  })

  describeWith('postgres', 'of PostgreSQL', () => {
    test('spares what initdb and the base backups have not synced', { tags: 'deep' }, async () => {
      const { code, err } = await play('mode: postgres', ['put a 1', 'powercut all', 'restart all', 'recover', 'get a\n1'])
      expect(code, err).toBe(0)
    })
  })
})

describe.runIf(existsSync('/dev/shm') && statfsSync('/dev/shm').type === TMPFS)('on tmpfs', LONG, () => {
  async function playInMemory(commands) {
    const dir = mkdtempSync('/dev/shm/splitbrain-')
    return play(JOURNAL, commands, dir).finally(() => rmSync(dir, { recursive: true }))
  }

  test('powercut is refused, and kills nothing', async () => {
    const { code, err } = await playInMemory(['put a 1', 'powercut n1\nrefused*', 'get a\n1'])
    expect(code, err).toBe(0)
  })

  test('chaos crashes the nodes instead, and says so', { tags: 'deep' }, async () => {
    const commands = ['put a 1', 'chaos start faults=auto kinds=powercut victims=all', 'expect faults >= 1 within 30s', 'chaos stop']
    const { code, err, suite, warnings } = await playInMemory(commands)
    const { struck, excluded } = suite.exercised.chaos
    expect([code, Object.keys(struck), 'powercut' in excluded, warnings], err).toEqual([4, ['kill'], true, ['fault-never-struck']])
  })
})
