/** Tests the life of a schedule file through the commands: `sim` or `explore` saves it, and `run` judges it as the protocol changes. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

/** n1 grants its vote to whoever asks. */
const BROKEN = `import { protocol } from 'splitbrain/protocol'
const p = protocol<{ type: 'ask' } | { type: 'grant' }>()
const voter = p.role({ disk: { vote: '' } }, {
  ask(me, _, from) {
    me.disk.vote = from
    if (me.disk.vote === from) me.send(from, { type: 'grant' })
  },
})
const candidate = p.role({ disk: { won: false } }, {
  start(me) { me.send('n1', { type: 'ask' }); me.every('again', 200) },
  timers: { again(me) { me.send('n1', { type: 'ask' }) } },
  grant(me) { me.disk.won = true },
})
const winners = (w) => w.all(candidate).filter(({ disk }) => disk.won).length
export default p.define({
  operations: [],
  roles: { n1: voter, n2: candidate, n3: candidate },
  always: { 'one winner': (w) => winners(w) <= 1 },
  atEnd: { 'a winner': (w) => winners(w) > 0 },
})
`
const FIXED = BROKEN.replace('vote = from', 'vote ||= from')

function project() {
  const folder = freshFolder()
  const edit = (source: string): void => writeFileSync(join(folder, 'vote.ts'), source)
  edit(BROKEN)
  const cli = (line: string) => runBuilt(line.split(' '), '', folder)
  return { folder, edit, cli, read: (name: string) => readFileSync(join(folder, name), 'utf8') }
}

describe.each(['sim --seeds 1..20 --jobs 1', 'explore'])('%s', (command) => {
  test('saves a test that fails until the protocol is fixed', async () => {
    const { cli, edit, read } = project()
    expect((await cli(`${command} --mode ./vote.ts --save tests/a.schedule --out found`)).code).toBe(1)
    expect(read('tests/a.schedule')).toContain('mode ../vote.ts\n')
    expect(JSON.parse(read('found/steps.json'))).toMatchObject({ violation: { rule: 'one winner' }, steps: { length: 4 } })

    expect((await cli('run . --junit junit.xml --json result.json')).code).toBe(1)
    expect(JSON.parse(read('result.json')).suites.map(({ file }) => file)).toEqual(['tests/a.schedule'])
    expect(read('junit.xml')).toContain('<failure type="failed" message="&quot;one winner&quot; is broken')

    edit(FIXED)
    const fixed = await cli('run tests/a.schedule found')
    expect(fixed.out).toMatch(/differs from the saved run at step \d\n.*n1 receives ask.*\n.*saved: disk.vote: .*\n.*saved: sends grant/)
    expect(fixed.out).toContain('2 of 2 passed')
    expect(fixed.code).toBe(0)
  })
})

test('a change that only avoids the saved steps does not pass', { tags: 'deep' }, async () => {
  const { cli, edit } = project()
  await cli('explore --mode ./vote.ts --save a.schedule')
  edit(BROKEN.replace('me.disk.vote === from', 'false'))
  expect(await cli('run a.schedule')).toMatchObject({
    code: 1,
    out: expect.stringContaining('in the recovery phase, "a winner" is broken'),
  })
  edit(FIXED.replaceAll('grant', 'yes'))
  expect(await cli('run a.schedule')).toMatchObject({ code: 4, out: expect.stringContaining('now sends yes and never grant') })
  edit(FIXED.replaceAll('ask', 'beg'))
  expect(await cli('sim --schedule a.schedule')).toMatchObject({ code: 4, out: expect.stringContaining('no saved step could be replayed') })
})

test('the saved start state outlasts a change of the configuration', { tags: 'deep' }, async () => {
  const { cli, edit } = project()
  const configured = (strict: boolean): string =>
    BROKEN.replace('me.disk.vote = from', 'if (!me.settings.strict || !me.disk.vote) me.disk.vote = from').replace(
      'operations: [],',
      `operations: [], settings: { strict: { default: true, help: 'vote once' } }, configure: () => ({ settings: { strict: ${strict} } }),`,
    )
  edit(configured(false))
  await cli('sim --mode ./vote.ts --seeds 1..20 --jobs 1 --save a.schedule')
  edit(configured(true))
  const replayed = await cli('sim --schedule a.schedule')
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('"one winner" is broken') })
  expect(replayed.out).not.toContain('differs from the saved run')
})

test('a built-in mode fails with its bug, and passes without it', { tags: 'deep' }, async () => {
  const { cli } = project()
  await cli('sim --mode raft --bug local-reads --seeds 4 --save a.schedule')
  expect((await cli('run a.schedule')).code).toBe(1)
  expect((await cli('sim --schedule a.schedule --bug none')).code).toBe(0)
})

test("a built-in bug's own scenario is saved as a test", { tags: 'deep' }, async () => {
  const { cli } = project()
  expect((await cli('sim --mode raft --bug one-step-change --scenario one-step-change --minimise --save a.schedule')).code).toBe(1)
  expect(await cli('run a.schedule')).toMatchObject({ code: 1, out: expect.stringContaining('"membership" is broken') })
  expect((await cli('sim --schedule a.schedule --bug none')).code).toBe(0)
})

test('a wrong name or file is a usage error', async () => {
  const { cli, folder, read } = project()
  expect((await cli('explore --mode ./vote.ts --save vote.ts')).code).toBe(2)
  expect(read('vote.ts')).toBe(BROKEN)
  writeFileSync(join(folder, 'a.schedule'), 'splitbrain schedule 1\nmode ./vote.ts\nseed 1\ntimer\nend\n')
  expect(await cli('run a.schedule')).toMatchObject({ code: 2, err: expect.stringContaining('a.schedule:4: a value is missing') })
  expect(existsSync(join(folder, '.splitbrain'))).toBe(false)
})
