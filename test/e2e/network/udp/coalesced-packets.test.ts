/** Tests that the relay treats each datagram of a coalesced packet on its own, with real sockets in one thread. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { OPEN_LINK } from '../../../../src/network/types.ts'
import { unpackTrace } from '../../../../src/network/udp/datagram-trace.ts'
import { Relay } from '../../../../src/network/udp/relay.ts'
import { PacketWriter, readPacket } from '../../../../src/runtime/process/udp/packet.ts'
import { RelaySocket } from '../../../../src/runtime/process/udp/relay-socket.ts'
import { RunClock } from '../../../../src/util/io/run-clock.ts'
import { openPeer } from '../../../network/udp/udp-peer.ts'
import { until } from '../../../wait.ts'

const CLIENTS = ['l1', 'l2', 'l3']

let relay: Relay
/** The socket of n1, and the one that the clients share. */
let node: RelaySocket
let clients: RelaySocket
let ports: Record<string, number>
let received: string[]

beforeEach(async () => {
  relay = new Relay('1', new RunClock())
  ;[node, clients] = await Promise.all([RelaySocket.open(), RelaySocket.open()])
  ports = {}
  received = []
  for (const id of ['n1', ...CLIENTS]) {
    ports[id] = await relay.open(id)
    relay.attach(id, socketOf(id).port)
    socketOf(id).listen(ports[id], id, {
      receive: (from, bytes) => received.push(`${idOf(from)}>${id} ${Buffer.from(bytes).toString().trim()}`),
      isVirtualPort: (port) => idOf(port) !== undefined,
      fail: (error) => received.push(error.message),
    })
  }
})

afterEach(() => Promise.all([relay.close(), node.close(), clients.close()]))

const socketOf = (id) => (id === 'n1' ? node : clients)
const idOf = (port) => Object.keys(ports).find((id) => ports[id] === port)

function send(from, to, text, socket = socketOf(from)) {
  socket.schedule(() => socket.send(ports[from], ports[to], Buffer.from(text)))
}

it("applies each link's rules, counters and trace to each datagram of a packet", async () => {
  relay.apply([
    { from: 'n1', to: 'l1', rules: { ...OPEN_LINK, cut: true } },
    { from: 'n1', to: 'l2', rules: { ...OPEN_LINK, hold: true } },
  ])
  for (const id of CLIENTS) send('n1', id, `for ${id}`)
  await until('the datagram on the open link', () => received.length === 1)
  expect(relay.release()).toEqual({ passed: 1 })
  await until('the held datagram', () => received.length === 2)
  expect(received).toEqual(['n1>l3 for l3', 'n1>l2 for l2'])
  expect(relay.counters()).toMatchObject({
    'n1>l1': { passed: 0, dropped: { cut: 1 } },
    'n1>l2': { passed: 1, bytes: 6 },
    'n1>l3': { passed: 1, bytes: 6 },
  })
  const { records } = unpackTrace(relay.takeTrace())
  expect(records.map(({ to, fate, bytes }) => `${to} ${fate} ${bytes}`)).toEqual(['l1 cut 6', 'l3 passed 6', 'l2 passed 6'])
})

it('the datagrams of one iteration reach a process in one packet', async () => {
  const peer = await openPeer()
  const packets = []
  peer.socket.on('message', (packet) => {
    const senders = []
    readPacket(packet, (from) => senders.push(idOf(from)))
    packets.push(senders)
  })
  relay.attach('n1', peer.port)
  for (const id of CLIENTS) send(id, 'n1', 'request')
  await until('a packet', () => packets.length > 0)
  await peer.close()
  expect(packets).toEqual([CLIENTS])
})

async function reopenNodeWithSmallBuffer() {
  await node.close()
  vi.stubEnv('SPLITBRAIN_SOCKET_BUFFER', '212992')
  node = await RelaySocket.open()
  vi.unstubAllEnvs()
}

it("with small socket buffers, a datagram for a node goes to that node's virtual port", async () => {
  await reopenNodeWithSmallBuffer()
  const [own, other] = await Promise.all([openPeer(), openPeer()])
  node.listen(own.port, 'n1', null)
  node.schedule(() => {
    node.send(own.port, other.port, Buffer.from('for a node'), true)
    node.send(own.port, ports.l1, Buffer.from('for a client'))
  })
  await until('both packets', () => own.got.length + other.got.length === 2)
  await Promise.all([own.close(), other.close()])
  expect([own.got[0]?.text, other.got[0]?.text]).toEqual([expect.stringMatching(/for a client$/), expect.stringMatching(/for a node$/)])
})

it('a burst that the rate limit spreads out arrives whole and in order', async () => {
  await reopenNodeWithSmallBuffer()
  node.listen(ports.n1, 'n1', null)
  relay.attach('n1', node.port)
  // The 40 large datagrams exceed the limit on one burst, but fit Linux's default buffer even if this thread stalls.
  const texts = Array.from({ length: 60 }, (_, i) => `${i}`.padEnd(i % 3 === 0 ? 10 : 7_000))
  for (const [i, text] of texts.entries()) send('n1', CLIENTS[i % 2], text)
  await until('every datagram', () => received.length === texts.length)
  expect(received).toEqual(texts.map((_, i) => `n1>${CLIENTS[i % 2]} ${i}`))
})

it('a process cannot send in the name of an endpoint of another process', async () => {
  send('n1', 'l1', 'forged', clients)
  send('l2', 'l1', 'real')
  await until('the real datagram', () => received.length > 0)
  expect([received, relay.strangers]).toEqual([['l2>l1 real'], 1])
})

it('detaching one endpoint leaves the others on its socket attached', async () => {
  relay.detach('l1')
  send('n1', 'l1', 'lost')
  send('n1', 'l2', 'kept')
  await until('the datagram for l2', () => received.length > 0)
  expect(received).toEqual(['n1>l2 kept'])
  expect(relay.counters()['n1>l1']).toMatchObject({ dropped: { unmapped: 1 } })
})

it('a datagram for a closed client that had the same real port does not cost the others in its packet', async () => {
  relay.attach('l1', node.port)
  send('l2', 'l1', 'late')
  send('l2', 'n1', 'kept')
  await until('the datagram for n1', () => received.length > 0)
  expect([received, node.dropped.record]).toEqual([['l2>n1 kept'], { unmapped: 1 }])
})

it('datagrams that are paced for an exited process do not reach its successor, where newer ones could overtake them', async () => {
  relay.apply([{ from: 'l1', to: 'n1', rules: { ...OPEN_LINK, hold: true } }])
  // Each round waits for the relay, so that its socket buffer cannot overflow. Pacing lets only a few of the 400 leave at once.
  for (let round = 1; round <= 20; round++) {
    for (let i = 0; i < 20; i++) send('l1', 'n1', 'held'.padEnd(7_000))
    send('l1', 'l2', 'sent')
    await until('the round', () => received.length === round)
  }
  const successor = await openPeer()
  relay.release()
  relay.attach('n1', successor.port)
  const settled = ({ passed, dropped }) => passed + (dropped.unmapped ?? 0)
  await until('every held datagram', () => settled(relay.counters()['l1>n1']) === 400)
  await successor.close()
  expect(successor.got).toEqual([])
})

it('a process drops and counts a packet that did not come from the relay', async () => {
  const stranger = await openPeer()
  const writer = new PacketWriter()
  writer.add(ports.l1, ports.n1, Buffer.from('past the relay'))
  stranger.socket.send(writer.take(), node.port, '127.0.0.1')
  await until('the count', () => node.dropped.record['unknown-sender'] === 1)
  await stranger.close()
  expect(received).toEqual([])
})
