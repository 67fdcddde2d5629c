import { expect, test } from 'vitest'
import { twoNodes } from './object-cluster.ts'

const NOTED = '.then(note, (error) => note({ ...error, message: error.message, isError: error instanceof Error }))'
const ECHO = 'serve: (_, message, from) => (note([message, from]), message.value)'
const call = (rest: string): string => `me.call('n2', { type: 'echo', value: 1 }${rest})${NOTED}`

test('create can await a call, and bytes keep their class', async () => {
  const lab = await twoNodes(
    `const reply = await me.call('n2', { type: 'echo', value: { bytes: Buffer.from('hi') } })
     note([reply.constructor === Object, Buffer.isBuffer(reply.bytes), String(reply.bytes)])`,
    ECHO,
  )
  lab.settle()
  expect(lab.notes('n1')).toEqual([[true, true, 'hi']])
  expect(lab.notes('n2')).toEqual([[{ type: 'echo', value: { bytes: Buffer.from('hi') } }, 'n1']])
  expect(lab.timers()).toEqual([])
})

test('a node can call itself, and no result is undefined', async () => {
  const lab = await twoNodes(`me.call(me.id, { type: 'x' }).then((reply) => note(typeof reply))`, 'serve() {}')
  expect(lab.notes('n1')).toEqual(['undefined'])
})

test('the error of an async handler reaches the caller', async () => {
  const serve = `async serve() { await sleep(100); throw Object.assign(new RangeError('full'), { code: 'FULL', status: 507, db: new Map() }) }`
  const lab = await twoNodes(call(''), serve)
  lab.wait(100)
  expect(lab.notes('n1')).toEqual([{ name: 'RangeError', message: 'full', code: 'FULL', status: 507, remote: true, isError: true }])
})

test.each([
  ['a failed assertion', `serve: (_, m, from, me) => me.assert(false, 'mine')`, /mine/],
  ['a result that is not data', 'serve: () => new Map()', /is a Map/],
  ['a refused function', `serve: () => fetch('http://n1')`, /fetch/],
])('%s fails the step, and does not reach the caller', async (_, serve, why) => {
  const lab = await twoNodes(call(''), serve)
  expect(() => lab.settle()).toThrow(why)
})

test('duplicates are served once, in any order, also across a restart', async () => {
  const lab = await twoNodes(`for (const value of [1, 2]) me.call('n2', { type: 'echo', value })${NOTED}`, ECHO)
  const requests = lab.packets.splice(0).reverse()
  for (const packet of [...requests, ...requests]) lab.deliver(packet)
  lab.start('n2', 2)
  for (const packet of requests) lab.deliver(packet)
  lab.packets.push(...lab.packets)
  lab.settle()
  expect(lab.notes('n2')).toHaveLength(2)
  expect(lab.notes('n1')).toEqual([2, 1])
})

test('a call times out, and its late reply is ignored', async () => {
  const lab = await twoNodes(call(', { timeoutMs: 30_000 }'), ECHO)
  lab.advance(29_999)
  expect(lab.notes('n1')).toEqual([])
  lab.advance(1)
  lab.settle()
  expect(lab.notes('n1')).toMatchObject([{ code: 'ETIMEDOUT' }])
  expect(lab.notes('n2')).toHaveLength(1)
})

test('a signal ends a call', async () => {
  const lab = await twoNodes(
    `for (const signal of [AbortSignal.abort(), AbortSignal.timeout(100)])
       me.call('n2', { type: 'echo' }, { signal, timeoutMs: Infinity }).catch((error) => note(error.name))`,
    ECHO,
  )
  expect(lab.packets).toHaveLength(1)
  lab.partition(100)
  expect(lab.notes('n1')).toEqual(['AbortError', 'TimeoutError'])
})

test('a reply to an earlier incarnation answers no new call', async () => {
  const create = `create(me) {
    note = (value) => void me.disk.notes.push(value)
    if (me.id === 'n1') me.call('n2', { type: 'echo', value: me.incarnation }).then(note)
    return {}
  }`
  const lab = await twoNodes('', `${ECHO}, ${create}`)
  lab.start('n1', 2)
  lab.settle()
  expect(lab.notes('n1')).toEqual([2])
})

test.each([
  [`me.call('n2', { type: 'x' })`, 'receive() {}', /no handler "serve"/],
  [`me.call('n7', { type: 'x' })`, ECHO, /no process "n7"/],
  [`me.call('c1', { type: 'x' })`, ECHO, /no object role/],
  [`me.call(me.peers, { type: 'x' })`, ECHO, /one receiver/],
  [`me.call('n2', 'x')`, ECHO, /with a type/],
  [`me.call('n2', { type: 'x' }, 100)`, ECHO, /must be an object/],
  [`me.call('n2', { type: 'x' }, { timeout: 100 })`, ECHO, /no option "timeout"/],
  [`me.call('n2', { type: 'x' }, { timeoutMs: NaN })`, ECHO, /above 0/],
  [`me.connect('n2')`, ECHO, /no handler "accept"/],
  [`me.connect('n2').send(new Set())`, 'accept() {}', /is a Set/],
])('%s is a mistake', async (code, handlers, why) => {
  await expect(twoNodes(code, handlers)).rejects.toThrow(why)
})

test('a protocol with plumbing of its own may use the same names', async () => {
  const lab = await twoNodes(
    `me.call = me.connect = me.unknown = (message) => me.send('n2', message)
     me.call({ type: 'x', $call: 1 }); me.connect({ type: '$connect' }); me.unknown({ type: '$ack', $replyTo: 1 })`,
    'receive: (_, message) => note(message.type)',
  )
  lab.settle()
  expect(lab.notes('n2')).toEqual(['x', '$connect', '$ack'])
})
