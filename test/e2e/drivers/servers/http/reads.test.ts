import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { parseRead, parseWrite } from '../../../../../src/application/http-requests.ts'
import { MAX_ANSWER_BYTES } from '../../../../../src/drivers/servers/http/exchange.ts'
import { openHttpSession } from '../../../../../src/drivers/servers/http/http-session.ts'
import { UsualAnswer } from '../../../../../src/drivers/servers/http/success.ts'
import type { ClientContext, Outcome } from '../../../../../src/drivers/servers/types.ts'
import { Secrets } from '../../../../../src/secrets/secrets.ts'

const idOf = (n: number): string => String(100_000_000 + n)
const [A, B] = [idOf(1), idOf(2)]

describe('a read', () => {
  async function read(request: string | object, listener: RequestListener): Promise<Outcome> {
    const server = createServer(listener).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
    const template = parseRead(request)
    const { signal } = new AbortController()
    const target = {
      server: 'a1',
      secrets: new Secrets('secret'),
      write: parseWrite('POST /{id}'),
      read: template,
      written: new Set([A, B]),
      usual: new UsualAnswer(),
      isBeforeFaults: () => true,
    }
    const operation = { id: 1, f: 'read', key: template.hasId ? A : '', value: null, timeoutUs: 0 }
    const session = await openHttpSession(target, address, signal)
    return session.perform(operation, { signal } as ClientContext).finally(() => server.close())
  }

  it('names a request that has no route, and is not repeated', async () => {
    const outcome = await read('GET /ticket', (_, response) => void response.writeHead(404).end())
    expect(outcome).toMatchObject({ code: 'unusable', why: expect.stringContaining('GET ‹/ticket› with 404') })
  })

  it.each([
    ['gzip', gzipSync],
    ['deflate', deflateSync],
    ['deflate', deflateRawSync],
    ['br', brotliCompressSync],
  ])('decodes %s, after a redirect', async (encoding, compress) => {
    const outcome = await read('GET /old', ({ url }, response) => {
      if (url === '/old') response.writeHead(301, { location: '/new' }).end()
      else response.writeHead(200, { 'content-encoding': encoding }).end(compress(`[${A}]`))
    })
    expect(outcome).toMatchObject({ outcome: 'ok', data: [A] })
  })

  it('refuses compressed data that is damaged or too large', async () => {
    const serve = (body: Buffer): Promise<Outcome> =>
      read('GET /', (_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(body))
    expect((await serve(gzipSync(A).subarray(0, 15))).why).toMatch(/cannot decode gzip/)
    expect((await serve(gzipSync(Buffer.alloc(MAX_ANSWER_BYTES + 1)))).why).toMatch(/more than 32 MB/)
  })

  it('follows no redirect to another server', async () => {
    const other = createServer((_, response) => response.end(A)).listen(0, '127.0.0.1')
    await once(other, 'listening')
    const location = `http://127.0.0.1:${(other.address() as AddressInfo).port}/other`
    const outcome = await read('GET /', ({ url }, response) => response.writeHead(url === '/' ? 302 : 200, { location }).end(A))
    other.close()
    expect(outcome.why).toMatch(/does not follow/)
  })

  it('ends at a page that repeats the records of the last', async () => {
    const described = { request: 'GET /?page=1', ids: '$.rows', pages: { number: 'page' } }
    const outcome = await read(described, ({ url }, response) =>
      response.end(JSON.stringify({ url, rows: url === '/?page=1' ? [A, 'other'] : [B] })),
    )
    expect(outcome).toMatchObject({ outcome: 'ok', data: [A, B] })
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
    ['GET /', 200, '{"next":"/"}', /endless sequence of pages/],
    ['GET /', 500, 'cannot use secret', /cannot use \*\*\*/],
    ['GET /', 302, '', /does not follow/],
    ['GET /{id}', 200, 'fine', /without the id/],
  ])('%s is not answered by %d %s', async (request, status, body, why) => {
    const outcome = await read(request, (_, response) => response.writeHead(status, status === 302 ? { location: '/' } : {}).end(body))
    expect(outcome.outcome).not.toBe('ok')
    expect(outcome.why).toMatch(why)
  })
})
