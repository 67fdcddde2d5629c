/** Inputs that once got a wrong verdict, through the built command. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, test } from 'vitest'
import { until } from '../../wait.ts'
import { COMMAND, freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

function inputs() {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/verdicts'), dir, { recursive: true })
  writeFileSync(join(dir, 'pass.md'), '---\nmode: raft\nnodes: 1\n---\n```lab\n> put a 1\n```\n')
  return dir
}

test.each([
  ['explore --mode ./protocols/tickets.js', 1, 'given out twice'],
  ['sim --mode ./protocols/evict-timer.js --seeds 1..2', 1, 'linearizable'],
  ['sim --mode ./protocols/misspelt-event.js --seeds 1..4', 4, '[rule-never-judged]'],
  ['explore --mode ./protocols/misspelt-event.js', 4, '[rule-never-judged]'],
  ['sim --mode ./protocols/sorting-rule.js --seeds 1', 1, 'read-only'],
  ['explore --mode ./protocols/sorting-rule.js', 1, 'read-only'],
  ['sim --mode ./protocols/silent-after-restart.js --seeds 1..4', 1, 'eachNode'],
  ['sim --mode ./protocols/declared.js --seeds 1..4', 0, '4 valid'],
  ['sim --mode ./protocols/declared.js --seeds 1..4 --set peeks=false', 4, '[operation-never-succeeded]'],
  ['explore --mode ./protocols/declared.js --set peeks=false', 4, '[operation-never-succeeded]'],
  ['sim --mode ./protocols/declared.js --seeds 1..4 --set emits=false', 4, '"tickets are numbers" had nothing to judge'],
  ['run labs/not-watched.md --simulated', 1, 'held only until'],
  ['run labs/early-pending-deletes.md --simulated', 1, 'pending-deletes = 0, but'],
  ['run labs/join-bridge.md --simulated', 1, 'free'],
  ['run labs/unstated-crash.md --simulated', 1, 'lost its place'],
  ['run labs/excused-rule.md --simulated --set bug=all-lead', 1, 'one leader'],
  ['run labs/may-never-ran.md --simulated', 4, 'before its fault struck'],
  ['run loader/bom.md', 0, 'linearizable: valid'],
  ['run loader/sqlite-powercut.md', 1, 'sqlite.DatabaseSync()'],
  ['check histories/tie-writer-first.jsonl --model kv', 0, 'kv: valid'],
  ['check histories/reads-before-writes.jsonl --model kv', 4, 'no read follows a write'],
  ['check histories/locks-in-ms.jsonl --model locks', 2, '--time-unit'],
  ['check histories/locks-in-ms.jsonl --model locks --time-unit ms', 0, 'locks: valid'],
  ['check histories/fence-in-facts.jsonl --model locks', 2, 'facts.fence'],
])('%s exits with %i', async (line, expected, cause) => {
  const { code, out, err } = await runBuilt(line.split(' '), '', inputs())
  expect([code, out + err]).toEqual([expected, expect.stringContaining(cause)])
})

test.each([
  ['explore --mode ./protocols/no-write-back.js', 1, 'linearizable'],
  ['sim --mode ./protocols/declared.js --seeds 1..4 --set lease=80000000', 4, '[timer-not-outlasted]'],
])('after a longer search, %s exits with %i', { tags: 'deep', timeout: 300_000 }, async (line, expected, cause) => {
  const { code, out, err } = await runBuilt(line.split(' '), '', inputs())
  expect([code, out + err]).toEqual([expected, expect.stringContaining(cause)])
})

test('the shards of sim get no warning for a rule that had nothing to judge, but their join does', async () => {
  const dir = inputs()
  for (const part of [1, 2]) {
    const line = `sim --mode ./protocols/declared.js --seeds 1..4 --set emits=false --shard ${part}/2 --json ${part}.json`
    expect((await runBuilt(line.split(' '), '', dir)).code).toBe(0)
  }
  expect((await runBuilt(['join', '1.json', '2.json'], '', dir)).code).toBe(4)
})

test.each([
  ['ticket\nrestart n1\nticket', 1],
  ['ticket\nticket', 0],
])('the lab that is saved from the session %j keeps its checks, and exits with %i', async (commands, expected) => {
  const dir = inputs()
  await runBuilt(['--simulated', '--seed', '1', '--mode', './protocols/tickets.js'], `${commands}\nsave saved.md\n`, dir)
  expect(readFileSync(join(dir, 'saved.md'), 'utf8')).not.toContain('checks: none')
  expect((await runBuilt(['run', 'saved.md', '--simulated'], '', dir)).code).toBe(expected)
})

describe('a result file', () => {
  const RUN = ['run', 'pass.md', '--simulated', '--report', 'report']
  const runWithLimit = (cwd, blocks) =>
    execa('bash', ['-c', `ulimit -f ${blocks}; exec "$@"`, '-', process.execPath, COMMAND, ...RUN], { cwd, reject: false })
  const resultIn = (dir) => readFileSync(join(dir, 'report/result.json'), 'utf8')

  test('loses the earlier verdict although no byte can be written', async () => {
    const dir = inputs()
    expect((await runBuilt(RUN, '', dir)).code).toBe(0)
    expect([(await runWithLimit(dir, 0)).exitCode, resultIn(dir)]).toEqual([3, ''])
  })

  test('has the exit code of a command whose page cannot be written', async () => {
    const dir = inputs()
    expect((await runWithLimit(dir, 100)).exitCode).toBe(3)
    expect(JSON.parse(resultIn(dir))).toMatchObject({ exitCode: 3, unwritten: [expect.any(String)] })
  })

  test('exists in a fresh folder as soon as the command runs, and so after a kill', async () => {
    const cwd = inputs()
    writeFileSync(join(cwd, 'pass.md'), readFileSync(join(cwd, 'pass.md'), 'utf8').replace('put a 1', 'load start\n> wait 50m'))
    const command = execa(process.execPath, [COMMAND, ...RUN], { cwd, reject: false })
    await until('the placeholders', () => existsSync(join(cwd, 'report/junit.xml')) || undefined)
    command.kill('SIGKILL')
    await command
    expect(JSON.parse(resultIn(cwd)).exitCode).toBe(3)
  })
})

test('a script whose save fails exits with 3', async () => {
  expect((await runBuilt(['--nodes', '1', '--simulated'], 'put a 1\nsave no/such/folder.md\n', freshFolder())).code).toBe(3)
})
