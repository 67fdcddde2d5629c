import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { answersWith } from '../../../../../src/drivers/servers/service/byte-exchange.ts'

const HOST = '127.0.0.1'

async function ask(serve: (socket: Socket) => void, contains: string, timeoutMs = 600_000): Promise<boolean> {
  const server = createServer((socket) => serve(socket.on('error', () => {}))).listen(0, HOST)
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const address = { host: HOST, port: (server.address() as AddressInfo).port }
  return answersWith(address, { send: Buffer.from('ping'), contains: Buffer.from(contains), localAddress: HOST, timeoutMs })
}

const echo = (socket: Socket): void => void socket.pipe(socket)

it('holds only if the answer has the bytes, although the server keeps the connection open', async () => {
  expect(await Promise.all(['in', '', 'pong'].map((contains) => ask(echo, contains)))).toEqual([true, true, false])
})

it('finds bytes that arrive in two pieces', async () => {
  expect(await ask((socket) => socket.write('>>', () => echo(socket)), '>pi')).toBe(true)
})

it('does not hold for a server that closes, is silent, or never stops', async () => {
  const flood = (socket: Socket): void => void socket.write(Buffer.alloc(65_536), (error) => error || flood(socket))
  expect(await Promise.all([ask((socket) => socket.end(), ''), ask(() => {}, '', 20), ask(flood, 'pong')])).toEqual([false, false, false])
})
