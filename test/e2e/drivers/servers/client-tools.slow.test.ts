/** Tests what psql, pg_dump and redis-cli find on the lab's servers, through the built command. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

function runLab(header: string, steps: string): ReturnType<typeof runBuilt> {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), `---\n${header}\nnodes: 1\n---\n# Lab\n\`\`\`lab${steps}\`\`\`\n`)
  return runBuilt(['run', 'a.md'], '', dir)
}

const MIGRATION = `
> put k 1
> exec psql -Atc 'select value from kv' -c 'select count(*) > 0 from bank' -c 'show deadlock_timeout'
1
t
1s
> exec psql -qc 'drop schema public cascade; create schema public; create role reader; create table kv (id int)'
> exec pg_dump "$DATABASE_URL" -f dump.sql && grep -E 'CREATE TABLE|pg_lab' dump.sql
CREATE TABLE public.kv (
> exec psql -qc "select pg_create_logical_replication_slot('changes', 'pgoutput')"
> get k
1
`
const SEPARATE_DATABASE = `
> put k 1
> exec psql "$DATABASE_URL" -Atc "select current_database(), to_regclass('kv') is null"
shop|t
> exec dropdb shop && createdb shop
> exec psql -d postgres -Atc 'select value from kv'
1
`
// The search for the wrapper keeps a broken build from calling a Redis of this computer.
const REDIS_KEYS = `
> put city Oslo
> expect healthy
> exec grep -q REDIS_PORT "$(command -v redis-cli)" && redis-cli keys '*'
city
> kill n1
> expect primary = none
> expect primary != n1 within 200ms
`

describeWith('postgres', "the application's database", () => {
  test("takes migrations, and is dumped without the lab's tables", { tags: 'deep' }, async () => {
    const { code, out } = await runLab('mode: postgres', MIGRATION)
    expect(code, out).toBe(0)
  })

  test('can be dropped if it has a name of its own', { tags: ['deep'] }, async () => {
    const { code, out } = await runLab('mode: postgres\ndatabase: shop', SEPARATE_DATABASE)
    expect(code, out).toBe(0)
  })
})

describeWith('redis', 'a single Redis server', () => {
  test("shows redis-cli only the user's keys, and has no successor after a kill", async () => {
    const { code, out } = await runLab('mode: redis\npreset: fast\nchecks: none', REDIS_KEYS)
    expect(code, out).toBe(1)
    expect(out).toContain('primary != n1 within 200ms, but primary = none')
  })
})
