/** A protocol file does not say which damage it survives, so the lab can neither excuse nor blame its failed recovery. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

/** Only n1 answers, so the cluster does not serve without it. */
const PROTOCOL = `
import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, {
  request(me, op) {
    if (me.id === 'n1') me.reply(op, applyOp(me.disk.values, op))
  },
})
export default p.define({ roles: { n1: server, n2: server }, operations: ['get', 'put'], checks: ['linearizable'] })
`

test.for([
  { fault: 'put city Oslo via=n1', code: 0, verdict: 'valid' },
  { fault: 'disk n1 flip', code: 4, verdict: 'unknown' },
])('after $fault, termination is $verdict', { timeout: 120_000 }, async ({ fault, code, verdict }) => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'mine.ts'), PROTOCOL)
  writeFileSync(
    join(dir, 'lab.md'),
    `---\nmode: ./mine.ts\n---\n\n\`\`\`lab\n> put owner Ada via=n1\n> ${fault}\n> kill n1\n> expect unhealthy within 10s\n\`\`\`\n`,
  )
  const ran = await runBuilt(['run', 'lab.md', '--simulated', '--json', '-'], '', dir)
  const termination = JSON.parse(ran.out).suites[0].checks.find(({ name }) => name === 'termination')
  expect([ran.code, termination.verdict], ran.out).toEqual([code, verdict])
})
