/** Tests what macOS does differently. On Linux, these tests run only under the imitation: `npm test -- macos`. */
import { once } from 'node:events'
import { closeSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ProcessTree } from '../../../src/drivers/servers/process/process-tree.ts'
import { LineReader } from '../../../src/network/stdio/line-reader.ts'
import { openNodePipes } from '../../../src/network/stdio/node-pipes.ts'
import { ownerMark, ownerStateOf, processState } from '../../../src/util/io/process-identity.ts'
import { processTreeUsage } from '../../../src/util/io/procfs.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { start } from '../../start.ts'
import { COMMAND, freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const nodeFixture = (name) => readFileSync(join(ROOT, 'test/fixtures/maelstrom-nodes', name), 'utf8')

describe.runIf(process.platform === 'darwin' || process.env.SPLITBRAIN_IMITATE_MACOS === '1')('on macOS', () => {
  test('top and --resume work after the host name has changed', async () => {
    const cwd = freshFolder()
    const envOn = (host) => ({ ...process.env, XDG_STATE_HOME: cwd, MAC_HOSTNAME: host })
    const lab = start(process.execPath, [COMMAND, '--nodes', '1'], { cwd, env: envOn('home') })
    onTestFinished(() => void lab.kill('SIGKILL'))
    const output = []
    lab.stdout.on('data', (chunk) => output.push(chunk))
    lab.stdin.write('put city Oslo timeout=20s\n')
    await expect.poll(() => output.join('')).toMatch(/^ok/m)
    const resume = () => runBuilt(['--resume', 'latest'], 'get city timeout=20s', cwd, envOn('campus'))
    expect(await runBuilt(['top', '--once', '--wait'], '', cwd, envOn('campus'))).toMatchObject({ code: 0 })
    expect((await resume()).err).toContain('still running')
    lab.kill('SIGKILL')
    await lab.result
    expect(await resume()).toMatchObject({ code: 0, out: expect.stringContaining('Oslo') })
  })

  test('mark limits memory, and warns of what it cannot measure', async () => {
    const folder = papers({
      'key.yaml': 'challenges:\n  1: { points: 1, time-limit: 5 }',
      'class/large/node.yaml': 'run: node echo.mjs',
      'class/large/echo.mjs': nodeFixture('echo.mjs'),
      'class/large/node.mjs': `${nodeFixture('node.mjs')}\nglobalThis.ballast = Buffer.alloc(200 * 2 ** 20, 1)`,
    })
    const { out, err } = await runBuilt('mark class --key key.yaml --memory 128 --csv -'.split(' '), '', folder)
    expect(out).toMatch(/^large,[^,]+,0,1,.*memory/m)
    expect(err).toContain('warning: on macOS')
  })

  test('a lab of real servers is no pass, and their mode is refused, with the reason', async () => {
    const reason = expect.stringContaining('real servers need Linux')
    const folder = papers({ 'core.md': keyText(fence('lab', '> put city Oslo timeout=20s')) })
    expect(await runBuilt(['run', 'etcd/watch-resume', 'core.md'], '', folder)).toMatchObject({ code: 3, out: reason })
    expect(await runBuilt(['--mode', 'redis'], '', freshFolder(), { ...process.env, PATH: '' })).toMatchObject({ code: 3, err: reason })
  })

  test('the start time tells a process from an earlier one with its pid', () => {
    expect(ownerStateOf(ownerMark())).toBe('running')
    expect(ownerStateOf(`${process.pid} 100`)).toBe('gone')
  })

  test('a process tree is measured, and killed with a child outside its group', async () => {
    const program = "console.log('%s', child_process.spawn('sleep', ['60'], { detached: true }).pid)"
    const parent = start(process.execPath, ['-e', program], { detached: true })
    const child = Number(String(await once(parent.stdout, 'data')))
    await expect.poll(() => processTreeUsage(parent.pid)?.rssBytes).toBeGreaterThan(2 ** 20)
    expect(processState(child).alive).toBe(true)
    await new ProcessTree(parent.pid, null, () => {}).kill()
    expect(processState(child).alive).toBe(false)
  })

  test("a dead node's output is read to its end, in order", async () => {
    const [{ node, lab }] = await openNodePipes(freshFolder(), 1)
    const written = Array.from({ length: 1000 }, (_, i) => String(i))
    writeSync(node[1], `${written.join('\n')}\n`)
    for (const descriptor of [...node, lab[0], lab[2]]) closeSync(descriptor)
    const read = []
    const reader = new LineReader(lab[1], { bytes: 0 }, { onLines: (lines) => read.push(...lines), onOverlong: () => {} })
    reader.expectEnd()
    await reader.ended
    expect(read).toEqual(written)
  })
})
