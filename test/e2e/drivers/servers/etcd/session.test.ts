/** Tests the etcd client against a scripted HTTP server: which requests it repeats, and how it reads the gateway's replies. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { Gateway } from '../../../../../src/drivers/servers/etcd/gateway.ts'
import { EtcdSession } from '../../../../../src/drivers/servers/etcd/session.ts'
import type { ClientContext } from '../../../../../src/drivers/servers/types.ts'
import { classifyEtcdError } from '../../../../../src/modes/etcd/error-table.ts'
import type { Operation } from '../../../../../src/protocol/machine.ts'

/** A reply's body. One with `message` is an error, a text is sent as it is, and null closes the connection. */
type Reply = object | string | null

async function scripted(...replies: Reply[]) {
  const requests: { body: Record<string, unknown>; needsLeader: boolean }[] = []
  const server = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString())
    requests.push({ body, needsLeader: 'grpc-metadata-hasleader' in request.headers })
    const reply = replies.shift() ?? null
    if (reply === null) response.destroy()
    else if (typeof reply === 'string') response.writeHead(502).end(reply)
    else response.writeHead('message' in reply ? 503 : 200).end(JSON.stringify(reply))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const gateway = await Gateway.open({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, new AbortController().signal)
  const session = new EtcdSession(gateway, {
    node: 'n1',
    watches: new Map(),
    token: () => 'token',
    settings: () => ({ reads: 'serializable' }),
  })
  onTestFinished(() => {
    session.close()
    server.close()
  })
  const perform = (f: string, value: Operation['value'] = null, options = {}) =>
    session.perform({ id: 1, f, key: 'k', value, options, timeoutUs: 1e6 }, { id: 'c1' } as ClientContext)
  return { perform, requests, session }
}

const range = (value: string, revision: number): object => ({ kvs: [{ value: btoa(value), mod_revision: String(revision) }] })
const failedCompare = (found: object): object => ({ responses: [{ response_range: found }] })

test('add repeats its write after a failed comparison, with the value and revision that the comparison found', async () => {
  const { perform, requests } = await scripted(range('1', 5), failedCompare(range('10', 6)), { succeeded: true })
  expect(await perform('add', '2')).toEqual({ outcome: 'ok', value: '12' })
  expect(requests.map(({ body }) => body)).toMatchObject([
    { serializable: false },
    { compare: [{ mod_revision: '5' }] },
    { compare: [{ mod_revision: '6' }], success: [{ request_put: { value: btoa('12') } }] },
  ])
})

test.each<[string, Reply]>([
  ['a timeout', { message: 'etcdserver: request timed out, possibly due to previous leader failure' }],
  ['an unknown error', { message: 'etcdserver: server stopped' }],
  ['an error that is not JSON', 'Bad Gateway'],
  ['a reply without either branch', {}],
  ['a closed connection', null],
])('append does not repeat its write after %s, and does not report a failure', async (_name, reply) => {
  const { perform, requests } = await scripted({}, reply, { succeeded: true })
  // The driver records a rejection as `info`.
  expect(await perform('append', 'x').catch(() => ({ outcome: 'info' }))).toMatchObject({ outcome: 'info' })
  expect(requests).toHaveLength(2)
})

test('append fails if its read gets no answer, and the session does not reconnect', async () => {
  const { perform, requests, session } = await scripted(null, {})
  expect(await perform('append', 'x')).toMatchObject({ outcome: 'fail' })
  expect(session.isClosed).toBe(true)
  await expect(perform('put', 'x')).rejects.toThrow('closed')
  expect(requests).toHaveLength(1)
})

test('the option of a get overrides the setting, and only a linearizable read asks for a leader', async () => {
  const { perform, requests } = await scripted({ kvs: [{ mod_revision: '2' }] }, {})
  expect(await perform('get')).toEqual({ outcome: 'ok', value: '' })
  expect(await perform('get', null, { reads: 'linearizable' })).toEqual({ outcome: 'ok', value: null })
  expect(requests).toMatchObject([
    { body: { serializable: true }, needsLeader: false },
    { body: { serializable: false }, needsLeader: true },
  ])
})

test('an error that only quotes a refusal has an unknown outcome', async () => {
  const isUnknown = (text: string): boolean => classifyEtcdError(`${text}: etcdserver: no leader`).outcome === 'info'
  await fc.assert(fc.property(fc.string(), isUnknown), { numRuns: 50 })
})
