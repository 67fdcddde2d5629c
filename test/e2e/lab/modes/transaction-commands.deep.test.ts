/** Runs the transaction commands, the typed API and the transaction loads on one sharded cluster, and then resumes it. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { openLab } from '../../../../src/api.ts'
import type { LabHandle } from '../../../../src/api-types.ts'
import { freshFolder } from '../../../lab/real-lab.ts'

const baseDir = freshFolder()
let lab: LabHandle

/** Runs commands that must succeed, and returns the value or text of the last one. */
async function run(...lines: readonly string[]): Promise<string | null | undefined> {
  let shown: string | null | undefined
  for (const line of lines) {
    const answer = await lab.do(line)
    expect(answer, line).toMatchObject({ status: 'ok' })
    shown = answer.text ?? answer.value
  }
  return shown
}

beforeAll(async () => {
  lab = await openLab({ mode: 'sharded', nodes: 2, settings: { replicas: '1' }, seed: 1, patience: 3, attach: false, baseDir })
  await run('expect healthy within 20s', 'put Alice 100', 'put zoe 100')
})
afterAll(() => lab.close())

test('go finds the one held commit, and a variable keeps its timestamp for a read of the past', async () => {
  await run('begin as=c1', 'put Alice 90 as=c1')
  expect((await lab.do('put zoe 110 as=c1')).note).toContain('c1 is in a transaction')
  expect(await run('commit stop=prepared as=c1')).toBe('held at prepared')
  expect(await run('go')).toBe('committed')
  expect(await run('let t = timestamp(c1)', 'pay Alice zoe 5', 'get Alice at=$t')).toBe('90')
  expect(await run('total Alice zoe')).toBe('200')
})

test('misplaced commands say what to type, and leave the open transaction usable', async () => {
  await run('begin as=c3')
  expect(await lab.do('pay Alice zoe 1 isolation=snapshot as=c3')).toMatchObject({
    status: 'fail',
    text: expect.stringContaining('Leave out isolation='),
  })
  expect((await lab.do('txn r 1 as=c3')).text).toContain('cannot run inside an open transaction')
  expect((await lab.do('commit')).text).toContain('type commit as=c3')
  expect(await run('commit as=c3', 'check')).toContain('total: valid')
})

test('recover aborts an open transaction and lets a held commit go on', async () => {
  await run('begin as=c1', 'put open 1 as=c1', 'begin as=c2', 'put Alice 1 as=c2', 'put zoe 2 as=c2', 'commit stop=decided as=c2')
  expect(await run('recover')).toContain('ended the transactions of c1 c2')
  expect(await run('get open as=c1')).toBeNull()
  expect(await run('total Alice zoe')).toBe('3')
})

test('concurrent calls of transaction() lose no update', async () => {
  const increment = (client: string): Promise<void> =>
    lab.client(client).transaction(async (tx) => tx.put('n', Number(await tx.get('n')) + 1), { retries: 50 })
  await Promise.all(['c1', 'c2', 'c3'].map(increment))
  expect(await run('get n')).toBe('3')
})

test('a load of transfers opens only the absent accounts, and keeps their total', async () => {
  await run('put account1 7', 'mark', 'load start mix=pay keys=3', 'expect acked(l1) >= 5 within 20s', 'load stop')
  expect(await run('total account1 account2 account3')).toBe('207')
})

test('a resumed run has no open transaction and no lock of the earlier one', async () => {
  await run('txn append 1 4', 'begin as=c1', 'put Alice 8 as=c1', 'put zoe 9 as=c1', 'commit stop=prepared as=c1')
  await lab.close()
  lab = await openLab({ resume: 'latest', patience: 3, attach: false, baseDir })
  expect(await run('total Alice zoe')).toBe('17')
  expect(await lab.do('go as=c1')).toMatchObject({ code: 'no-transaction' })
  expect(await run('txn append 1 5 r 1')).toBe('append 1 5, r 1 [4 5]')
})
