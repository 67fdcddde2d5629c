import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Definition, protocol } from 'splitbrain/protocol'
import { describe, expect, onTestFinished, test } from 'vitest'
import { readRecording } from '../../src/report/recording/run-folder-reader.ts'
import { saveRun } from '../../src/report/recording/simulated-run-writer.ts'
import { describeSeed } from '../../src/sim/runner/seed-run-recorder.ts'
import { type SimOptions, simulate } from '../../src/sim/simulate.ts'
import { openRecording } from '../../src/tui/replay/seekable-recording.ts'
import { simulated, singleServer } from './protocols.ts'

const p = protocol()

async function run(definition: Definition, options: Partial<SimOptions> = {}) {
  return simulate({ mode: await simulated(definition), seed: 1, ...options })
}

describe("the simulation of a user's protocol", () => {
  test('passes a correct store, and reaches its situations', async () => {
    const result = await run(singleServer({ sometimes: { reached: () => true, missed: () => false } }))
    expect(result.verdict).toBe('valid')
    expect(result.stats.situations).toContain('reached')
    expect(result.stats.situations).not.toContain('missed')
  })

  test('ends the trace of an invalid history at the incorrect reply', async () => {
    const { violation } = await run(singleServer(), { bug: 'volatile' })
    expect(violation?.invariant).toBe('linearizable')
    expect(violation?.tail.join('\n')).toMatch(/n1 receives request <c\d\.\d+ .*\n.* {4}memory\.values/)
    expect(violation?.tail.at(-1)).toMatch(/c\d+ hears/)
  })

  test.each<[string, Partial<Definition>, RegExp]>([
    ['mine', { always: { mine: () => 'too high' } }, /^too high$/],
    ['mine', { atEnd: { mine: () => 'not yet' } }, /^30 s after the last fault: not yet$/],
    ['mine', { history: { mine: (entries) => !entries.some(({ outcome }) => outcome === 'ok') } }, /does not hold/],
    ['mistake', { always: { mine: () => JSON.parse('{') } }, /^[^\n]*in the rule "mine": SyntaxError[^\n]*$/],
    ['mistake', { workload: () => ({ f: 'jump' }) }, /^[^\n]*workload\(\) returned[^\n]*jump[^\n]*$/],
    ['answers', { roles: { n1: p.role({}, { request: () => undefined }) }, recovers: false }, /even without faults/],
  ])('names the rule: %s', async (invariant, changes, why) => {
    const { violation } = await run(singleServer(changes))
    expect(violation).toMatchObject({ invariant, why: expect.stringMatching(why) })
  })

  test('requires recovery unless the protocol opts out', async () => {
    const server = p.role({}, { request: (me, op) => (me.incarnation === 1 ? me.ok(op) : undefined) })
    const fragile = { roles: { n1: server }, operations: ['get'] }
    expect((await run(fragile)).violation?.invariant).toBe('recovers')
    expect((await run({ ...fragile, recovers: false })).verdict).toBe('valid')
  })

  test('neither drops nor duplicates a message if those faults are off', async () => {
    const q = protocol<{ type: 'number'; n: number }>()
    const COUNT = 20
    const node = q.role(
      { memory: { sent: 0, got: 0 } },
      {
        start: (me) => me.after('tick', 10),
        timers: {
          tick(me) {
            me.send(me.peers, { type: 'number', n: me.memory.sent++ })
            if (me.memory.sent < COUNT) me.after('tick', me.memory.sent * 10)
          },
        },
        number: (me) => void me.memory.got++,
      },
    )
    const atEnd: Definition['atEnd'] = { 'each once': (world) => world.all(node).every(({ memory }) => memory.got === 2 * COUNT) }
    const verdicts = async (loss: boolean): Promise<string[]> => {
      const mode = await simulated({
        roles: { n: node },
        nodes: 3,
        operations: [],
        atEnd,
        faults: { crash: false, duplicate: false, loss },
      })
      return Array.from({ length: 8 }, (_, seed) => simulate({ mode, seed }).verdict)
    }
    expect(new Set(await verdicts(false))).toEqual(new Set(['valid']))
    expect(await verdicts(true)).toContain('invalid')
  })
})

test('a saved seed opens in replay and report, and overwrites only another saved seed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'saved-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const described = describeSeed({ mode: await simulated(singleServer()), seed: 1, bug: 'volatile' }, 'again')
  const out = join(folder, 'out')
  saveRun(out, described)
  saveRun(out, described)
  const report = await readRecording(out)
  expect(report.result).toMatchObject({ status: 'failed', reproduce: 'again' })
  expect(report.judgements[0]?.witness.length).toBeGreaterThan(0)
  const recording = await openRecording(join(out, 'events.jsonl'))
  recording.close()
  expect(recording.left.lines).toBe(0)
  expect(recording.end.messages.flat().length).toBeGreaterThan(10)
  expect(recording.landmarks.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['fault', 'undone', 'failure']))

  writeFileSync(join(folder, 'events.jsonl'), 'mine')
  expect(() => saveRun(folder, described)).toThrow(/contains files that are not from a simulated run/)
  expect(() => saveRun(join(folder, '.splitbrain', 'runs', 'x'), described)).toThrow(/reserved for the runs/)
  expect(readFileSync(join(folder, 'events.jsonl'), 'utf8')).toBe('mine')
  expect(readdirSync(folder).sort()).toEqual(['events.jsonl', 'out'])
})
