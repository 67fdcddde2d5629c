/** Tests how the command ends on a termination signal, on a full disk, and when its working directory has been deleted. */

import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { start } from '../start.ts'
import { eventually } from '../wait.ts'
import { COMMAND, freshFolder } from './built-cli-runner.ts'

const LONG = '---\ntitle: Long\nmode: raft\nnodes: 3\n---\n# Long\n```lab\n> put city Oslo\n> wait 10m\n```\n'

/** Starts a run and returns once it has reached its `wait 10m`. */
async function running() {
  const dir = freshFolder()
  writeFileSync(join(dir, 'long.md'), LONG)
  const child = start(process.execPath, [COMMAND, 'run', 'long.md', '--json', 'out.json', '--junit', 'out.xml'], {
    cwd: dir,
    stdio: 'ignore',
  })
  const closed = once(child, 'close')
  const history = join(dir, '.splitbrain', 'latest', 'history.jsonl')
  await eventually(() => expect(readFileSync(history, 'utf8')).toContain('"ok"'), 50)
  return { dir, child, closed }
}

test.each(['SIGTERM', 'SIGHUP', 'SIGINT'] as const)(
  '%s stops a run, which writes its results; two signals in quick succession count as one',
  async (signal) => {
    const { dir, child, closed } = await running()
    // The signal is sent twice because `timeout` does so: once to the child, then to its whole process group.
    child.kill(signal)
    child.kill(signal)
    expect(await closed).toEqual([130, null])
    expect(JSON.parse(readFileSync(join(dir, 'out.json'), 'utf8'))).toMatchObject({ exitCode: 130 })
    expect(existsSync(join(dir, 'out.xml'))).toBe(true)
  },
)

test.skipIf(!existsSync('/dev/full'))('failing to write output to a full disk gives exit code 3', async () => {
  const child = start('/bin/sh', ['-c', 'exec "$0" "$1" labs > /dev/full', process.execPath, COMMAND], {
    cwd: freshFolder(),
    stdio: 'pipe',
  })
  const said = text(child.stderr)
  expect(await once(child, 'close')).toEqual([3, null])
  expect(await said).toMatch(/^splitbrain: ENOSPC.*\n$/)
})

test.each([
  ['run smoke', 3, /^splitbrain: the current folder no longer exists. Change to another folder, and try again\n$/],
  ['run smoke --folder runs', 3, /^splitbrain: the current folder no longer exists. Change to another folder, and try again\n$/],
  ['rnu smoke', 2, /^splitbrain: unknown command "rnu", did you mean run\?; node \/\S+ help --all lists them\n$/],
])('in a deleted working directory, %s prints a one-line error', async (args, code, message) => {
  const script = `rmdir "$PWD" && exec "$0" "$1" ${args}`
  const child = start('/bin/sh', ['-c', script, process.execPath, COMMAND], { cwd: freshFolder(), stdio: 'pipe' })
  const said = text(child.stderr)
  expect(await once(child, 'close')).toEqual([code, null])
  expect(await said).toMatch(message)
})
