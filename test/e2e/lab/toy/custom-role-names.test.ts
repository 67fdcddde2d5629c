/** Tests, on real processes, a mode with its own role names and its own cluster command. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../../src/lab/run/options-from-settings.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { primaryMode } from '../../../lab/toy/primary-mode.ts'
import { eventually } from '../../../wait.ts'

let lab: Lab

beforeAll(async () => {
  const given = [
    { name: 'nodes', value: '3' },
    { name: 'seed', value: '7' },
    { name: 'preset', value: 'fast' },
  ]
  lab = await Lab.open({ ...optionsFromSettings(primaryMode, given), baseDir: freshFolder(), patience: 1 })
  await must(lab, 'expect healthy within 20s', 'put city Oslo timeout=10s')
})
afterAll(() => lab?.close())

describe('promote', () => {
  it('goes through a client, and is recorded in the history but not checked', async () => {
    await must(lab, 'let next = backup', 'mark')
    const { variables } = lab.session
    const [next] = [variables.get('next')].flat()
    expect(await say(lab, 'promote $next timeout=10s')).toBe(`ok ${next} is the primary`)
    await must(lab, 'expect primary = $next within 5s', 'expect elections = 1')
    expect([...lab.run.history.events()].filter(({ f }) => f === 'promote')).toMatchObject([
      { type: 'invoke', key: next, value: null, client: 'c0', about: 'cluster' },
      { type: 'ok', key: next, about: 'cluster' },
    ])
    expect(await say(lab, 'check')).toMatch(
      /^nothing-lost: valid\n.* on 1 key,.*\nlinearizable: valid\n.* on 1 key .*\(1 client operation, and 1 last read by the checker\)$/,
    )
  })

  it('fails when the client is partitioned from the cluster', async () => {
    await must(lab, 'cut c1 | all')
    expect(await say(lab, 'promote backup as=c1 timeout=500ms')).toBe(
      'fail no-leader: this client cannot reach any server; nothing was written',
    )
    await must(lab, 'heal')
  })

  it('takes exactly one node', async () => {
    expect(await say(lab, 'promote n1 n2')).toBe('refused: promote takes one node, not 2: n1 n2')
  })
})

describe('answers and scenes', () => {
  it("use the mode's terms, primary and epoch", async () => {
    expect(await say(lab, 'status')).toMatch(/\nprimary {3}n\d, epoch \d+\n/)
    expect(lab.scene.leaderLabels).toMatchObject({ lead: 'primary', term: 'epoch' })
    expect(await say(lab, 'kill primary')).toMatch(/^ok killed n\d \(primary, epoch \d+\); undo: restart n\d$/)
    await must(lab, 'restart dead')
    await eventually(() => expect(lab.scene.nodes.every(({ state }) => state === 'live')).toBe(true))
  })
})
