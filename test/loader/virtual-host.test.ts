/** Each process has its own host name and pid, which do not depend on the machine. */
import os from 'node:os'
import { describe, expect, it } from 'vitest'
import { SLOW } from '../quick-tier.ts'
import { enginesFor } from './engines.ts'
import { resultInRole } from './realm/same-as-node.ts'

const ROLES = {
  plain: 'p.role({}, { start: check, request() {} })',
  object: 'p.objectRole({}, { create: check, request: () => null })',
}

/** Each start checks its identity, as its file and a package saw it at load and as it is now. The last assertion is `more`. */
const enginesOf = (role: string, more: string) =>
  enginesFor({
    'node_modules/owner/index.js': "exports.owner = require('os').hostname() + ':' + require('process').pid",
    'a.ts': `import { protocol } from 'splitbrain/protocol'
import { hostname } from 'node:os'
import { owner } from 'owner'
const p = protocol(), read = () => hostname() + ':' + process.pid, atLoad = read()
function check(me) {
  const expected = me.id + ':' + (1009 * me.incarnation + Number(me.id.slice(1)))
  me.assert([owner, atLoad, read()].every((one) => one === expected), 'identity')
  me.assert(${more}, 'more')
}
export default p.define({ roles: { n: ${role} }, nodes: 2, operations: [], explore: { crashes: 1 } })`,
  })

describe.each(['plain', 'object'] as const)('a role of kind %s', (kind) => {
  it('has the name of its node, and a new pid after a restart', async () => {
    const { sim } = await enginesOf(ROLES[kind], 'me.incarnation < 3')
    const outcomes = [1, 2, 3, 4, 5, 6].map((seed) => sim(seed).outcome).filter((outcome) => outcome !== 'valid')
    expect(outcomes.length).toBeGreaterThan(0)
    for (const outcome of outcomes) expect(outcome).toMatch(/more$/)
  })

  it('sees nothing that identifies the machine', async () => {
    const body = `const os = require('os'), { address, mac } = os.networkInterfaces().eth0[0]
      return [address, mac, os.userInfo().username, os.cpus().map(({ model }) => model), os.availableParallelism(), os.totalmem(),
        process.ppid, process.getuid(), require('worker_threads').threadId, process.env.HOSTNAME ?? null, os.release()]`
    const expected = ['10.0.0.1', '02:00:0a:00:00:01', 'node', ['virtual'], 1, 2 ** 33, 1, 1000, 0, null, '6.0.0']
    expect(await resultInRole(body, kind)).toEqual(expected)
    expect(os.cpus()[0]?.model).not.toBe('virtual')
  })
})

it('explore gives the same names and pids', SLOW, async () => {
  expect(await (await enginesOf(ROLES.plain, 'true')).explore()).toMatchObject({ code: 0 })
  const failed = await (await enginesOf(ROLES.plain, 'me.incarnation < 2')).explore()
  expect(failed).toMatchObject({ code: 1, text: expect.stringMatching(/more$/) })
})
