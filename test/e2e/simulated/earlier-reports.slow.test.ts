/** Labs that quote `status` or `help expect` as earlier releases printed them. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaNode } from 'execa'
import { expect, test } from 'vitest'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'

const LAB = `---
mode: raft
checks: none
---
# Earlier reports

\`\`\`lab
> kill n1 for=30s
> status
*
faults    n1 dead
> help expect
*
bank *
*
> recover
\`\`\`
`

test('pass without the countdown, and with the checks of other modes', async () => {
  const cwd = freshFolder()
  writeFileSync(join(cwd, 'earlier.md'), LAB)
  const { exitCode, all } = await execaNode(COMMAND, ['run', 'earlier.md', '--simulated'], { cwd, all: true, reject: false })
  expect(exitCode, all).toBe(0)
})
