/** Tests maelstrom mode in the live lab, on real processes: commands, faults, load, checks and a saved session. */

import { readFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

const EXAMPLE = 'examples/maelstrom/broadcast.mjs'
const fixture = (workload: string): string => `test/fixtures/maelstrom-nodes/${workload}.mjs`

async function open(nodes: number, settings: Readonly<Record<string, string>>): Promise<Lab> {
  const lab = await openLabFor({ mode: 'maelstrom', nodes, seed: 7, baseDir: freshFolder(), patience: 4, settings })
  onTestFinished(() => lab.close())
  return lab
}

test('broadcast nodes with retries survive loss, duplication, a hold and a pause', async () => {
  const lab = await open(3, { workload: 'broadcast', bin: EXAMPLE, topology: 'line' })
  await must(lab, 'expect healthy within 10s', 'hold n1 -> n2', 'broadcast 7 via=n0')
  expect(await say(lab, 'read via=n2')).toBe('[]')
  expect(await lab.check('workload')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('Type "recover"') })
  await must(lab, 'release', 'expect workload')
  expect(await say(lab, 'read via=n2')).toBe('[7]')
  if (process.platform === 'linux') expect(await say(lab, 'nodes')).toMatch(/^n2 .* [1-9]\d* MB$/m)
  expect(await say(lab, 'stderr n2')).toContain('learned 7 from n1')
  await eventually(() => expect(lab.run.sceneTracker.scene.drawn).toContain('n2  learned 7 from n1'))

  await must(lab, 'link all | all loss=30% dup=30%', 'load start rate=100/s', 'expect acked >= 40 within 10s')
  expect(await lab.check('workload')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('load stop') })
  await must(lab, 'load stop', 'sleep n1', 'expect degraded within 10s', 'recover', 'expect workload')
  await must(lab, 'expect msgs-in(n1) > 0', 'expect bad-lines(all) = 0', 'kill n2')
  expect(await say(lab, 'check')).toContain('note: the final reads left out the nodes that are down: n2')
  expect(await lab.check('workload')).toMatchObject({ verdict: 'valid' })
  const history = lab.run.history.settle()
  const values = Array.from({ length: history.length }, (_, at) => history.eventAt(at)).flatMap(({ type, f, value }) =>
    type === 'invoke' && f === 'broadcast' ? [value] : [],
  )
  expect(values).toEqual(values.map((_, at) => 7 + at))

  const folder = freshFolder()
  await must(lab, `save ${join(folder, 'saved.md')}`)
  expect(readFileSync(join(folder, 'saved.md'), 'utf8')).toContain(`bin: ${relative(folder, resolve(EXAMPLE))}`)
})

test('a check that is cut short while the nodes still have time to agree gives no verdict', async () => {
  const lab = await open(2, { workload: 'broadcast', bin: EXAMPLE, args: 'no-retry' })
  await must(lab, 'partition n0 | n1', 'broadcast 7 via=n0', 'heal')
  const checked = lab.check('workload')
  // The broadcast and two rounds of final reads make five answers, so the first round was judged and found the value missing.
  await eventually(() => expect(lab.run.history.settle().count('ok')).toBeGreaterThanOrEqual(5))
  await lab.close()
  expect(await checked).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('the run ended') })
})

test('reset changes the workload, and with it the commands and the checker', async () => {
  const lab = await open(2, { workload: 'lin-kv', bin: fixture('lin-kv') })
  expect(await say(lab, 'reset bin=no-such-program')).toMatch(/^refused: cannot run .*there is no file/)
  expect(await say(lab, 'get city')).toBe('none')
  await must(lab, 'put city Oslo via=n0', 'cas city Oslo 4')
  expect(await say(lab, 'get city via=n1')).toBe('4')
  await must(lab, 'expect linearizable')
  await expect(lab.check('nothing-lost')).rejects.toThrow('its check is called workload')

  await must(lab, `reset workload=kafka bin=${fixture('kafka')}`)
  expect(await say(lab, 'send k 7')).toMatch(/^ok offset \d+$/)
  expect(await say(lab, 'poll')).toMatch(/^\{"k":\[\[\d+,7\]\]\}$/)
  await must(lab, 'load start', 'expect acked >= 30 within 10s', 'load stop', 'expect workload', 'send k 8', 'expect workload')

  await must(lab, `reset workload=txn-list-append bin=${fixture('txn-list-append')}`)
  expect(await say(lab, 'txn [[append,9,1],[r,9,null]]')).toBe('[["append",9,1],["r",9,[1]]]')
  await must(lab, 'load start', 'expect acked >= 30 within 10s', 'load stop', 'expect workload')
})
