import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { EtcdSystem } from '../../../../../src/drivers/servers/etcd/system.ts'
import type { ServerHost } from '../../../../../src/drivers/servers/types.ts'

test("a new leader is not reported while its status has an earlier leader's term", async () => {
  let reply = {}
  const server = createServer((request, response) => request.resume().on('end', () => response.end(JSON.stringify(reply))))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const system = new EtcdSystem({ findProgram: () => 'etcd', real: () => address } as unknown as ServerHost)
  onTestFinished(() => {
    system.close()
    server.close()
  })
  const report = (id: string, leader: string, term: number): Promise<string> => {
    reply = { header: { member_id: id }, leader, raftTerm: String(term) }
    return system.status(id).then(
      (status) => `${status.role} ${status.term}`,
      () => 'withheld',
    )
  }
  expect(await report('n1', 'n1', 1)).toBe('withheld')
  expect(await report('n1', 'n1', 2)).toBe('leader 2')
  expect(await report('n3', 'n3', 2)).toBe('withheld')
  expect(await report('n3', 'n3', 3)).toBe('leader 3')
  // A deposed leader that has not noticed keeps its own term.
  expect(await report('n1', 'n1', 2)).toBe('leader 2')
  expect(await report('n1', 'n3', 2)).toBe('follower 2')
  expect(await report('n1', 'n1', 2)).toBe('withheld')
  expect(await report('n1', 'n1', 4)).toBe('leader 4')
})
