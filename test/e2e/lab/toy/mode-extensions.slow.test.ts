/** Tests, on real processes, that the lab takes features which Raft lacks from the mode's definition. */

import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../../src/lab/run/options-from-settings.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { freshScript, type Script, toyMode } from '../../../lab/toy/mode.ts'
import { eventually } from '../../../wait.ts'

const script: Script = freshScript()
let lab: Lab

beforeAll(async () => {
  const given = [
    { name: 'nodes', value: '4' },
    { name: 'seed', value: '7' },
    { name: 'preset', value: 'fast' },
  ]
  const command = [process.execPath, fileURLToPath(new URL('../../../lab/toy/joining-node.mjs', import.meta.url))]
  lab = await Lab.open({ ...optionsFromSettings(toyMode(script), given), baseDir: freshFolder(), patience: 1, command })
  await must(lab, 'expect healthy within 20s', 'put city Oslo timeout=10s')
})
afterAll(() => lab?.close())
beforeEach(() => Object.assign(script, { ...freshScript(), asked: script.asked }))

describe('data operations', () => {
  it('siblings are returned sorted and recorded as a list, and the note is kept separate', async () => {
    expect(await say(lab, 'get cart')).toBe('eggs | milk')
    expect(await lab.do('get cart')).toMatchObject({ siblings: ['eggs', 'milk'], note: '2 of 3, n4 for n2', context: 'opaque' })
    expect([...lab.run.history.events()].at(-1)).toMatchObject({ f: 'get', value: ['eggs', 'milk'], lineage: { seen: ['c0.1', 'c1.1'] } })
  })

  it("mode options are passed to the client, and a write's lineage is recorded in the history", async () => {
    await must(lab, 'put cart eggs w=3 blind context=opaque')
    expect(script.asked.at(-1)).toMatchObject({ f: 'put', key: 'cart', options: { w: '3', blind: 'on', context: 'opaque' } })
    expect([...lab.run.history.events()].at(-1)).toMatchObject({ f: 'put', lineage: { over: [] } })
    await must(lab, 'resolve cart union')
    expect(script.asked.at(-1)).toMatchObject({ f: 'resolve', key: 'cart', value: null })
  })

  it("an option that is invalid for the cluster's size is refused before any request is sent", async () => {
    const before = script.asked.length
    expect(await say(lab, 'put cart eggs w=5')).toBe('refused: w=5 is more than the 4 nodes there are')
    expect(await say(lab, 'set w=9')).toBe('refused: w=9 is more than the 4 nodes there are')
    expect(await say(lab, 'reset nodes=1')).toBe('refused: w=2 is more than the 1 nodes there are')
    expect(script.asked.length).toBe(before)
  })
})

describe('commands, sets, facts and checks of the mode', () => {
  it('a mode command returns its output or the reason for refusing', async () => {
    expect(await say(lab, 'ring')).toBe('all of it\nw 2')
    await must(lab, 'set w=1')
    expect(await say(lab, 'ring')).toBe('all of it\nw 1')
    expect(await say(lab, 'ring homes(cart)')).toBe('n1+n2')
    await must(lab, 'kill n3')
    expect(await say(lab, 'ring n3')).toBe('refused: a node does not answer')
    await must(lab, 'restart n3')
  })

  it("node sets resolve a key's replicas and fallback nodes", async () => {
    expect(await say(lab, 'let h = home(cart,2)')).toBe('ok $h is n2')
    expect(await say(lab, 'let f = fallback(cart)')).toBe('ok $f is n3')
    expect(await say(lab, 'let g = fallback(city)')).toBe('refused: key "city" has no fallback node now')
    expect(await say(lab, 'let g = home(cart,3)')).toBe('refused: key "cart" has 2 replicas, so there is no replica 3')
  })

  it('per-key facts can be compared', async () => {
    expect(await say(lab, 'expect siblings(cart) = 2')).toBe('ok')
    expect(await say(lab, 'expect siblings(city) = 2 within 10ms')).toContain('siblings(city) = 1')
    expect(await say(lab, 'let s = siblings(cart)')).toBe('ok $s is 2')
  })

  it('a live check is retried until it holds, and reports the reason if it does not', async () => {
    script.converged = [false, false, true]
    expect(await say(lab, 'expect converged')).toBe('ok')
    script.converged = [false]
    expect(await say(lab, 'expect converged within 300ms')).toContain('fail expected: converged within 300ms, but n2 lacks cart')
    expect(await say(lab, 'expect not converged')).toBe('ok')
    expect(await say(lab, 'check converged')).toContain('fail check: converged: invalid')
    script.converged = [true]
    // This mode has no checker for its operations, which `check` must say besides.
    expect(await say(lab, 'check')).toMatch(/^unknown check: scope: unknown\n.*\nconverged: valid\n.*all copies agree/)
  })

  it('a live check that fails while faults are active is unknown', async () => {
    script.converged = [false]
    await must(lab, 'cut n1 | n2')
    expect(await say(lab, 'check converged')).toMatch(/^unknown check: converged: unknown\n.*faults are still active \(cut n1 \| n2/)
    await must(lab, 'heal')
  })

  it("the scene and the status show the mode's facts instead of a leader", async () => {
    await eventually(() => expect(lab.scene.facts).toEqual([{ name: 'hints', value: '0' }]))
    expect(await say(lab, 'status')).toMatch(/\nhints +0\n/)
    expect(await say(lab, 'status')).not.toContain('leader')
  })
})

const nodes = (): readonly string[] => lab.language.nodes ?? []

describe('membership', () => {
  it("leave stops the node's process and removes the node from all commands", async () => {
    await must(lab, 'isolate n4')
    expect(await say(lab, 'leave n4 via=n1')).toBe('ok n4 left; undo: join n4')
    expect(script.asked.at(-1)).toMatchObject({ f: 'leave', key: 'n4', via: 'n1' })
    expect(nodes()).toEqual(['n1', 'n2', 'n3'])
    expect(lab.run.cluster.pids().has('n4')).toBe(false)
    expect(lab.run.faults()).toEqual([])
    await must(lab, 'partition n1 | n2 n3', 'heal')
  })

  it('a join through a dead seed is refused', async () => {
    await must(lab, 'kill n2')
    expect(await say(lab, 'join n4 seed=n2')).toBe('refused: cannot join through the seed node n2, because it is dead')
    expect(nodes()).toEqual(['n1', 'n2', 'n3'])
    await must(lab, 'restart n2')
  })

  it('a join that the protocol refuses leaves nothing behind', async () => {
    script.membership = { outcome: 'fail', code: 'taken', why: 'n4 was here before' }
    expect(await say(lab, 'join n4')).toBe('fail taken: n4 was here before')
    expect(nodes()).toEqual(['n1', 'n2', 'n3'])
    expect(lab.run.cluster.pids().has('n4')).toBe(false)
  })

  it('join starts a process, adds it to sets, links and views, and sends the request with its seed', async () => {
    expect(await say(lab, 'join n4 seed=n2')).toBe('ok n4 joined through n2; undo: leave n4')
    expect(script.asked.at(-1)).toMatchObject({ f: 'join', key: 'n4', value: 'n2' })
    expect(nodes()).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(await say(lab, 'nodes')).toMatch(/\nn4 +live/)
    await must(lab, 'partition n4 | rest', 'heal', 'expect failed = 0')
    expect([...lab.run.history.events()].some(({ f }) => f === 'join')).toBe(false)
  })

  it('leave of a dead node, which cannot hand off, asks another node to remove it', async () => {
    await must(lab, 'kill n4', 'leave n4')
    expect(script.asked.at(-1)).toMatchObject({ f: 'remove', key: 'n4', via: 'n1' })
    await must(lab, 'join n4')
  })

  it.each([
    ['join n3', 'refused: n3 already exists; the nodes are n1 n2 n3 n4'],
    ['leave n1 n2', 'refused: leave takes one node, not 2: n1 n2'],
  ])('%s: %s', async (line, answer) => {
    const pids = lab.run.cluster.pids().size
    expect(await say(lab, line)).toBe(answer)
    expect(lab.run.cluster.pids().size).toBe(pids)
  })

  it('a node keeps running after a join or leave whose outcome is unknown', async () => {
    script.membership = { outcome: 'info', code: 'timeout', why: 'no answer in 10s' }
    expect(await say(lab, 'leave n4')).toBe(
      'unknown timeout: the removal of n4 is not confirmed yet, so its process keeps running: no answer in 10s',
    )
    expect(lab.run.cluster.pids().has('n4')).toBe(true)
    script.membership = { outcome: 'ok' }
    await must(lab, 'leave n4')
    script.membership = { outcome: 'info', code: 'timeout', why: 'no answer in 10s' }
    expect(await say(lab, 'join n4')).toBe(
      'unknown timeout: the join of n4 is not confirmed yet, so its process keeps running: no answer in 10s; undo: leave n4',
    )
    expect(lab.run.cluster.pids().has('n4')).toBe(true)
  })

  it('leave is refused for the last node, and if the settings require more nodes than would remain', async () => {
    await must(lab, 'leave n4', 'set w=3')
    expect(await say(lab, 'leave n3')).toBe('refused: n3 cannot leave: w=3 is more than the 2 nodes there are')
    await must(lab, 'set w=1', 'leave n3', 'leave n2')
    expect(await say(lab, 'leave n1')).toBe('refused: n1 is the only remaining node, so it cannot leave')
  })
})
