/** Tests what the lab does about a service's traffic beside the relay, and about the processes that its programs leave behind. */

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { processStat } from '../../../../src/util/io/procfs.ts'
import { needs } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const CLIENT = 'client: [node, ./server.mjs, client]'
const HAS_IPV6 = Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === '::1'))

async function run(channel: string, commands: string[], keys = CLIENT) {
  const dir = freshFolder()
  copyFileSync(new URL('fixtures/side-channel-server.mjs', import.meta.url), join(dir, 'server.mjs'))
  const start = `[node, ./server.mjs, ${channel}, "{index}", "{real}", "{port.client}", "{peers}"]`
  const file = `nodes: 2\nports: { client: 17401 }\npeers: "{front}"\nstart: ${start}\noperations: [get, put]\n${keys}\n`
  writeFileSync(join(dir, 'mine.yaml'), file)
  return runBuilt(['--mode', './mine.yaml'], commands.join('\n'), dir)
}

/** Each key is read only where it was written, so the history is linearizable however late the copy is. */
const WRITE = ['put city Oslo via=n1 timeout=20s', 'put city Oslo via=n2 timeout=20s']
const DURING_PARTITION = ['partition n1 | n2', ...WRITE, 'heal', 'check linearizable']

describe.runIf(process.platform === 'linux')('a service', () => {
  // A check may happen to see a short connection while it is open, and then names its caller.
  it.for([
    ['udp', /n[12] has a UDP socket at 127\./],
    ['tcp-short', /(called|is connected to) n[12] at 127\./],
    ['ipv6-short', /(called|is connected to) n[12] at \[0:0:0:0:0:0:0:1\]/],
    ['unix-short', /(called|is connected to) n[12] at the Unix socket \.\/n[12]\.sock/],
    ['unix-lasting', /n[12] is connected to n[12] at the Unix socket/],
  ] as const)('that copies by %s through a partition cannot get the verdict "valid"', async ([channel, reason], { skip }) => {
    if (channel === 'unix-lasting') needs('ss')
    skip(channel === 'ipv6-short' && !HAS_IPV6, 'needs IPv6 on the loopback interface')
    const { out } = await run(channel, DURING_PARTITION)
    expect(out).toMatch(/linearizable: unknown/)
    expect(out).toMatch(reason)
  })

  it.each(['udp', 'tcp-short'])('that copies by %s is valid without a network fault', async (channel) => {
    const { out } = await run(channel, [...WRITE, 'check linearizable'])
    expect(out).toMatch(/^linearizable: valid/m)
    expect(out).not.toMatch(/warning/)
  })

  it('that uses the relay is valid, although its probes call the real addresses and a Unix socket', async () => {
    const probe = 'for (const to of [process.argv[1], { host: process.argv[2], port: process.argv[3] }]) net.connect(to).end().resume()'
    const keys = `${CLIENT}\nleader: { run: [node, -e, "${probe}", "./{name}.sock", "{real}", "{port.client}"] }`
    const { out } = await run('relay', DURING_PARTITION.toSpliced(3, 0, 'wait 2s'), keys)
    expect(out).toMatch(/^linearizable: valid/m)
    expect(out).not.toMatch(/outside the network that the lab controls/)
  })

  it('whose client calls an advertised address has that client on its side of a partition', async () => {
    const put = (node: string, timeout: string): string => `put city Oslo as=c1 via=${node} timeout=${timeout}`
    const { out } = await run('udp', ['partition n1 | n2 c1', put('n2', '20s'), put('n1', '1s')])
    expect(out).toMatch(/^ok$.*^(unknown|fail) /ms)
    expect(out).not.toMatch(/cannot tell which node or client is connecting to/)
  })

  it.each([
    ['a normal end', 'true'],
    ['SIGKILL of the lab', 'kill -KILL $PPID'],
  ])('leaves no daemon of its client, setup or probes after %s', async (_, ending) => {
    const daemon = (name: string): string =>
      `setsid sh -c 'echo ${name} $$ >>pids; exec sleep 120' <&- >&- 2>&- & until grep -qs ${name} pids; do sleep 0.01; done`
    const keys = [
      `client: [sh, -c, "${daemon('client')}; ${ending}; exec node ./server.mjs client"]`,
      `setup: [sh, -c, "${daemon('setup')}"]`,
      `ready: { run: [bash, -c, "${daemon('probe')}; : <>/dev/tcp/{real}/{port.client}"] }`,
    ]
    const { dir } = await run('udp', WRITE, keys.join('\n'))
    const daemons = readFileSync(join(dir, 'pids'), 'utf8').trim().split('\n')
    expect(new Set(daemons.map((line) => line.split(' ')[0]))).toEqual(new Set(['client', 'setup', 'probe']))
    const running = (): string[] => daemons.filter((line) => !/[ZX]/.test(processStat(Number(line.split(' ')[1]))?.state ?? 'X'))
    await expect.poll(running, { timeout: 20_000 }).toEqual([])
  })
})
