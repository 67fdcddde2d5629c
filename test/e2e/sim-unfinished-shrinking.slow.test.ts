import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from './built-cli-runner.ts'

const COUNTER = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ memory: { count: 0 } }, { request(me, op) { me.memory.count++; me.ok(op, null) } })
export default p.define({ roles: { n: node }, checks: [], always: { few: (w) => w.all(node).every(({ memory }) => memory.count < 3) } })
`

test('a trace that is not fully shrunk says so before and after its steps, also from its file and in its report', async () => {
  const folder = freshFolder()
  writeFileSync(join(folder, 'counter.js'), COUNTER)
  const cli = (line: string) => runBuilt(line.split(' '), '', folder)
  const found = await cli('sim --mode ./counter.js --for 10m --seeds 1 --jobs 1 --minimise-time 1ms --save cut.schedule')
  expect(found.out).toMatch(/not fully shrunk.* 1\. .*shortest trace/s)
  expect((await cli('sim --schedule cut.schedule --out run')).out).toMatch(/^This trace is not fully shrunk.* 1\. .*not fully shrunk/s)
  await cli('report run')
  expect(readFileSync(join(folder, 'run', 'report.html'), 'utf8')).toMatch(/Violated: few<\/h2>\n.*not fully shrunk/)
})
