/** Runs an application that needs PostgreSQL and Redis together, through the built command. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { processStat } from '../../../../src/util/io/procfs.ts'
import { describeWith } from '../../../needs.ts'
import { start } from '../../../start.ts'
import { eventually } from '../../../wait.ts'
import { COMMAND, freshFolder, runBuilt } from '../../built-cli-runner.ts'

const DEEP = { tags: 'deep' }
const APP = {
  setup: 'psql -qc "create table seeds as select 7 as seed"',
  write: 'POST /orders/{id}',
  read: 'GET /orders',
}
/** The fixture keeps its orders in a store whose address it has, and a lab passes only if they are in the store of its mode. */
const webOf = (mode: string): string[] => [
  ...['env', '-u', mode === 'redis' ? 'DATABASE_URL' : 'REDIS_URL'],
  ...['node', join(import.meta.dirname, 'fixtures/faulty-app.mjs')],
]
const BY_PLACEHOLDERS = { env: { DB: '{DATABASE_URL}', CACHE: '{REDIS_HOST}:{REDIS_PORT}' } }
const BY_KEY = { stores: ['postgres', 'redis'] }
/** Each notes the pid of a process of the store in the file `pid`. */
const NOTE_PID = {
  redis: `exec redis-cli info server | sed -n 's/^process_id://p' > pid`,
  postgres: `exec psql -Atc "select pid from pg_stat_activity where backend_type is null limit 1" > pid`,
}

function folderWith(mode: string, keys: object, steps: readonly string[]): string {
  const dir = freshFolder()
  writeFileSync(join(dir, 'app.yaml'), JSON.stringify({ ...APP, start: webOf(mode), ...keys }))
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ${mode}\nnodes: 1\napp: required\n---\n~~~lab\n${steps.join('\n')}\n~~~\n`)
  return dir
}

const ARGS = ['run', 'lab.md', '--app-file', 'app.yaml', '--json', 'result.json']
const suiteIn = (dir: string) => JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites[0]

function runsIn(dir: string): boolean {
  const pid = Number.parseInt(readFileSync(join(dir, 'pid'), 'utf8'), 10)
  expect(pid).toBeGreaterThan(1)
  return !/[ZX]/.test(processStat(pid)?.state ?? 'X')
}

describeWith('postgres', 'an application with PostgreSQL', () =>
  describeWith('redis', 'and Redis', () => {
    for (const [mode, other, keys, options] of [
      ['postgres', 'redis', BY_PLACEHOLDERS, {}],
      ['redis', 'postgres', BY_KEY, DEEP],
    ] as const)
      it(`gets both in ${mode} mode, where no fault reaches ${other}`, options, async () => {
        const queries = { postgres: ['> exec psql -Atc "table seeds"', '7'], redis: ['> exec redis-cli ping', 'PONG'] }
        // The connection stays open during the fault, where the lab looks for traffic beside the relay.
        const idle = { postgres: 'psql -c "select pg_sleep(600)"', redis: 'redis-cli -h $REDIS_HOST -p $REDIS_PORT blpop none 0' }
        const dir = folderWith(mode, { ...keys, start: { web: webOf(mode), idle: idle[other] } }, [
          ...['> write timeout=20s', ...queries[mode], '> isolate n1', ...queries[other], `> ${NOTE_PID[other]}`],
          ...['> heal', '> expect nothing-lost'],
        ])
        const { code, out, err } = await runBuilt(ARGS, '', dir)
        expect(code, out + err).toBe(0)
        expect(runsIn(dir)).toBe(false)
        const files = ['nodes/n1.log', 'data'].map((file) => existsSync(join(dir, '.splitbrain/latest', other, file)))
        expect(files).toEqual([true, false])
      })

    it('gets no pass if the other store has ended', DEEP, async () => {
      const awaitEnd = '> exec while [ -e /proc/$(tr -dc 0-9 < pid) ]; do sleep 0.05; done'
      const steps = [
        '> write timeout=20s',
        '> exec psql -Atc "table seeds"',
        '7',
        `> ${NOTE_PID.redis}`,
        '> exec redis-cli shutdown nosave',
        awaitEnd,
      ]
      const dir = folderWith('postgres', BY_KEY, steps)
      const { code, out } = await runBuilt(ARGS, '', dir)
      expect([code, suiteIn(dir).cases[0].status], out).toEqual([4, 'passed'])
    })

    it.each(['SIGINT', 'SIGKILL'] as const)('leaves no server after %s', { ...DEEP, tags: 'deep' }, async (signal) => {
      const dir = folderWith('redis', BY_KEY, [`> ${NOTE_PID.postgres}`, '> exec touch noted', '> wait 10m'])
      const lab = start(process.execPath, [COMMAND, ...ARGS], { cwd: dir })
      await eventually(() => expect(existsSync(join(dir, 'noted'))).toBe(true))
      expect(runsIn(dir)).toBe(true)
      lab.kill(signal)
      await eventually(() => expect(runsIn(dir)).toBe(false))
    })

    it('is refused before anything starts if it needs a Sentinel that the run lacks', async () => {
      const dir = folderWith('postgres', { env: { HOSTS: '{REDIS_SENTINELS}' } }, [])
      const { code, err } = await runBuilt(['run', 'failovers', '--app-file', 'app.yaml'], '', dir)
      expect(err.trim().split('\n')).toHaveLength(1)
      expect([code, err, existsSync(join(dir, '.splitbrain/runs'))]).toEqual([2, expect.stringContaining('{REDIS_SENTINELS}'), false])
    })

    it('does not start without the program of the other store', DEEP, async () => {
      const dir = folderWith('postgres', BY_KEY, ['> write'])
      const { code, out, err } = await runBuilt(ARGS, '', dir, { ...process.env, PATH: dir })
      expect([code, out + err]).toEqual([3, expect.stringContaining('apt install redis-server')])
      expect(out + err).not.toContain('--bin')
    })
  }),
)
