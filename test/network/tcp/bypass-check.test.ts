import { endianness } from 'node:os'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { judgeSockets, mergeReadings } from '../../../src/network/tcp/bypass-check.ts'
import type { UnreadableMember } from '../../../src/network/tcp/socket-owners.ts'
import { parseSocketTable, type SocketRow } from '../../../src/network/tcp/socket-table.ts'

const NOBODY = 65_534
/** The inodes of the sockets that n1, n2 and the lab are seen to hold. The holder of HIDDEN is not seen. */
const [N1, N2, LAB, HIDDEN] = [1, 2, 3, 4]
const addresses = { prefix: '127.20.', memberAt: (host: string) => /^127\.20\.[12]\.\d$/.exec(host)?.[0].replace(/.*\./, 'n') }
const unreadable = ['n3', 'n4'].map((id) => ({ id, uid: NOBODY, reason: 'EACCES (permission denied)' }))

function listener(host: string, inode: number, uid = NOBODY): SocketRow {
  return { local: { host, port: 7000 }, remote: { host: '0.0.0.0', port: 0 }, state: 'listening', uid, inode }
}

function connection(from: string, fromInode: number, to: string, toInode: number, callerUid = NOBODY): SocketRow[] {
  const [caller, called] = [
    { host: from, port: 40_000 },
    { host: to, port: 7000 },
  ]
  return [
    listener(to, toInode),
    { local: caller, remote: called, state: 'connected', uid: callerUid, inode: fromInode },
    { local: called, remote: caller, state: 'connected', uid: NOBODY, inode: toInode },
  ]
}

function judge(rows: SocketRow[], hidden: readonly UnreadableMember[] = []) {
  return judgeSockets(
    {
      rows,
      byInode: new Map([
        [N1, 'n1'],
        [N2, 'n2'],
      ]),
      labInodes: new Set([LAB]),
      unreadable: hidden,
    },
    addresses,
  )
}

describe('the bypass check', () => {
  const direct = (calledInode: number): SocketRow[] => connection('127.0.0.1', N1, '127.20.1.2', calledInode)
  it.each([
    ['is accepted before the descriptors are read', direct(0), direct(N2), 'leak'],
    ['is accepted after the descriptors are read', direct(0), direct(HIDDEN), 'leak'],
    ['the first table skips', direct(N2).slice(0, 2), direct(N2), 'leak'],
    ['the second table skips', direct(N2), direct(N2).slice(0, 2), 'leak'],
    ['has no known owner, and closes between the tables', connection('127.20.1.1', HIDDEN, '127.20.1.2', N2), [], 'clean'],
  ])('judges a direct connection that %s', (_, before, after, kind) => {
    const members = new Map([N1, N2].map((inode) => [inode, `n${inode}`]))
    expect(judge(mergeReadings(before, after, members)).kind).toBe(kind)
  })

  it.each([
    ['a connection between members on other addresses', connection('127.0.0.1', N1, '127.0.0.1', N2), 'leak'],
    ['a connection that a sleeping member has not accepted', connection('127.0.0.1', N1, '127.20.1.2', 0), 'leak'],
    ['a listener on all addresses', [listener('0.0.0.0', N1)], 'leak'],
    ['a listener on all IPv6 addresses', [listener('0:0:0:0:0:0:0:0', N1)], 'leak'],
    ['a listener on the IPv6 loopback address', [listener('0:0:0:0:0:0:0:1', N1)], 'clean'],
    ["another program's listener", [listener('0.0.0.0', HIDDEN)], 'clean'],
    ["the relay's connection from a front", connection('127.20.2.1', LAB, '127.20.1.2', N2), 'clean'],
    ["another program's connection to a member", connection('127.0.0.1', HIDDEN, '127.20.1.2', N2), 'clean'],
  ])('judges %s', (_, rows, kind) => expect(judge(rows).kind).toBe(kind))

  it.each([
    ['a call to the relay', connection('127.0.0.1', HIDDEN, '127.20.3.1', LAB), 'clean'],
    ['a call to a front that the relay has not accepted', connection('127.0.0.1', HIDDEN, '127.20.2.4', 0), 'clean'],
    ["the relay's connection", connection('127.20.2.3', LAB, '127.20.1.4', HIDDEN), 'clean'],
    ['a direct call by another user', connection('127.0.0.1', HIDDEN, '127.20.1.4', HIDDEN, 1000), 'clean'],
    ["a connection between another run's servers", connection('127.0.0.1', HIDDEN, '127.21.1.1', HIDDEN), 'clean'],
    ["a direct call from a member's address", connection('127.20.2.3', HIDDEN, '127.20.1.4', HIDDEN), 'leak'],
    ['a direct call by a readable member', connection('127.0.0.1', N1, '127.20.1.4', HIDDEN), 'leak'],
    ["a direct call by the members' user", connection('127.0.0.1', HIDDEN, '127.20.1.4', HIDDEN), 'cannot-look'],
    ["a public listener of the members' user", [listener('0.0.0.0', HIDDEN)], 'cannot-look'],
  ])('judges %s when descriptors cannot be read', (_, rows, kind) => expect(judge(rows, unreadable).kind).toBe(kind))

  it('says why it cannot look', () => {
    expect(judge(connection('127.0.0.1', HIDDEN, '127.20.1.4', HIDDEN), unreadable)).toEqual({
      kind: 'cannot-look',
      reason: 'a direct connection to 127.20.1.4:7000 may belong to n3, whose sockets cannot be read: EACCES (permission denied)',
    })
  })
})

describe.runIf(endianness() === 'LE')('the socket table', () => {
  const line = (local: string, state: string): string =>
    `  12: ${local} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000  1000        0 4711 1 0000000000000000 100 0 0 10 0\n`

  it('reads any IPv4 address, also on an IPv6 socket, and skips TIME_WAIT', async () => {
    const address = fc.uint8Array({ minLength: 4, maxLength: 4 })
    const property = fc.property(address, fc.nat(65_535), fc.constantFrom('', '0000000000000000FFFF0000'), (bytes, port, prefix) => {
      const local = `${prefix}${Buffer.from(bytes).reverse().toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase()
      expect(parseSocketTable(`  sl  local_address\n${line(local, '06')}${line(local, '0A')}`)).toEqual([
        { local: { host: bytes.join('.'), port }, remote: { host: '0.0.0.0', port: 0 }, state: 'listening', uid: 1000, inode: 4711 },
      ])
    })
    await fc.assert(property, { numRuns: 50 })
  })

  it('reads an IPv6 address', () => {
    expect(parseSocketTable(line('00000000000000000000000001000000:0050', '01'))[0]?.local).toEqual({ host: '0:0:0:0:0:0:0:1', port: 80 })
  })
})
