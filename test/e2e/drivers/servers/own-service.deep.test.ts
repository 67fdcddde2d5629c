/** Tests the keys of a service file with real processes, on variants of the toy service of `splitbrain new --service`. */

import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { newService } from '../../../../src/scaffolding/new-service.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const TOY = `ports: { client: 17001 }
nodes: 2
start: [node, ./mine-server.mjs, "{name}", "{real}:{port.client}", "{dir}", "{peers}"]
peers: "{pair}:{port.client}"
`
const CLIENT = 'client: [node, ./mine-client.mjs]\n'

/** Returns a folder with the toy server and client, and with this text as mine.yaml. */
function folderWith(text: string): string {
  const dir = freshFolder()
  newService(join(dir, 'mine.yaml'))
  writeFileSync(join(dir, 'mine.yaml'), text)
  return dir
}

const run = (dir: string, ...commands: string[]) => runBuilt(['--mode', './mine.yaml'], commands.join('\n'), dir)

describe.runIf(process.platform === 'linux')('a service file', () => {
  it('runs files, init, setup, promote, switchover, leader and settled at their times', async () => {
    const dir = folderWith(`${TOY}${CLIENT}env: { WHO: "{name} of {nodes}" }
members: "{name}={index}"
files: { conf/members: "{members}" }
init: [sh, -c, 'echo "init $WHO $(cat {dir}/conf/members)" >> steps']
setup: [sh, -c, "echo setup {name} >> steps; echo 1 > {dir}/term"]
promote: [sh, -c, "echo 2 > {dir}/term"]
switchover: [sh, -c, 'echo 3 > {dir}/term; echo "$SPLITBRAIN_LEADER to {name}" >> steps']
leader: { run: [cat, "{dir}/term"] }
settled: { run: [touch, "settled-{name}"] }
`)
    const commands = ['expect leader = n1', 'promote n2', 'expect leader = n2 within 20s', 'expect term = 2', 'restart n1', 'wipe n2']
    const switchover = ['restart n2', 'switchover', 'expect term = 3']
    const { code, out } = await run(dir, ...commands, ...switchover, 'put a 1 via=n2 timeout=20s', 'expect linearizable')
    expect(code, out).toBe(0)
    const steps = readFileSync(join(dir, 'steps'), 'utf8').trim().split('\n')
    const [first, second] = ['init n1 of 2 n1=1,n2=2', 'init n2 of 2 n1=1,n2=2']
    expect([...steps.slice(0, 2).sort(), ...steps.slice(2)]).toEqual([first, second, 'setup n1', second, 'n1 to n2'])
    expect(['n1', 'n2'].map((id) => existsSync(join(dir, `settled-${id}`)))).toEqual([true, true])
  })

  it('runs roles in their order, with their own ports, lists and leaders', async () => {
    const dir = folderWith(readFileSync('test/fixtures/service-with-roles.yaml', 'utf8'))
    const { code, out } = await runBuilt(
      ['--mode', './mine.yaml', '--colour', 'blue'],
      [
        ...['expect leaders = 2 within 20s', 'expect healthy within 20s', 'put a 1 timeout=20s', 'kill watcher'],
        ...['expect leaders = 0 within 20s', 'get a timeout=20s', 'restart watcher', 'expect runs(store) = store', 'check', 'status'],
        'get a via=n1',
      ].join('\n'),
      dir,
    )
    expect(code, out).toBe(0)
    expect(out).toMatch(/^ok killed n1 n2/m)
    expect(out).toMatch(/^linearizable: valid/m)
    expect(out).not.toMatch(/was replaced|each act as/)
    expect(out).toMatch(/^fail unsupported: n1 has the role watcher/m)
    expect(readFileSync(join(dir, 'steps'), 'utf8')).toBe('setup n1\ninit n3 watcher=n1\nwatcher=n2\nsetup n3 blue\n')
    // The hosts differ: a cut drops packets at the address that `status` gives to users' programs, but not at that of the lab's client.
    expect(readFileSync(join(dir, 'addresses'), 'utf8').trim()).toMatch(/^127\.[\d.]+:17001$/)
    expect(out).toMatch(/^n3 +127\.[\d.]+:17001$/m)
  })

  it('ends a setup at its time limit', async () => {
    const { code, err } = await run(folderWith(`${TOY}setup: { run: [sleep, 600], within: 100ms }`))
    expect(code).toBe(3)
    expect(err).toMatch(/sleep .*0\.1 s/)
  })

  it('finds its server through run --bin', async () => {
    const dir = folderWith(TOY.replace('[node,', '[toy-server,'))
    symlinkSync(process.execPath, join(dir, 'toy-server'))
    writeFileSync(join(dir, 'lab.md'), '---\nmode: ./mine.yaml\nchecks: none\n---\n```lab\n> expect healthy\n```\n')
    const { code, out } = await runBuilt(['run', 'lab.md', '--bin', '.'], '', dir)
    expect(code, out).toBe(0)
  })

  it('shows a server that loses writes as invalid, and needs no file for report and replay', async () => {
    const dir = folderWith(TOY + CLIENT)
    const server = join(dir, 'mine-server.mjs')
    writeFileSync(server, readFileSync(server, 'utf8').replace(/^ {2}appendFileSync.*$/m, ''))
    expect((await run(dir, 'put a 1 timeout=20s', 'restart n1', 'check')).out).toMatch(/nothing-lost: invalid$/m)
    rmSync(join(dir, 'mine.yaml'))
    expect(await runBuilt(['report'], '', dir)).toMatchObject({ code: 0, err: '' })
    expect(await runBuilt(['replay', 'latest', '--once'], '', dir)).toMatchObject({ code: 0, err: '' })
  })

  it('without a client prints the addresses, takes faults and gives no verdict', async () => {
    const { out, err } = await run(folderWith(TOY), 'isolate n1', 'heal', 'load start', 'check')
    expect(out).toMatch(/n2\D+127\.\d+\.\d+\.\d+:\d+.*^ok isolated n1/ms)
    expect(out + err).toMatch(/no client: add one/)
    expect(out).toMatch(/^linearizable: unknown\n.*has no client/m)
  })

  it('shows the end of the log of a server that does not start', async () => {
    const { code, err } = await run(folderWith('ports: { client: 17001 }\nstart: [sh, -c, "echo no such flag >&2; exit 1"]'))
    expect(code).toBe(3)
    expect(err).toContain('no such flag')
  })

  it('gives no pass to a lab whose program is not installed', async () => {
    const dir = folderWith('ports: { client: 17001 }\nstart: [no-such-server]')
    writeFileSync(join(dir, 'lab.md'), '---\nmode: ./mine.yaml\n---\n```lab\n> kill n1\n```\n')
    const { code, out } = await runBuilt(['run', 'lab.md'], '', dir)
    expect([code, out]).toEqual([3, expect.stringContaining('cannot find the program no-such-server')])
  })
})
