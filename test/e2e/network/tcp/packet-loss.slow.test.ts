/** A cut drops the packets of a user's program. The kernel's retransmission timers are the evidence. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { readRetransmissions } from '../../../../src/network/tcp/socket-table.ts'
import { type LinkRules, OPEN_LINK } from '../../../../src/network/types.ts'
import { openRelay, type Peer, until } from '../../../network/tcp/relay-harness.ts'

async function openProgram() {
  const harness = await openRelay()
  const { relay, dial, accepted } = harness
  relay.packetLoss.addCaller('c1')
  const address = await relay.routeProgram('c1', 'n1')
  const program = dial(address)
  await until(() => expect(accepted.n1).toHaveLength(1))
  const setLink = (rules: Partial<LinkRules>) => relay.apply([{ from: 'c1', to: 'n1', rules: { ...OPEN_LINK, ...rules } }])
  return { ...harness, address, program, server: accepted.n1[0] as Peer, setLink }
}

async function isRetransmitting({ socket }: Peer): Promise<boolean> {
  const all = await readRetransmissions()
  return all.some(({ local }) => local.host === socket.localAddress && local.port === socket.localPort)
}

const untilLost = (peer: Peer) => until(async () => expect(await isRetransmitting(peer)).toBe(true))
const untilConnected = ({ socket }: Peer) => until(() => expect(socket.readyState).toBe('open'))

test('a cut drops data in both directions and new connections, and all arrive after the heal', async () => {
  const { relay, program, server, address, dial, setLink } = await openProgram()
  await setLink({ cut: true })
  program.socket.write('request')
  server.socket.write('notice')
  const late = dial(address)
  await untilConnected(dial(await relay.route('c1', 'n1')))
  for (const peer of [program, server, late]) await untilLost(peer)
  await setLink({})
  await relay.packetLoss.awaitRetransmissions(new AbortController().signal)
  for (const peer of [program, server, late]) expect(await isRetransmitting(peer)).toBe(false)
  await until(() => expect([server.text, program.text]).toEqual(['request', 'notice']))
  expect(relay.packetLoss.caveat).toBeNull()
})

test('after the heal, a server learns that the program gave up', async () => {
  const { program, server, setLink } = await openProgram()
  await setLink({ cut: true })
  program.socket.resetAndDestroy()
  await setLink({})
  await until(() => expect(server.ending).toBe('ECONNRESET'))
})

test('a dead server is silent behind a cut, and refuses after it', async () => {
  const { relay, address, dial, setLink } = await openProgram()
  await relay.closeFronts('n1')
  await setLink({ cut: true })
  await untilLost(dial(address))
  await setLink({})
  const refused = dial(address)
  await until(() => expect(refused.ending).toBe('ECONNREFUSED'))
})

test('the writer address is silent only while its target is cut off', async () => {
  const { relay, port, dial, accepted, setLink } = await openProgram()
  let to = 'n1'
  const writer = await relay.routeByRole('c1', { name: 'writer', members: () => [to], choose: () => ({ to, port }) }, port)
  await setLink({ cut: true })
  await untilLost(dial(writer))
  to = 'n2'
  await until(() => expect(accepted.n2).toHaveLength(1))
})

test('a front accepts during a cut, which is noted, then drops packets, and forgets a caller that gives up', async () => {
  const { relay, dial, setLink } = await openProgram()
  relay.addInProcessCaller('c1')
  await setLink({ cut: true })
  const caller = dial(relay.addresses.front('n1'))
  await until(() => expect(relay.packetLoss.caveat).toContain('c1 connected to n1 during a cut, because that address must stay open'))
  await relay.packetLoss.update()
  caller.socket.write('request')
  await untilLost(caller)
  caller.socket.destroy()
  await setLink({})
  expect((await relay.trace()).records).toContainEqual(expect.objectContaining({ type: 'connect', fate: 'cut' }))
})

test('without perl, a cut only holds the bytes, and says so once', async () => {
  vi.stubEnv('PATH', '/nonexistent')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { program, server, address, dial, warnings, setLink } = await openProgram()
  expect(warnings).toEqual([])
  await setLink({ cut: true })
  program.socket.write('request')
  await untilConnected(dial(address))
  expect(server.text).toBe('')
  await setLink({})
  await until(() => expect(server.text).toBe('request'))
  expect(warnings).toEqual([expect.stringContaining('the program perl cannot run')])
})
