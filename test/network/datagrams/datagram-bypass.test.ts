import { once } from 'node:events'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { DatagramBypass } from '../../../src/network/datagrams/datagram-bypass.ts'
import { checkBypass, findUnixReceivers } from '../../../src/network/tcp/bypass-check.ts'

const addresses = {
  prefix: '127.20.',
  real: (id) => `127.20.1.${id.slice(1)}`,
  memberAt: (host) => /^127\.20\.[12]\.\d$/.exec(host)?.[0].replace(/.*\./, 'n'),
}
const byInode = new Map([
  [1, 'n1'],
  [2, 'n2'],
])
const addressOf = (text) => ({ host: text.split(' ')[0], port: Number(text.split(' ')[1]) })
const udp = (local, remote = '0.0.0.0 0', inode = 1) => ({ local: addressOf(local), remote: addressOf(remote), inode })
const socket = (owner, address) => ({ owner, address: addressOf(address) })

function judge(rows) {
  const bypass = new DatagramBypass(addresses)
  for (const id of ['n1', 'n2']) bypass.declare(id, { host: addresses.real(id), port: 7000 })
  const leaks = bypass.findLeaks(rows, byInode).length
  return { bypass, leaks, suspects: bypass.findSuspects().length }
}

test.each([
  ['on a declared port', [udp('127.20.1.1 7000')], 0, 1],
  ['of a daemon, known by its address', [udp('127.20.1.1 7000', undefined, 9)], 0, 1],
  ['on a port that the system chose', [udp('0.0.0.0 40000')], 0, 1],
  ['on a declared port of all addresses', [udp('0.0.0.0 7000')], 1, 0],
  ['on a declared port of all IPv6 addresses', [udp('0:0:0:0:0:0:0:0 7000')], 1, 0],
  ['on a declared port of its front', [udp('127.20.2.1 7000')], 1, 0],
  ['in a multicast group', [udp('239.1.1.1 54327'), udp('239.1.1.1 54327', undefined, 2)], 2, 0],
  ['on a common port that is not declared', [udp('127.20.1.1 7001'), udp('127.20.1.2 7001', undefined, 2)], 2, 0],
  ["connected to another member's real address", [udp('127.0.0.1 40000', '127.20.1.2 7000')], 1, 0],
  ["connected to another member's socket", [udp('127.0.0.1 40000', '127.0.0.1 9000'), udp('0.0.0.0 9000', undefined, 2)], 1, 1],
  ['connected to a front', [udp('127.0.0.1 40000', '127.20.2.2 7000')], 0, 0],
  ['connected to itself', [udp('127.0.0.1 40000', '127.0.0.1 40000')], 0, 0],
  ['connected to a resolver', [udp('127.0.0.1 40000', '127.0.0.53 53')], 0, 0],
  ['of another program', [udp('0.0.0.0 5353', undefined, 9)], 0, 0],
])('a UDP socket %s', (_, rows, leaks, suspects) => {
  expect(judge(rows)).toMatchObject({ leaks, suspects })
})

test("a member's datagram through the relay clears both sockets, and a client's does not", () => {
  const { bypass } = judge([udp('0.0.0.0 40000'), udp('127.20.1.2 7000', undefined, 2)])
  bypass.noteRelayed(socket('c1', '127.0.0.1 50000'), socket('n2', '127.20.1.2 7000'), Buffer.from('get'))
  expect(bypass.findSuspects()).toHaveLength(2)
  bypass.noteRelayed(socket('n1', '127.0.0.1 40000'), socket('n2', '127.20.1.2 7000'), Buffer.from('ping'))
  bypass.noteFaultBegins()
  expect(bypass.findSuspects()).toEqual([])
})

test.each([
  ['text', Buffer.from('join 127.20.1.1')],
  ['bytes', Buffer.from([9, 127, 20, 1, 1, 9])],
])('a port that was told a real address as %s is a suspect again in a fault', (_, content) => {
  const { bypass } = judge([udp('127.20.1.2 7000', undefined, 2)])
  const join = () => bypass.noteRelayed(socket('n1', '127.20.1.1 7000'), socket('n2', '127.20.1.2 7000'), content)
  join()
  bypass.noteFaultBegins()
  expect(bypass.findSuspects()).toHaveLength(1)
  join()
  expect(bypass.findSuspects()).toEqual([])
})

test.each([
  ['@gossip-n1', 1],
  ['@4d65c', 0],
])('the abstract Unix datagram socket %s', (name, leaks) => {
  expect(findUnixReceivers([{ role: 'datagram', inode: 1, name }], byInode)).toHaveLength(leaks)
})

test.runIf(process.platform === 'linux')('a UDP socket counts only once its member is ready', async ({ onTestFinished }) => {
  const member = execa(process.execPath, ['-e', "dgram.createSocket('udp4').bind(0, '127.0.0.1', () => console.log())"], { reject: false })
  onTestFinished(() => void member.kill())
  await once(member.stdout, 'data')
  const nowhere = { ...addresses, memberAt: () => undefined }
  const kindOf = async (starting) =>
    (await checkBypass(nowhere, new Map([['n1', member.pid]]), { datagrams: new DatagramBypass(nowhere), starting })).kind
  expect([await kindOf(['n1']), await kindOf(['n2'])]).toEqual(['clean', 'suspect'])
})
