import { expect, it } from 'vitest'
import { DYNAMO_PUT, FrameBatcher, listenForFrames } from '../../../src/bench/baseline/baseline-protocol.ts'
import { MAX_DATAGRAM_BYTES } from '../../../src/runtime/node/wire/envelope.ts'
import { RelaySocket } from '../../../src/runtime/process/udp/relay-socket.ts'

it("baseline store datagrams are no larger than a real node's, and every frame arrives", async () => {
  const socket = await RelaySocket.open()
  const lengths: number[] = []
  const send = socket.send.bind(socket)
  socket.send = (from, to, bytes) => {
    lengths.push(bytes.length)
    send(from, to, bytes)
  }
  // The socket's own port stands in for the relay's, so that each packet comes back.
  const heard: number[] = []
  listenForFrames(socket, socket.port, (_kind, id) => heard.push(id))
  const ids = Array.from({ length: 200 }, (_, id) => id)
  const batcher = new FrameBatcher(DYNAMO_PUT, socket, socket.port)
  for (const id of ids) batcher.add(socket.port, 'put', id)
  await expect.poll(() => heard).toEqual(ids)
  await socket.close()
  expect(Math.max(...lengths)).toBeLessThanOrEqual(MAX_DATAGRAM_BYTES)
})
