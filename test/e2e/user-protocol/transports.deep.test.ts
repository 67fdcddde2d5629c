/** Tests calls and connections through the built command: in a lab, and in the shrinker. */
import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'

const LAB = `---
mode: ./protocol.js
---
\`\`\`lab
> link n1 | n2 n3 loss=10% dup=20% delay=5ms jitter=5ms
> expect finished(n1) = 2 within 60s
> restart n2
> expect finished(n2) = 2 within 60s
> kill n3
> restart n1
> expect broken(n1) > 0 within 60s
> restart n3
> expect finished(n1) = 2 within 60s
> expect finished(n3) = 2 within 60s
> expect healthy within 30s
\`\`\`
`

test.each([[[]], [['--simulated']]])('they keep their promises in a lab %j', { tags: ['deep'], timeout: 240_000 }, async (flags) => {
  const dir = freshFolder()
  copyFileSync(join(ROOT, 'test/user-protocol/transport/promises.protocol.js'), join(dir, 'protocol.js'))
  writeFileSync(join(dir, 'lab.md'), LAB)
  const { code, out, err } = await runBuilt(['run', 'lab.md', ...flags], '', dir)
  expect(code, out + err).toBe(0)
})

/** A retry after a timeout adds twice, since the first call may have been served. */
const RETRY = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.objectRole({}, {
  create: () => new Set(),
  async request(_, op, me) {
    const add = () => me.call(me.peers[0], { type: 'add', body: Buffer.from(JSON.stringify({ id: op.id })) }, { timeoutMs: 100 })
    await add().catch(add).catch(() => me.unknown(op))
  },
  serve(added, { body }, from, me) {
    me.assert(!added.has(String(body)), 'added once')
    added.add(String(body))
  },
})
export default p.define({
  roles: { n: node }, nodes: 2, operations: ['put'], checks: [], faults: { crash: false },
  scenarios: { 'lost reply': { run(s) { s.drop((message) => message.type === 'add-reply'); s.request('c1', { f: 'put', key: 'x', value: '1' }) } } },
})
`

test('a scenario drops a reply by its type, and the shrunk run is readable and replays', { tags: ['deep'] }, async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'retry.js'), RETRY)
  const sim = (...flags: string[]) => runBuilt(['sim', '--mode', './retry.js', '--seed', '1', ...flags], '', dir)
  expect(await sim('--scenario', 'lost reply')).toMatchObject({ code: 1, out: expect.stringContaining('added once') })
  const { out } = await sim('--minimise', '--save', 'retry.schedule')
  expect(out).toMatch(/; [1-6] of \d+ steps left/)
  expect(out).toMatch(/\{"id":"c\d\.\d+"\}/)
  expect(await runBuilt(['run', 'retry.schedule'], '', dir)).toMatchObject({ code: 1, out: expect.stringContaining('added once') })
})
