/** Tests `exec` and the faults on a server's files through the built command. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { COMMAND, freshFolder, refusal, runBuilt } from '../../built-cli-runner.ts'
import { leftAfter, mark } from '../../process-finder.ts'

const labText = (...blocks: string[]): string => `---\nmode: redis\npreset: fast\n---\n# Lab\n${blocks.join('\n')}\n`
const block = (info: string, lines: string): string => `\`\`\`${info}\n${lines.trim()}\n\`\`\``

const STEPS = `
> put city Oslo
> let old = primary
> exec touch ran; echo "$old" $REDIS_PASSWORD; echo; echo 'a  "b"' >&2; read line || echo no input
n1 PASSWORD
a  "b"
no input
> exec redis-cli -h $REDIS_HOST -p $REDIS_PORT ping
PONG
> exec no-such-program
fail exit: code 127: a program was not found*
*no-such-program*
> exec seq 20000
(earlier output is left out)
*
20000
> exec setsid sleep 600 & echo started
started
> partition c1 | rest
> exec as=c1 timeout=500ms redis-cli -h $REDIS_HOST -p $REDIS_PORT ping
unknown timeout: the program was killed after 500ms
> heal
> disk n3 truncate
refused: n3 still has its files open*
> kill n1 n2 n3
> disk n1 snapshot
> disk n1 flip byte=4
> restart n1
fail halted: n1 did not start: its files were damaged by the disk fault "flip"* Bad file format *
> disk n1 restore
> restart n1 n2 n3
> exec echo failed; exit 3
*
`

describeWith('redis', 'exec', () => {
  test('runs in the folder of a lab file, and never again from its run folder', async () => {
    const [dir, { env, living }] = [freshFolder(), mark()]
    mkdirSync(join(dir, 'labs'))
    writeFileSync(join(dir, 'labs/a.md'), labText(block('lab', STEPS)).replace('preset', 'checks: none\npreset'))
    const { code, out } = await runBuilt(['run', 'labs/a.md'], 'a line\n', dir, env)
    // Only the last step fails: its `*` stands for output, and not for the exit code.
    expect([code, out]).toEqual([1, expect.stringMatching(/command +exec echo failed.*actual +fail exit: code 3/s)])
    expect(await leftAfter(() => [...living().values()], 5_000)).toEqual([])
    rmSync(join(dir, 'labs/ran'))
    expect((await runBuilt(['report'], '', dir)).code).toBe(0)
    expect((await runBuilt(['replay', 'latest', '--once'], '', dir)).code).toBe(0)
    expect(await runBuilt(['--resume', 'latest'], '', dir)).toMatchObject(refusal('cannot be resumed'))
    expect(['ran', 'labs/ran'].filter((file) => existsSync(join(dir, file)))).toEqual([])
  })

  test.each(['SIGINT', 'SIGKILL'] as const)('leaves no process after %s', async (signal) => {
    const [dir, { env, living }] = [freshFolder(), mark()]
    writeFileSync(join(dir, 'a.md'), labText(block('lab', "> exec trap '' INT TERM; setsid sleep 600 & touch began; sleep 600")))
    const child = spawn(process.execPath, [COMMAND, 'run', 'a.md'], { cwd: dir, env, stdio: 'ignore' })
    await expect.poll(() => existsSync(join(dir, 'began')), { timeout: 60_000 }).toBe(true)
    child.kill(signal)
    await once(child, 'exit')
    expect(await leftAfter(() => [...living().values()], 10_000)).toEqual([])
  })

  test.each([
    ['redis', 'works only with splitbrain run'],
    ['raft', 'exec does not work in raft mode'],
  ])('never runs from a submission that is being marked in %s mode', async (mode, message) => {
    const dir = freshFolder()
    const exercise = (lines: string): string =>
      labText(block('lab todo one', lines), block('lab check one', '> get city\nOslo')).replace('redis\npreset: fast', mode)
    writeFileSync(join(dir, 'key.md'), exercise('> put city Oslo'))
    writeFileSync(join(dir, 'ada.md'), exercise(`> put city Oslo\n> exec touch ${dir}/ran`))
    const { out, err } = await runBuilt(['mark', 'ada.md', '--key', 'key.md', '--csv', '-'], '', dir)
    expect(out + err).toContain(message)
    expect(existsSync(join(dir, 'ran'))).toBe(false)
  })
})
