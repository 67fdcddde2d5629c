/** Tests the locks, queues and transactions of a service file's client through the real command, on a toy service with deliberate bugs. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const pathOf = (path: string): string => JSON.stringify(fileURLToPath(new URL(path, import.meta.url)))

async function run(bugs: string, ...commands: string[]): Promise<string> {
  const dir = freshFolder()
  writeFileSync(
    join(dir, 'toy.yaml'),
    `ports: { client: 17001 }
nodes: 1
env: { BUGS: ${bugs} }
start: [node, ${pathOf('../../../fixtures/coordination-service/server.mjs')}, "{real}:{port.client}"]
client: [node, ${pathOf('../../../../examples/service/service-client.mjs')}]
operations: [get, put, fence, lock, renew, unlock, holder, push, take, done, queue, txn]
`,
  )
  const { out, err } = await runBuilt(['--mode', './toy.yaml'], ['get a timeout=20s', ...commands].join('\n'), dir)
  return out + err
}

/** Returns each failed check in the output, with the client and the first two words of each operation in its witness. */
function violationsIn(out: string): { check: string; witness: string[] }[] {
  return [...out.matchAll(/^fail\b.*?([\w-]+): invalid.*\n((?: .*\n)*)/gm)].map(([, check = '', details = '']) => ({
    check,
    witness: [...details.matchAll(/^ +([cl]\d+) {2,}(\w+ \w+)/gm)].map(([, client, operation]) => `${client} ${operation}`),
  }))
}

const LOAD_TIME = ['wait 1500ms', 'load stop']
const LATE_WRITE = ['lock door for=1ms as=c1', 'wait 5ms', 'lock door as=c2', 'put a late fence=door:1 as=c1']
const TWO_TAKES = ['push jobs mail', 'take jobs', 'take jobs']

describe.runIf(process.platform === 'linux')('the client of a service file', () => {
  it('passes every check with a correct service, at the prompt and in a load', async () => {
    const typed = [...LATE_WRITE, 'lock door as=c1', ...TWO_TAKES, 'done jobs 1.1', 'push jobs mail', 'txn append 1 7', 'get list1']
    const out = await run('none', ...typed, 'load start keys=2 timeout=20s', ...LOAD_TIME, 'check')
    expect(out).toMatch(/token 2.*fail old-token.*fail held.*job 1.*receipt 1\.1: mail.*none.*a unique text.*7 /s)
    for (const check of ['nothing-lost', 'linearizable', 'locks', 'queue', 'serializable']) expect(out).toContain(`${check}: valid`)
    expect(out).toMatch(/lock1, lock2|lock2, lock1/)
    expect(out).not.toMatch(/scope:/)
  })

  it('finds two holders, a write with an old token, two workers for one job, and transactions without isolation', async () => {
    const locks = ['lock door for=60s as=c1', 'lock door as=c2', 'check locks', 'put a late fence=door:1 as=c1', 'check locks']
    const transactions = ['load start mix=txn keys=1 rate=max timeout=20s', ...LOAD_TIME, 'check serializable']
    const out = await run('two-holders no-fence two-workers no-isolation', ...locks, ...TWO_TAKES, 'check queue', ...transactions)
    expect(violationsIn(out)).toEqual([
      { check: 'locks', witness: ['c1 lock door', 'c2 lock door'] },
      { check: 'locks', witness: ['c2 lock door', 'c1 put a'] },
      { check: 'queue', witness: ['c0 push jobs', 'c0 take jobs', 'c0 take jobs'] },
      { check: 'serializable', witness: expect.arrayContaining([expect.stringMatching(/^l\d/)]) },
    ])
  })

  it('finds a lost job with the final read', async () => {
    const out = await run('lost-job', ...TWO_TAKES, 'check queue')
    expect(violationsIn(out)).toEqual([{ check: 'queue', witness: ['c0 push jobs', 'c0 take jobs', 'c90 queue jobs'] }])
  })
})
