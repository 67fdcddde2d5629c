import { expect, test } from 'vitest'
import { SessionTracker } from '../../../../src/drivers/servers/postgres/demotion/session-tracker.ts'
import { encode, UNTYPED, unsigned } from '../../../../src/drivers/servers/postgres/demotion/wire.ts'

const SSL_REQUEST = encode(UNTYPED, unsigned(80_877_103, 4))
const startup = (...parameters: string[]): Buffer => encode(UNTYPED, unsigned(3 << 16, 4), 'user', 'lab', ...parameters, '')
const ready = (status = 'I'): Buffer => encode('Z', Buffer.from(status))
const parse = (name: string, sql: string): Buffer => encode('P', name, sql, unsigned(0, 2))

/** Each function passes its messages byte by byte, and returns whether the session is idle then. */
function track() {
  const tracker = new SessionTracker()
  const pass =
    (side: 'onSent' | 'onReceived') =>
    (...messages: Buffer[]): boolean => {
      for (const byte of Buffer.concat(messages)) tracker[side](Buffer.of(byte))
      return tracker.isIdle
    }
  return { tracker, send: pass('onSent'), receive: pass('onReceived') }
}

function loggedIn() {
  const session = track()
  session.send(startup())
  session.receive(ready())
  return session
}

test('a session is idle after its login, which may follow a refused request for TLS', () => {
  const { tracker, send, receive } = track()
  expect([send(SSL_REQUEST), receive(Buffer.from('N')), send(startup('database', 'shop'))]).toEqual([false, false, false])
  expect(receive(encode('K', unsigned(4711, 4), unsigned(0, 4)), ready())).toBe(true)
  expect([tracker.pid, Object.fromEntries(tracker.parameters)]).toEqual([4711, { user: 'lab', database: 'shop' }])
})

test('a session is busy until each pipelined request is answered, and in a transaction or a message', () => {
  const { send, receive } = loggedIn()
  expect([send(encode('Q', 'a'), parse('', 'b'), encode('S')), receive(ready()), receive(ready())]).toEqual([false, false, true])
  for (const status of ['T', 'E', 'I']) expect([send(encode('Q', 'a')), receive(ready(status))]).toEqual([false, status === 'I'])
  expect([send(parse('', 'a'), encode('H')), receive(encode('1')), send(encode('S')), receive(ready())]).toEqual([
    false,
    false,
    false,
    true,
  ])
  expect(send(encode('Q', 'a').subarray(0, 3))).toBe(false)
})

test('a session is idle again after COPY FROM STDIN in either protocol', () => {
  const { send, receive } = loggedIn()
  const copy = [encode('d', 'row'), encode('c')]
  expect([send(encode('Q', 'COPY'), ...copy), receive(ready())]).toEqual([false, true])
  expect([send(encode('E'), encode('S'), ...copy), send(encode('S')), receive(ready())]).toEqual([false, false, true])
})

test('the unnamed statement lasts until a simple query, and custom parameters are noted', () => {
  const { tracker, send } = loggedIn()
  send(parse('', "SELECT set_config('app.user', $1, false)"), parse('named', 'SELECT 2'))
  expect(String(tracker.unnamedStatement)).toContain('app.user')
  send(encode('Q', 'set session app.tenant = 1; SET work_mem = 100'))
  expect([tracker.unnamedStatement, [...tracker.customParameters]]).toEqual([null, ['app.user', 'app.tenant']])
})

test.each([
  ['TLS', SSL_REQUEST, 'S'],
  ['replication', startup('replication', 'database'), ''],
  ['a cancel request', encode(UNTYPED, unsigned(80_877_102, 4), Buffer.alloc(8)), ''],
  ['a message that is too short', Buffer.alloc(9), ''],
  ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n'), ''],
])('a connection with %s is never idle', (_name, request, answer) => {
  const { send, receive } = track()
  expect([send(request), receive(Buffer.from(answer), ready())]).toEqual([false, false])
})
