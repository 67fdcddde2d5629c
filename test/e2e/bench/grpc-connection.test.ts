import { once } from 'node:events'
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2'
import { afterEach, expect, it } from 'vitest'
import { ETCD_METHOD_PATHS, encodeEtcdRequest } from '../../../src/bench/etcd/etcd-messages.ts'
import { GrpcConnection, methodHeaders } from '../../../src/bench/etcd/grpc-connection.ts'

const closers: (() => void)[] = []
afterEach(() => {
  for (const close of closers.splice(0)) close()
})

type Heard = { readonly headers: Record<string, unknown>; readonly body: Buffer }

/** Starts a `node:http2` server that handles each call with `answer`, and returns a connection to it. */
async function served(answer: (stream: ServerHttp2Stream, heard: Heard) => void): Promise<GrpcConnection> {
  const server: Http2Server = createServer()
  server.on('stream', (stream, headers) => {
    const chunks: Buffer[] = []
    stream.on('data', (chunk: Buffer) => chunks.push(chunk))
    stream.on('end', () => answer(stream, { headers, body: Buffer.concat(chunks) }))
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  const connection = await GrpcConnection.open(typeof address === 'object' && address !== null ? address.port : 0)
  closers.push(() => {
    connection.close()
    server.close()
  })
  return connection
}

const put = methodHeaders(ETCD_METHOD_PATHS.put, 'localhost')

it('sequential calls deliver their method and message, and a reply with a message is ok', async () => {
  const heard: Heard[] = []
  const connection = await served((stream, one) => {
    heard.push(one)
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
    // The reply is sent in two pieces, because an HTTP/2 frame may end anywhere in a message.
    stream.write(Buffer.from([0, 0]))
    stream.end(Buffer.alloc(30_000))
  })
  for (const value of ['Oslo', 'Rome', 'Bern']) expect(await connection.call(put, encodeEtcdRequest('city', value))).toBe(true)
  expect(heard.map(({ headers }) => [headers[':method'], headers[':path'], headers['content-type'], headers.te])).toEqual(
    Array.from({ length: 3 }, () => ['POST', '/etcdserverpb.KV/Put', 'application/grpc', 'trailers']),
  )
  // The gRPC header (not compressed, length 12), then two protobuf fields, each with its tag and length.
  expect(heard[0]?.body.toString('latin1')).toBe('\0\0\0\0\x0c\x0a\x04city\x12\x04Oslo')
})

it('an error status without a message and a stream reset by the server are both not ok', async () => {
  let calls = 0
  const connection = await served((stream) => {
    if (calls++ === 0) stream.respond({ ':status': 200, 'content-type': 'application/grpc', 'grpc-status': '14' }, { endStream: true })
    else stream.close(8)
  })
  expect(await connection.call(put, encodeEtcdRequest('city', 'Oslo'))).toBe(false)
  expect(await connection.call(put, encodeEtcdRequest('city', 'Oslo'))).toBe(false)
})

it('a closed connection rejects the pending call and later calls', async () => {
  const connection = await served((stream) => stream.session?.destroy())
  await expect(connection.call(put, encodeEtcdRequest('city', 'Oslo'))).rejects.toThrow()
  await expect(connection.call(put, encodeEtcdRequest('city', 'Oslo'))).rejects.toThrow()
})
