import { once } from 'node:events'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { checkBypass, findDatagramReceivers } from '../../../src/network/tcp/bypass-check.ts'
import type { SocketRow } from '../../../src/network/tcp/socket-table.ts'

const addresses = { prefix: '127.20.', memberAt: (host: string) => /^127\.20\.[12]\.\d$/.exec(host)?.[0].replace(/.*\./, 'n') }
const byInode = new Map([[1, 'n1']])

function udp(local: string, remote: string, inode = 1): SocketRow {
  const addressOf = (text: string) => ({ host: text.split(' ')[0] ?? '', port: Number(text.split(' ')[1]) })
  return { local: addressOf(local), remote: addressOf(remote), state: 'connected', uid: 0, inode }
}

test.each([
  ['on its real address', udp('127.20.1.1 7000', '0.0.0.0 0'), 1],
  ['on all IPv6 addresses', udp('0:0:0:0:0:0:0:0 7000', '0:0:0:0:0:0:0:0 0'), 1],
  ['of a daemon, known by its address', udp('127.20.1.1 7000', '0.0.0.0 0', 9), 1],
  ['connected to another member', udp('127.0.0.1 40000', '127.20.1.2 7000'), 1],
  ['connected to itself', udp('127.0.0.1 40000', '127.0.0.1 40000'), 0],
  ['connected to a resolver', udp('127.0.0.1 40000', '127.0.0.53 53'), 0],
  ['of another program', udp('0.0.0.0 5353', '0.0.0.0 0', 9), 0],
])('a UDP socket %s', (_, row, leaks) => {
  expect(findDatagramReceivers([row], [], byInode, addresses)).toHaveLength(leaks)
})

test.each([
  ['@gossip-n1', 1],
  ['@4d65c', 0],
])('the abstract Unix datagram socket %s', (name, leaks) => {
  expect(findDatagramReceivers([], [{ role: 'datagram', inode: 1, name }], byInode, addresses)).toHaveLength(leaks)
})

test.runIf(process.platform === 'linux')('a UDP socket counts only once its member is ready', async ({ onTestFinished }) => {
  const member = execa(process.execPath, ['-e', "dgram.createSocket('udp4').bind(0, '127.0.0.1', () => console.log())"], { reject: false })
  onTestFinished(() => void member.kill())
  await once(member.stdout, 'data')
  const kindOf = async (starting) =>
    (await checkBypass(addresses, new Map([['n1', member.pid]]), { suspectsDatagrams: true, starting })).kind
  expect([await kindOf(['n1']), await kindOf(['n2'])]).toEqual(['clean', 'leak'])
})
