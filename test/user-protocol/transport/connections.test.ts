import { describe, expect, test } from 'vitest'
import { twoNodes } from './object-cluster.ts'

const WATCH = `c.on('open', () => note('open')).on('message', (data) => note(data)).on('error', (error) => note(error.code))
  .on('close', (code, reason) => note([code, reason, c.readyState]));`
const ACCEPT = `accept(_, c) { note('accepted'); ${WATCH} }`
const connect = (then = '', options = ''): string => `const c = me.connect('n2'${options}); ${WATCH} ${then}`
const BROKEN = [1006, '', 3]

test('the peer sees a close after the data, even if the network reverses them', async () => {
  const lab = await twoNodes(connect(`c.onopen = () => { c.send('a'); c.send({ b: 1 }); c.close(4000, 'bye'); c.send('late') }`), ACCEPT)
  while (lab.packets.length > 0) for (const packet of lab.packets.splice(0).reverse()) lab.deliver(packet)
  expect(lab.notes('n2')).toEqual(['accepted', 'a', { b: 1 }, [4000, 'bye', 3]])
  expect(lab.notes('n1')).toEqual(['open', [4000, 'bye', 3]])
  expect(lab.timers()).toEqual([])
})

test('an idle connection has no timers', async () => {
  const lab = await twoNodes(connect(`c.send('a')`), ACCEPT)
  lab.settle()
  expect(lab.notes('n2')).toEqual(['accepted', 'a'])
  expect(lab.timers()).toEqual([])
})

test.each([
  ['', 60_000],
  [', { timeoutMs: 2000 }', 2000],
])('a partition stalls a connection, and then breaks it%s', async (options, timeoutMs) => {
  for (const [ms, seen] of [
    [timeoutMs - 1500, ['a']],
    [timeoutMs, ['ETIMEDOUT', BROKEN]],
  ] as const) {
    // The accepting end sends, since it learns the option from its peer.
    const lab = await twoNodes(connect('', options), `accept(_, c) { ${WATCH} setTimeout(() => c.send('a'), 100) }`)
    lab.settle()
    lab.partition(100 + ms)
    lab.wait(1000)
    expect([...lab.notes('n1'), ...lab.notes('n2')]).toEqual(['open', ...seen])
  }
})

test('connecting to a node that is down fails', async () => {
  const lab = await twoNodes(connect(), ACCEPT)
  lab.partition(4900)
  expect(lab.notes('n1')).toEqual([])
  lab.partition(100)
  expect(lab.notes('n1')).toEqual(['ETIMEDOUT', BROKEN])
  expect(lab.timers()).toEqual([])
})

test.each([
  ['n1', 'n2', 'accepted'],
  ['n2', 'n1', 'open'],
])('a restart of %s breaks an idle connection, also during a partition', async (restarted, other, first) => {
  const lab = await twoNodes(connect(), ACCEPT)
  lab.settle()
  lab.start(restarted, 2)
  lab.partition(3000)
  lab.wait(1000)
  expect(lab.notes(other)).toEqual([first, 'ECONNRESET', BROKEN])
  expect(lab.timers()).toEqual([])
})

test('a replay of all messages opens no second connection, before or after a restart', async () => {
  const lab = await twoNodes(connect(`c.send('a'); c.close()`), ACCEPT)
  const all = []
  for (let packet = lab.packets.shift(); packet !== undefined; packet = lab.packets.shift()) {
    all.push(packet)
    lab.deliver(packet)
  }
  for (const incarnation of [2, 3]) {
    lab.packets.push(...all)
    lab.settle()
    lab.start('n2', incarnation)
  }
  expect(lab.notes('n2')).toEqual(['accepted', 'a', [1005, '', 3]])
})

test.each([
  ['close before it opens', 'c.close()', ['ECONNABORTED', BROKEN], []],
  ['terminate', `c.onopen = () => { c.send('a'); c.terminate() }`, ['open', BROKEN], ['accepted', 'a', BROKEN]],
  ['ping', `c.on('pong', () => note('pong')).ping()`, ['open', 'pong'], ['accepted']],
])('%s', async (_, then, own, peer) => {
  const lab = await twoNodes(connect(then), ACCEPT)
  lab.settle()
  expect([lab.notes('n1'), lab.notes('n2'), lab.timers()]).toEqual([own, peer, []])
})

test('a node can connect to itself', async () => {
  const lab = await twoNodes(`me.connect(me.id, { url: '/room' }).send('a')`, `accept(_, c, from) { note([c.url, from]); ${WATCH} }`)
  expect(lab.notes('n1')).toEqual([['/room', 'n1'], 'a'])
})

test('create can await the events of a browser or of ws, and bytes are copied when they are sent', async () => {
  const lab = await twoNodes(
    `const c = me.connect('n2')
     await (await import('node:events')).once(c, 'open')
     const bytes = new Uint8Array([1, 2, 3])
     c.send(bytes.buffer); c.send(new DataView(bytes.buffer, 1)); bytes.fill(0)
     const next = () => new Promise((resolve) => c.addEventListener('message', ({ data }) => resolve(data), { once: true }))
     const first = await next()
     c.binaryType = 'arraybuffer'
     const second = await next()
     note([Buffer.isBuffer(first), [...first], second.constructor === ArrayBuffer, [...new Uint8Array(second)], c.listenerCount('message')])`,
    'accept(_, c) { c.onmessage = ({ data }) => c.send(data) }',
  )
  lab.settle()
  expect(lab.notes('n1')).toEqual([[true, [1, 2, 3], true, [2, 3], 0]])
})

describe('a stream', () => {
  test('carries more than a message can hold, and can answer after the end of the request', async () => {
    const lab = await twoNodes(
      `const s = me.connect('n2').asStream(Duplex).on('connect', () => note('connect')).on('close', () => note('close'))
       for (let at = 0; at < 2000; at++) s.write('x')
       s.end(Buffer.alloc(1_000_000))
       s.on('data', (chunk) => note(String(chunk)))`,
      `accept(_, c) {
        const s = c.asStream(Duplex, { allowHalfOpen: true })
        let size = 0
        s.on('data', (chunk) => (size += chunk.length)).on('end', () => setTimeout(() => s.end(String(size)), 100))
      }`,
    )
    lab.wait(500)
    expect(lab.notes('n1')).toEqual(['connect', '1002000', 'close'])
    expect(lab.timers()).toEqual([])
  })

  test('is destroyed with the error of a break', async () => {
    const lab = await twoNodes(`me.connect('n2').asStream(Duplex).on('error', (error) => note(error.code))`, 'accept() {}')
    lab.settle()
    lab.start('n2', 2)
    lab.settle()
    expect(lab.notes('n1')).toEqual(['ECONNRESET'])
  })
})
