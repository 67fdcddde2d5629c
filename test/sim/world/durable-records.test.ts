import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { encodeBatch } from '../../../src/runtime/node/wal/format.ts'
import { SimEndpoint, type SimEndpointOptions } from '../../../src/sim/world/endpoint.ts'

function completeTwoRecordsAs(upTo: number): void {
  const random = seededRandom(1)
  const world = { isManual: true, now: () => 0, onSynced: () => {} }
  const endpoint = new SimEndpoint({ id: 'n1', random, fileRandom: random, world } as unknown as SimEndpointOptions)
  const { bytes } = encodeBatch([Uint8Array.of(1), Uint8Array.of(2)], 0, 0, crc32)
  endpoint.disk.begin({ stream: 'log', segment: 0, offset: 0, bytes, upTo, mark: new Uint8Array() })
  endpoint.completeWrite('log')
}

test('the simulator stops at a write that reports a record as durable which the disk does not hold', () => {
  completeTwoRecordsAs(2)
  expect(() => completeTwoRecordsAs(3)).toThrow('n1 reports record 3 of its log as durable, and its disk ends at record 2')
})
