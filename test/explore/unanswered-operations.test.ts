import { expect, it } from 'vitest'
import { enginesFor } from '../loader/engines.ts'
import { quickOr } from '../quick-tier.ts'

const answering = (condition: string) => `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, { request(me, op) { if (${condition}) me.reply(op, applyOp(me.disk.values, op)) } })
export default p.define({ roles: { n1: server }, operations: ['get', 'put'], explore: { crashes: 0 } })
`

it('explore names an operation that never succeeded', async () => {
  const explore = async (condition: string) =>
    (await (await enginesFor({ 'a.ts': answering(condition) })).explore(quickOr({ operations: 1 }, {}))).text
  expect(await explore("op.f === 'get'")).toContain('no "put" operation succeeded')
  expect(await explore('true')).not.toContain('succeeded')
})
