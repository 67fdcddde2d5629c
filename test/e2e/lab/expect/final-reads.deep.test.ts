/** Tests the final reads through the real command, on services that lose, delay or refuse in chosen ways, and on the built-in modes. */

import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const SERVICE = `ports: { client: 17011 }
peers: "{pair}:{port.client}"
start: [node, ./server.mjs, "{name}", "{real}:{port.client}", "{peers}"]
`
const CLIENT = 'client: [node, ./server.mjs, client]\n'
const LEADER = 'leader: { http: "http://{real}:{port.client}/" }\n'
const PUT = 'put city Oslo via=n1 timeout=30s'

async function session(args: readonly string[], commands: readonly string[], dir?: string): Promise<string> {
  const { out, err } = await runBuilt(args, commands.join('\n'), dir)
  return out + err
}

function service(keys: string, ...commands: string[]): Promise<string> {
  const dir = freshFolder()
  copyFileSync(new URL('../../../fixtures/copying-server.mjs', import.meta.url), join(dir, 'server.mjs'))
  writeFileSync(join(dir, 'mine.yaml'), SERVICE + (keys.startsWith('client:') ? '' : CLIENT) + keys)
  return session(['--mode', './mine.yaml'], commands, dir)
}

describe.runIf(process.platform === 'linux').concurrent('the final reads of a service', () => {
  it('ask a node that no client has read', async () => {
    const out = await service('', PUT, 'get city via=n1', 'check linearizable')
    expect(out).toMatch(/linearizable: invalid$/m)
  })

  it.each([
    ['nothing-lost', 'put k 1'],
    ['set', 'append k ,a'],
    ['set-full', 'append k ,a'],
    ['counter', 'add k 1'],
  ])('make %s find the one node that has lost its data', async (check, write) => {
    const commands = [`${write} via=n1 timeout=30s`, 'check', 'restart n2', 'check']
    const out = await service(`env: { COPY_AFTER_MS: "0" }\ncheck: ${check}`, ...commands)
    expect(out).toMatch(new RegExp(`${check}: valid$.*${check}: invalid$.*unchanged after.*differ on k: n1 n3 \\| n2`, 'ms'))
  })

  it.each([
    ['nothing-lost', 'put k 1'],
    ['counter', 'add k 1'],
  ])('let %s wait for a late copy', async (check, write) => {
    const out = await service(`env: { COPY_AFTER_MS: "6000" }\ncheck: ${check}`, `${write} via=n1 timeout=30s`, 'check')
    expect(out).toMatch(new RegExp(`${check}: valid$`, 'm'))
  })

  it('call nothing lost while the servers have not settled, or a fault keeps a write from a node', async () => {
    const unsettled = await service('settled: { run: ["false"], within: 1s }\ncheck: nothing-lost', PUT, 'check')
    expect(unsettled).toMatch(/nothing-lost: unknown\n.*missing from a read, but may still arrive: the lab timed out after 1 s/m)
    const cut = await service('check: nothing-lost', 'cut n1 | n2', PUT, 'check', 'kill n1', 'check')
    expect(cut).toMatch(
      /nothing-lost: unknown\n.*missing from a read, but may still arrive.*nothing-lost: unknown\n.*a replica that the read did not reach/ms,
    )
  })

  it('go to the leader, as a plain operation does, and find what it has lost', async () => {
    const out = await service(`env: { SERVES: n2 }\n${LEADER}`, 'put city Oslo timeout=30s', 'check', 'restart n2', 'check linearizable')
    expect(out).toMatch(/nothing-lost: valid$.*n1 n3 refused.*ask the leader.*linearizable: valid$.*linearizable: invalid$/ms)
  })

  it('ask only the leader if the file says so', async () => {
    expect(await service(`${LEADER}final-reads: leader`, PUT, 'check')).toMatch(/nothing-lost: valid$.*linearizable: valid$/ms)
    expect(await service('final-reads: leader')).toMatch(/have no leader probe/)
  })

  it('ask again after a refusal', async () => {
    const out = await service('env: { COPY_AFTER_MS: "0", LOADING_MS: "500" }\ncheck: nothing-lost', PUT, 'check')
    expect(out).toMatch(/nothing-lost: valid$/m)
  })

  it('name a silent node, and a key that no node answers', async () => {
    const out = await service('env: { COPY_AFTER_MS: "0", SILENT: n3 }\ncheck: linearizable', PUT, 'check')
    expect(out).toMatch(/linearizable: unknown\n.*n3 did not answer the last reads/m)
    const down = await service('env: { SERVES: n1 }\ncheck: linearizable', PUT, 'kill n1', 'check')
    expect(down).toMatch(/linearizable: unknown\n.*no read was answered.*Type "recover"/m)
  })

  it('give a slow client program the time to start', async () => {
    const client = 'client: [sh, -c, "sleep 6; exec node ./server.mjs client"]\n'
    expect(await service(`${client}nodes: 1\ncheck: nothing-lost`, PUT, 'check')).toMatch(/nothing-lost: valid$/m)
  })
})

describe.concurrent('the final reads of a built-in mode', () => {
  const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
  const BEHIND = ['hold primary -> n3', ...KEYS.map((key) => `put ${key} 1 timeout=30s`)]
  const PRIMARY = ['--mode', 'primary', '--nodes', '3', '--replicas', '1', '--reads', 'any']

  it('do not take a replica that is behind for a lost write', async () => {
    expect(await session(PRIMARY, [...BEHIND, 'check'])).toMatch(/nothing-lost: valid$.*linearizable: valid$/ms)
  })

  it('give a resumed run the values of the primary', async () => {
    const { dir } = await runBuilt(PRIMARY, BEHIND.join('\n'))
    const out = await session(['--resume', 'latest'], ['check'], dir)
    expect(out).toMatch(/resumed from .* 8 keys/)
    expect(out).not.toMatch(/of the earlier run are missing|invalid/)
  })

  it("let Dynamo's check say what it waits for", async () => {
    const writes = ['partition n1 n2 c1 | rest c2', 'put cart eggs as=c1 timeout=30s', 'put cart milk as=c2 timeout=30s']
    const out = await session(['--mode', 'dynamo'], [...writes, 'heal', 'wait 3s', 'get cart', 'check'])
    expect(out).toMatch(/the check waits for converged: .*converged: valid$/ms)
  })
})

describe.concurrent("the final reads of a user's protocol", () => {
  function check(request: string, roles: string): Promise<string> {
    const dir = freshFolder()
    const source = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const store = p.role({ disk: { values: {} } }, { request(me, op) { me.reply(op, applyOp(me.disk.values, op)) } })
const other = p.role({ disk: { values: {} } }, { request(me, op) { ${request} } })
export default p.define({ nodes: 3, roles: ${roles}, operations: ['get', 'put'] })`
    writeFileSync(join(dir, 'mine.js'), source)
    return session(['--mode', './mine.js'], ['put city Oslo timeout=30s', 'check'], dir)
  }

  it.each([
    ['answer without the write', 'me.reply(op, applyOp(me.disk.values, op))', '{ n1: store, n: other }', 'invalid'],
    ['redirect', "me.redirect(op, 'n1')", '{ n1: store, n: other }', 'valid'],
    ['ignore reads', '', '{ n1: store, n: other }', 'valid'],
    ['all redirect to a helper', "me.redirect(op, 'v0')", '{ v0: store, n: other }', 'valid'],
  ])('judge nodes that %s', async (_, request, roles, verdict) => {
    expect(await check(request, roles)).toContain(`linearizable: ${verdict}`)
  })
})

describeWith('postgres', 'the final reads with reads=standby', () => {
  const POSTGRES = ['--mode', 'postgres', '--reads', 'standby']

  it('do not call a commit lost that a standby has yet to replay', async () => {
    expect(await session([...POSTGRES, '--apply-delay', '10s'], [PUT, 'check nothing-lost'])).toContain('nothing-lost: valid')
  })

  it('find a write that only a diverged standby has', async () => {
    const diverge = ['cut n1 | n2', PUT, 'expect lag(n3) = 0 within 30s', 'kill n1', 'promote n2', 'heal']
    expect(await session(POSTGRES, [...diverge, 'check nothing-lost'])).toContain('nothing-lost: invalid')
  })
})

describeWith('redis', 'a Sentinel client', () => {
  it('passes over a Sentinel that names a replica', async () => {
    const failOver = [
      'cut s1 | n1 n2 n3 s2 s3',
      'kill n1',
      'expect epoch > 0 within 60s',
      'restart n1',
      'expect role(n1) = replica within 60s',
    ]
    const read = ['cut n1 | n2 n3', 'put city Bergen via=primary timeout=30s', 'get city as=c1 timeout=30s']
    expect(await session(['--mode', 'redis', '--preset', 'fast'], [...failOver, ...read])).toMatch(/^Bergen$/m)
  })
})
