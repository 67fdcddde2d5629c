import { createSocket } from 'node:dgram'
import { describe, expect, onTestFinished, test } from 'vitest'
import { MAX_SENDER_SOCKETS } from '../../../src/network/datagrams/stand-ins.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import { readUdpTableSync } from '../../../src/network/tcp/socket-table.ts'
import { TcpRelay } from '../../../src/network/tcp/tcp-relay.ts'
import { OPEN_LINK } from '../../../src/network/types.ts'
import { until } from '../tcp/relay-harness.ts'

/** A socket that records what it receives. With `echoes`, it replies to the source address. */
function peer(address, port = 0, { echoes = false } = {}) {
  const socket = createSocket('udp4')
  socket.bindSync({ address, port })
  const texts = []
  const sources = []
  socket.on('message', (bytes, from) => {
    texts.push(String(bytes))
    sources.push(`${from.address}:${from.port}`)
    if (echoes) socket.send(`re ${bytes}`, from.port, from.address)
  })
  const close = () => socket[Symbol.asyncDispose]()
  onTestFinished(close)
  return { socket, texts, sources, close, has: (...expected) => until(() => expect(texts).toEqual(expected)) }
}

async function openRelay() {
  const warnings = []
  const relay = await TcpRelay.open({
    seed: 'test',
    carriesDatagrams: true,
    nowMs: () => performance.now(),
    onWarning: (text) => warnings.push(text),
  })
  onTestFinished(() => relay.close())
  const { addresses } = relay
  const port = await addresses.freePort(17_000)
  const plan = new NetworkPlan()
  const add = (id) => {
    plan.addEndpoint(id)
    relay.addMember(id, [port])
  }
  for (const id of ['n1', 'n2', 'n3']) add(id)
  plan.addEndpoint('c1')
  const counters = async (link) => (await relay.report()).links[link]
  return {
    relay,
    addresses,
    port,
    warnings,
    add,
    counters,
    server: (id, options) => peer(addresses.real(id), port, options),
    send: ({ socket }, text, to) => socket.send(text, port, addresses.front(to)),
    hasDropped: (link, dropped) => until(async () => expect((await counters(link))?.dropped).toEqual(dropped)),
    change(edit) {
      edit(plan)
      return relay.apply(plan.takeUpdates())
    },
  }
}

describe.runIf(process.platform === 'linux')('the datagram relay', () => {
  test("passes a datagram on from the sender's front, and counts it", async () => {
    const { relay, addresses, port, server, send, counters } = await openRelay()
    const [n1, n2] = [server('n1'), server('n2', { echoes: true })]
    send(n1, 'ping', 'n2')
    await n1.has('re ping')
    expect([n2.sources, n1.sources]).toEqual([[`${addresses.front('n1')}:${port}`], [`${addresses.front('n2')}:${port}`]])
    expect(await counters('n1>n2')).toMatchObject({ passed: 1, bytes: 4, datagrams: { passed: 1, dropped: 0 } })
    expect(await relay.trace()).toMatchObject({ records: [{ type: 'datagram' }, { type: 'datagram' }], totals: [['datagram', 2, 0]] })
  })

  test.for(['its real address', 'no address'])('a one-way cut drops only the reply to another port, bound to %s', async (binding) => {
    const { relay, addresses, server, send, change, hasDropped } = await openRelay()
    relay.setProcess('n1', process.pid)
    const [n1, n2] = [peer(binding === 'no address' ? '0.0.0.0' : addresses.real('n1')), server('n2', { echoes: true })]
    await change((plan) => plan.cut(['n2'], ['n1'], true))
    send(n1, 'first', 'n2')
    await hasDropped('n2>n1', { cut: 1 })
    await change((plan) => plan.heal())
    expect(relay.touched()).toMatchObject({ 'n2>n1': { cut: 1 } })
    send(n1, 'second', 'n2')
    await n1.has('re second')
    expect(n2.texts).toEqual(['first', 'second'])
  })

  test("a port that has passed to another member is that member's", async () => {
    const { relay, server, send, change, hasDropped } = await openRelay()
    const [n3, first] = [server('n3'), peer('0.0.0.0')]
    relay.setProcess('n1', process.pid)
    await change((plan) => plan.isolate(['n2']))
    send(first, 'of n1', 'n3')
    await n3.has('of n1')
    const { port } = first.socket.address()
    await first.close()
    relay.setProcess('n1', null)
    relay.setProcess('n2', process.pid)
    send(peer('0.0.0.0', port), 'of n2', 'n3')
    await hasDropped('n2>n3', { cut: 1 })
  })

  test.for(['n1', 'c1'])('a socket of %s that is connected to a pair address gets its reply', async (id) => {
    const { relay, port, server, change, hasDropped } = await openRelay()
    server('n2', { echoes: true })
    const caller = peer('0.0.0.0')
    caller.socket.connectSync(port, await relay.route(id, 'n2'))
    caller.socket.send('ping')
    await caller.has('re ping')
    await change((plan) => plan.cut([id], ['n2'], true))
    caller.socket.send('lost')
    await hasDropped(`${id}>n2`, { cut: 1 })
  })

  test.for([{ duplicate: 0.01 }, { delayMs: 1 }])('an unknown sender is reported, and dropped during the fault %o', async (rules) => {
    const { relay, server, send, change, warnings } = await openRelay()
    const [stranger, n2] = [peer('0.0.0.0'), server('n2', { echoes: true })]
    await change((plan) => plan.link(['n1'], ['n2'], true, rules))
    for (const text of ['lost', 'lost too']) send(stranger, text, 'n2')
    await until(async () => expect((await relay.report()).strangers).toBe(2))
    await change((plan) => plan.clearLinks())
    send(stranger, 'later', 'n2')
    await stranger.has('re later')
    expect([n2.texts, warnings.length]).toEqual([['later'], 1])
  })

  test("an unknown sender's reply to a client is dropped during a fault of that client", async () => {
    const { relay, port, server, change, warnings } = await openRelay()
    const [client, n1] = [peer('0.0.0.0'), server('n1')]
    client.socket.send('ping', port, await relay.route('c1', 'n1'))
    await n1.has('ping')
    await change((plan) => plan.cut(['n1'], ['c1'], true))
    const [host, replyPort] = n1.sources[0].split(':')
    peer('0.0.0.0').socket.send('pong', Number(replyPort), host)
    await until(() => expect(warnings).toHaveLength(1))
    expect((await relay.trace()).totals).toEqual([['datagram', 2, 1]])
  })

  test('duplicates, loses, limits and holds', async () => {
    const { relay, server, send, change, counters, hasDropped } = await openRelay()
    const [n1, n2, n3] = [server('n1'), server('n2'), server('n3')]
    await change((plan) => {
      plan.link(['n1'], ['n2'], true, { duplicate: 1 })
      plan.link(['n2'], ['n1'], true, { loss: 1 })
      plan.link(['n3'], ['n1'], true, { rate: 1 })
      plan.hold(['n1'], ['n3'], true)
    })
    send(n1, 'twice', 'n2')
    send(n2, 'lost', 'n1')
    send(n1, 'held', 'n3')
    for (const _ of [1, 2]) send(n3, Buffer.alloc(40_000), 'n1')
    await Promise.all([n2.has('twice', 'twice'), hasDropped('n2>n1', { loss: 1 }), hasDropped('n3>n1', { rate: 1 })])
    await until(async () => expect(await counters('n1>n3')).toMatchObject({ held: 1, passed: 0 }))
    expect(await relay.release()).toEqual({ passed: 1 })
    await n3.has('held')
  })

  test.for(['delayMs', 'distanceMs'])('delays by %s', async (rule) => {
    const { relay, server, send } = await openRelay()
    const [n1, n2] = [server('n1'), server('n2')]
    await relay.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, [rule]: 30 } }])
    send(n1, 'late', 'n2')
    await n2.has('late')
    const [{ time, left }] = (await relay.trace()).records
    expect(Math.round((left - time) / 1e6)).toBeGreaterThanOrEqual(30)
  })

  test('reaches a member that is added later, and one that has restarted', async () => {
    const { relay, add, server, send, hasDropped } = await openRelay()
    add('n4')
    const [n1, n4] = [server('n1'), server('n4')]
    send(n1, 'first', 'n4')
    await n4.has('first')
    await n4.close()
    await relay.closeFronts('n4')
    send(n1, 'lost', 'n4')
    await hasDropped('n1>n4', { unmapped: 1 })
    await relay.openFronts('n4')
    const restarted = server('n4')
    send(n1, 'second', 'n4')
    await restarted.has('second')
  })

  test("a datagram to a dead member's real address is a leak", async () => {
    const { relay, addresses, port, server, send, change } = await openRelay()
    const [n1, n2] = [server('n1'), server('n2')]
    await change((plan) => plan.isolate(['n3']))
    send(n1, 'join', 'n2')
    await n2.has('join')
    await n2.close()
    await relay.closeFronts('n2')
    expect((await relay.checkBypass()).kind).toBe('clean')
    n1.socket.send('ping', port, addresses.real('n2'))
    await until(async () => expect((await relay.checkBypass()).kind).toBe('leak'))
  })

  test('keeps a bounded number of sockets for senders, and none after its end', async () => {
    const { relay, addresses, port, server } = await openRelay()
    const n2 = server('n2')
    const atFronts = () => readUdpTableSync().filter(({ local }) => local.host.startsWith(`${addresses.prefix}2.`))
    for (let i = 0; i < MAX_SENDER_SOCKETS + 10; i++) {
      const socket = createSocket('udp4')
      socket.bindSync({ address: addresses.real('n1'), port: 18_000 + i })
      socket.send('', port, addresses.front('n2'))
      await new Promise((resolve) => n2.socket.once('message', resolve))
      socket.close()
    }
    // The kernel may skip a row while other programs change the table.
    await until(() => expect(atFronts().filter(({ local }) => local.port !== port)).toHaveLength(MAX_SENDER_SOCKETS))
    await relay.close()
    expect(atFronts()).toEqual([])
  })
})
