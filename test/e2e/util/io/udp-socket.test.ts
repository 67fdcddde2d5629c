import { expect, it } from 'vitest'
import { countDrops, readKernelDrops } from '../../../../src/util/io/udp-kernel-drops.ts'
import { bufferSizes, openSocket } from '../../../../src/util/io/udp-socket.ts'

const TABLE = `   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
  512: 0100007F:8000 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 3142 2 0000000000000000 17
  513: 0100007F:8001 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 3143 2 0000000000000000 5
  900: 0100007F:9000 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 3144 2 0000000000000000 1000
`

it('kernel drops are the sum over our own sockets', () => {
  expect(countDrops(TABLE, new Set([0x8000, 0x8001]))).toBe(22)
  expect(countDrops(TABLE, new Set([0x7000]))).toBe(0)
})

it('a row is matched by its full port, and the last row needs no newline', () => {
  const row = (port: string, drops: number): string => `  1: 0100007F:${port} 00000000:0000 07 00000000:00000000 ${drops}`
  const table = `  sl  local_address drops\n${row('0035', 0)}\n${row('9C40', 17)}`
  expect(countDrops(table, new Set([40_000]))).toBe(17)
  expect(countDrops(table, new Set([53, 0x9c4]))).toBe(0)
})

it('a table without a drops column gives null, not zero', () => {
  expect(countDrops('  sl  local_address\n 1: 0100007F:8000\n', new Set([0x8000]))).toBeNull()
  expect(countDrops('', new Set())).toBeNull()
})

it('a system without the UDP table gives null', async () => {
  expect(await readKernelDrops(new Set([0x8000]), '/nowhere/net/udp')).toBeNull()
})

it('SPLITBRAIN_SOCKET_BUFFER caps the requested buffer size, and invalid values are ignored', async () => {
  expect(bufferSizes('212992')).toEqual([212_992])
  expect(bufferSizes('1000000')).toEqual([1_000_000, 512 << 10, 256 << 10])
  for (const bad of [undefined, '', '0', '-1', '1.5', 'much']) expect(bufferSizes(bad)[0]).toBe(8 << 20)
  process.env.SPLITBRAIN_SOCKET_BUFFER = '50000'
  const small = await openSocket()
  delete process.env.SPLITBRAIN_SOCKET_BUFFER
  const large = await openSocket()
  // Linux reports twice the requested buffer size. Other systems report the size itself.
  expect([50_000, 100_000]).toContain(small.getRecvBufferSize())
  expect(large.getRecvBufferSize()).toBeGreaterThan(small.getRecvBufferSize())
  small.close()
  large.close()
})
