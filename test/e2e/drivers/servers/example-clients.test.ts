/** Runs the programs of the example services against scripted servers, for the replies that a lab cannot provoke at will. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../built-cli-runner.ts'

async function serve(onConnection: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => onConnection(socket.on('error', () => {}))).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

function runExample(file: string, args: string[], { input = '', env = {} }) {
  return execa(process.execPath, [join(ROOT, 'examples', file), ...args], {
    input,
    env: { SPLITBRAIN_PASSWORD: 'pw', ...env },
    reject: false,
  })
}

async function answerOf(client: string, port: number, request: object) {
  const input = JSON.stringify({ ...request, address: `127.0.0.1:${port}`, timeout_ms: 30_000 })
  return JSON.parse((await runExample(client, [], { input })).stdout)
}

const PUT = { f: 'put', key: 'k', value: 'v' }

describe('the client of Redis Cluster', () => {
  const CLIENT = 'redis-cluster/client.mjs'

  /** Serves each command but AUTH with `reply`, which also gets the port. */
  const redis = (reply: (command: string, port?: number) => string) =>
    serve((socket) =>
      socket.on('data', (chunk) => {
        for (const [, command] of String(chunk).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g))
          socket.write(`${command === 'AUTH' ? '+OK' : reply(command, socket.localPort)}\r\n`)
      }),
    )

  test.each([
    [PUT, 'SET', { type: 'ok' }],
    [{ f: 'get', key: 'k' }, 'GET', { type: 'ok', value: 'v' }],
  ])('follows ASK with ASKING for %j', async (request, command, answer) => {
    const received: string[] = []
    const target = await redis((name) => {
      received.push(name)
      return name === 'GET' ? '$1\r\nv' : '+OK'
    })
    const source = await redis(() => `-ASK 7629 127.0.0.1:${target}`)
    expect([await answerOf(CLIENT, source, request), received]).toEqual([answer, ['ASKING', command]])
  })

  test('fails a write that is redirected without end', async () => {
    const port = await redis((_, own) => `-ASK 7629 127.0.0.1:${own}`)
    expect(await answerOf(CLIENT, port, PUT)).toEqual({ type: 'fail', error: 'ASK' })
  })

  test.each([
    ['NOREPLICAS Not enough good replicas to write.', 'fail'],
    ['ERR something else', 'info'],
  ])('counts a write that gets %j as %s', async (error, type) => {
    expect(await answerOf(CLIENT, await redis(() => `-${error}`), PUT)).toEqual({ type, error })
  })
})

describe('the client of Galera', () => {
  const TXN = { f: 'txn', value: [['append', 1, 1]] }
  const packet = (bytes: number[]) => Buffer.from([bytes.length, 0, 0, 0, ...bytes])

  /** Accepts any login, and answers each statement with OK, except those that start with `failing`. */
  const mariadb = (failing: string, errno: number) =>
    serve((socket) => {
      socket.write(packet([10, ...Buffer.alloc(48)]))
      socket.on('data', (chunk) =>
        socket.write(packet(String(chunk.slice(5)).startsWith(failing) ? [0xff, errno & 0xff, errno >> 8] : [0])),
      )
    })

  test.each([
    [1213, 'INSERT', TXN, 'fail'],
    [1213, 'COMMIT', TXN, 'info'],
    [1213, 'INSERT', PUT, 'info'],
    [1020, 'INSERT', PUT, 'fail'],
  ])('counts error %i at %s in %j as %s', async (errno, failing, request, type) => {
    const answer = await answerOf('mariadb/client.mjs', await mariadb(failing, errno), request)
    expect(answer).toEqual({ type, error: type === 'fail' ? 'conflict' : '' })
  })
})

test.each([
  ['3.10.8', 'autoheal', true],
  ['4.1.4', 'ignore', true],
  ['4.2.0', 'ignore', false],
  ['4.3.6', 'autoheal', false],
  ['4.3.6', 'pause_minority', true],
])('RabbitMQ %s with partitions=%s forms a cluster: %s', async (version, partitions, isAccepted) => {
  let hasJoined = false
  const port = await serve((socket) =>
    socket.once('data', (line) => {
      const isJoin = String(line).includes(' join ')
      hasJoined ||= isJoin
      socket.end(isJoin ? 'ok joined' : `ok RabbitMQ ${version}`)
    }),
  )
  const env = { LAB_ADMIN_PORT: String(port), LAB_PARTITIONS: partitions }
  const { exitCode } = await runExample('rabbitmq/admin.mjs', ['join', '127.0.0.1', '127.0.0.1'], { env })
  expect([exitCode, hasJoined]).toEqual([isAccepted ? 0 : 1, isAccepted])
})
