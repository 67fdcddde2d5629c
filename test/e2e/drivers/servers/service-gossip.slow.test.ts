/** Compares a toy that gossips over UDP in the lab with the same toy on plain sockets. */
import { once } from 'node:events'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, onTestFinished, test } from 'vitest'
import { RunAddresses } from '../../../../src/network/tcp/run-addresses.ts'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'

const FOLDER = join(ROOT, 'test/fixtures/gossip')

async function runLab(flaw, commands) {
  const lab = `---\nmode: ${FOLDER}/service.yaml\nflaw: ${flaw}\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
  const { code, out, err } = await runBuilt(['run', '-', '--json', '-'], lab)
  const { checks } = JSON.parse(out).suites[0]
  return { code, err, verdict: checks.find(({ name }) => name === 'linearizable')?.verdict }
}

/** Starts both servers without a relay, and returns a function that sends one a request. n1 sends its pings to a host without a server. */
async function startWithoutWayToN2(flaw) {
  const addresses = await RunAddresses.claim()
  onTestFinished(() => addresses.release())
  const [clientPort, gossipPort] = [await addresses.freePort(17_411), await addresses.freePort(17_412)]
  for (const [id, peer] of Object.entries({ n1: 'n3', n2: 'n1' })) {
    const args = [addresses.real(id), clientPort, gossipPort, addresses.real(peer), flaw].map(String)
    const server = execa(process.execPath, [join(FOLDER, 'server.mjs'), ...args], { reject: false })
    onTestFinished(() => void server.kill())
    await once(server.stdout, 'data')
  }
  return async (id, request, signal) =>
    (await fetch(`http://${addresses.real(id)}:${clientPort}`, { method: 'POST', body: JSON.stringify(request), signal })).json()
}

describe.runIf(process.platform === 'linux')('a toy that gossips', () => {
  const PUT = { f: 'put', key: 'city', value: 'Oslo' }

  test('with the flaw, acknowledges a write that a one-way cut keeps from its peer, in the lab and on plain sockets', async () => {
    const ask = await startWithoutWayToN2('trusts-pings')
    expect([(await ask('n1', PUT)).type, (await ask('n2', { f: 'get', key: 'city' })).value]).toEqual(['ok', null])
    const lab = await runLab('trusts-pings', [
      'cut n1 -> n2',
      'put city Oslo via=n1 timeout=20s\nok',
      'get city via=n2 timeout=20s',
      'heal',
    ])
    expect(lab, lab.err).toMatchObject({ code: 1, verdict: 'invalid' })
  })

  test('without the flaw, does not acknowledge it, and is valid', async () => {
    const ask = await startWithoutWayToN2('none')
    await expect(ask('n1', PUT, AbortSignal.timeout(500))).rejects.toMatchObject({ name: 'TimeoutError' })
    const lab = await runLab('none', [
      'cut n1 -> n2',
      'put city Oslo via=n1 timeout=500ms\nunknown*',
      'get city via=n2 timeout=20s',
      'expect metric(links-datagrams-dropped) > 0 within 20s',
      'heal',
      'link n1 | n2 dup=100% delay=5ms',
      'put city Bergen via=n1 timeout=20s\nok',
      'expect metric(links-duplicated) > 0',
      'get city via=n2 timeout=20s\nBergen',
    ])
    expect(lab, lab.err).toMatchObject({ code: 0, verdict: 'valid' })
  })
})
