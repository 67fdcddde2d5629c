import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { checkNoDuplicates, checkWritesKept, listedWrites } from '../../../../../src/checkers/application/listed-writes.ts'
import { openSocket } from '../../../../../src/drivers/servers/http/exchange.ts'
import { HttpSession } from '../../../../../src/drivers/servers/http/http-session.ts'
import { parseListing } from '../../../../../src/drivers/servers/http/listed-ids.ts'
import type { ClientContext, Outcome } from '../../../../../src/drivers/servers/types.ts'
import type { HistoryEvent } from '../../../../../src/history/event-types.ts'
import { parseRequest } from '../../../../../src/protocol/application/http-requests.ts'
import type { HttpRequestTemplate } from '../../../../../src/protocol/mode.ts'

const idOf = (n: number): string => String(100_000_000 + n)
const [A, B] = [idOf(1), idOf(2)]

describe('the ids in an answer', () => {
  const formats: readonly ((ids: readonly string[]) => string)[] = [
    (ids) => `[${ids}]`,
    (ids) => JSON.stringify(ids.map((id) => [Number(id), `/orders/${id}`])),
    (ids) => JSON.stringify({ last: ids.at(-1), data: ids.map((id) => ({ id, tags: [id, id], at: '10:00:01.100000001Z' })) }, null, 2),
    (ids) => `\uFEFFid,url\r\n${ids.map((id) => `${id},/orders/${id},ab${A}cd`).join('\r\n')}`,
    (ids) => ids.map((id) => `{"id":"order-${id}","ms":${id}000}`).join('\n'),
  ]

  it('are counted once for each record, in any format', () => {
    const counted = fc.property(fc.array(fc.integer({ min: 1, max: 4 }).map(idOf)), fc.constantFrom(...formats), (ids, format) => {
      expect(parseListing(format(ids)).ids.toSorted()).toEqual(ids.toSorted())
    })
    fc.assert(counted, { seed: 1, numRuns: 100 })
  })
})

describe('a read', () => {
  async function read(request: string, listener: RequestListener): Promise<Outcome> {
    const server = createServer(listener).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
    const template = parseRequest('read', request) as HttpRequestTemplate
    const { signal } = new AbortController()
    const target = { server: 'a1', address, password: 'secret', requests: { isApplication: true, write: template, read: template } }
    const operation = { id: 1, f: 'read', key: template.hasId ? A : '', value: null, timeoutUs: 0 }
    const session = new HttpSession(target, await openSocket(address, signal))
    return session.perform(operation, { signal } as ClientContext).finally(() => server.close())
  }

  it('names a request that has no route, and is not repeated', async () => {
    const outcome = await read('GET /ticket', (_, response) => void response.writeHead(404).end())
    expect(outcome).toMatchObject({ code: 'unusable', why: expect.stringContaining('GET /ticket with 404') })
  })

  it('follows links to further pages on the same server', async () => {
    const outcome = await read('GET /1', ({ url }, response) => {
      if (url === '/1') response.setHeader('link', '</0>; rel="prev", <http://localhost/2>; rel="next"')
      response.end(url === '/1' ? A : JSON.stringify(url === '/2' ? { next: '/3', rows: [] } : { next: null, rows: [B] }))
    })
    expect(outcome).toMatchObject({ outcome: 'ok', data: [A, B] })
  })

  it.each([
    ['GET /', 200, `{"has_more":true,"rows":[${A}]}`, /one page of several/],
    ['GET /', 200, '{"next":"/"}', /do not end/],
    ['GET /', 500, 'cannot use secret', /cannot use \*\*\*/],
    ['GET /', 302, '', /does not follow/],
    ['GET /{id}', 200, 'fine', /without the id/],
  ])('%s is not answered by %d %s', async (request, status, body, why) => {
    const outcome = await read(request, (_, response) => response.writeHead(status, status === 302 ? { location: '/' } : {}).end(body))
    expect(outcome.outcome).not.toBe('ok')
    expect(outcome.why).toMatch(why)
  })
})

describe('the verdicts on a list', () => {
  function verdicts(written: readonly string[], listed: readonly string[] | null, format = 'json'): string {
    const operations = [...written.map((id) => ({ f: 'write', value: id })), ...(listed === null ? [] : [{ f: 'read', value: listed }])]
    const history = operations.flatMap((operation, at): HistoryEvent[] => {
      const common = { ...operation, process: 0, key: '', about: 'own' } as const
      return [
        { ...common, type: 'invoke', time: 2 * at },
        { ...common, type: 'ok', time: 2 * at + 1, facts: { format, pages: 1 } },
      ]
    })
    return [checkWritesKept, checkNoDuplicates].map((check) => check(listedWrites(history)).verdict).join(' ')
  }

  it('are unknown for what may be one page, or a format that repeats ids', () => {
    const ids = Array.from({ length: 24 }, (_, n) => idOf(n))
    expect(verdicts(ids, ids)).toBe('valid valid')
    expect(verdicts(ids, null)).toBe('unknown unknown')
    expect(verdicts(ids, ids.slice(0, 20))).toBe('unknown unknown')
    expect(verdicts(ids, ids.slice(4))).toBe('unknown unknown')
    expect(verdicts(ids, ids.toSpliced(9, 4))).toBe('invalid valid')
    expect(verdicts([A, B], [A, A, B, B])).toBe('valid invalid')
    expect(verdicts([A, B], [A, A, B, B], 'text')).toBe('valid unknown')
    expect(verdicts([A, B], [A, A, B], 'text')).toBe('valid invalid')
  })
})

it.each([
  ['POST /orders', /needs \{id\}/],
  ['POST http://localhost/{id}', /without a host/],
  ['POST /{id}/{user}', /does not know \{user\}/],
  [{ request: 'POST /{id}', headers: { a: 'b\r\nc' } }, /takes headers/],
])('the write %j is refused', (given, why) => {
  expect(parseRequest('write', given)).toMatch(why)
})
