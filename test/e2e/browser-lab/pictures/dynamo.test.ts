import { expect, test } from 'vitest'
import { give, withRun } from '../node-runs.ts'

test('each replica has its siblings with their dots and its clock, and a fallback node has its hint', () =>
  withRun({ mode: 'dynamo', settings: { nodes: '5', seed: '31' } }, async (run) => {
    const versionsAfter = async (...lines) => {
      for (const line of [...lines, 'wait 1s']) expect(await give(run, line), line).toMatchObject({ status: 'ok' })
      return run.lab.scene.copies.versions
    }
    const siblings = await versionsAfter('expect healthy within 20s', 'put k58 a via=n2 w=3', 'put k58 b via=n3 w=3 as=c1 blind')
    const versionsOf = (id) => siblings[id].map(({ value, dot, clock }) => `${value} ${dot} ${clock}`).sort()
    for (const id of ['n2', 'n3', 'n4']) expect(versionsOf(id)).toEqual(['a (n2,1) [(n2,1),(n3,1)]', 'b (n3,1) [(n2,1),(n3,1)]'])
    const hinted = await versionsAfter('kill n4', 'get k58', 'put k58 c w=3 timeout=20s')
    expect(hinted.n1).toMatchObject([{ value: 'c', from: 'hint' }])
    const { n2 } = await versionsAfter(...[...'12345678'].map((value) => `put k58 ${value} via=n2 as=c1 blind`))
    expect([n2.length, n2[0].older]).toEqual([6, 3])
  }))
