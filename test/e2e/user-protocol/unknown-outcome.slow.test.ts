/** Tests `me.unknown` of an object role in a lab, on real processes and on a simulated computer. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const STORE = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.objectRole({}, {
  create: () => new Map(),
  async request(values, op, me) {
    if (op.f === 'get') return values.get(op.key)
    values.set(op.key, op.value)
    me.unknown(op, 'one of two replicas answered')
  },
})
const follows = (read, write) => write.code === 'abandoned' && read.start > write.abandonedAt && read.result === write.value
const history = { 'reads no abandoned write': (ops) => !ops.some((read) => ops.some((write) => follows(read, write))) }
export default p.define({ roles: { n1: server }, history })
`

const LAB = `---
mode: ./store.js
---
\`\`\`lab
> expect healthy within 30s
> put city Oslo timeout=30s
unknown abandoned: *
> get city timeout=30s
Oslo
> expect unknown = 1
> expect linearizable
> expect not history
\`\`\`
`

test.each([[[]], [['--simulated']]])('a lab records the operation as abandoned %j', async (flags) => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'store.js'), STORE)
  writeFileSync(join(dir, 'lab.md'), LAB)
  const { code, out, err } = await runBuilt(['run', 'lab.md', ...flags], '', dir)
  expect(code, out + err).toBe(0)
})
