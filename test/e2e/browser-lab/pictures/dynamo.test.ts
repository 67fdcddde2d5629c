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
    expect(run.lab.scene.requests.map(({ clock }) => clock)).toEqual(['[(n2,1)]', '[(n3,1)]'])
    const hinted = await versionsAfter('kill n4', 'get k58', 'put k58 c w=3 timeout=20s')
    expect(hinted.n1).toMatchObject([{ value: 'c', from: 'hint' }])
    const { n2 } = await versionsAfter(...[...'12345678'].map((value) => `put k58 ${value} via=n2 as=c1 blind`))
    expect([n2.length, n2[0].older]).toEqual([6, 3])
  }))

test('a quorum has only the replies that decided, and last-writer-wins has its timestamps', () =>
  withRun({ mode: 'dynamo', settings: { nodes: '3', versions: 'lww' } }, async (run) => {
    const lines = ['link n3 -> n1 delay=50ms', 'link n1 -> n3 delay=50ms', 'put a x via=n1', 'get a via=n3', 'speed 1/2', 'wait 1s']
    for (const line of ['expect healthy within 20s', ...lines]) expect(await give(run, line), line).toMatchObject({ status: 'ok' })
    const { nodes, copies } = run.lab.scene
    const reached = nodes.flatMap(({ reachedQuorums }) => reachedQuorums).sort((a, b) => b.ageMs - a.ageMs)
    expect(reached.map(({ kind, members }) => [kind, ...members.toSorted()].join(' '))).toEqual(['write n1 n2', 'read n2 n3'])
    expect(run.lab.scene.requests[0].clock).toBeUndefined()
    expect(copies.versions.n3).toMatchObject([{ value: 'x', wallMs: expect.any(Number) }])
  }))
