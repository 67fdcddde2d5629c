import { describe, expect, it } from 'vitest'
import { type ExitSummaryInput, exitSummaryLines, newSessionCounts } from '../../../src/tui/session/exit-summary.ts'
import { healthyScene } from '../fake-lab.ts'

const setup = { mode: 'raft', nodes: 5, seed: '13', settings: [] }
const input: ExitSummaryInput = {
  counts: { ...newSessionCounts(0), ok: 2 },
  scene: healthyScene,
  nowMs: 42_000,
  run: null,
  setup,
  judged: [],
  again: '',
}
const valid = { verdict: 'valid', atNs: 42.2e9, since: 0 } as const

describe('the summary after a session', () => {
  it('does not present a verdict as covering the whole run when operations followed the check', () => {
    const judged = [
      { ...valid, name: 'nothing-lost', since: 2 },
      { ...valid, name: 'linearizable', since: 2 },
    ]
    expect(exitSummaryLines({ ...input, judged })[1]).toBe('checked until 42 s: nothing-lost valid, linearizable valid; 2 operations since')
    expect(exitSummaryLines({ ...input, judged: [{ ...valid, name: 'linearizable' }] })[1]).toBe('checked: linearizable valid')
  })

  it('without a check, reports the monitored invariants and labels them as such', () => {
    const verdict = (holds: readonly (boolean | null)[], ok = 2): string | undefined => {
      const invariants = holds.map((one, at) => ({ name: `rule ${at + 1}`, holds: one, why: `evidence ${at + 1}` }))
      return exitSummaryLines({ ...input, counts: { ...newSessionCounts(0), ok }, scene: { ...healthyScene, invariants } })[1]
    }
    const kept = 'no rule was broken; next time, type "check" for a verdict'
    expect(verdict([true, true])).toBe(kept)
    expect(verdict([true, null])).toBe(kept)
    expect(verdict([true, false])).toBe('rule 2: broken, evidence 2')
    expect(verdict([false, true, false])).toBe('rule 1: broken (and 1 more rule), evidence 1')
    expect(verdict([true], 0)).toBe('not checked: there were no operations')
    expect(verdict([])).toBe('not checked')
  })

  it('reports a cluster that had no time to answer as starting, not unhealthy', () => {
    const begun = { ...healthyScene, healthTimeline: [{ state: 'unhealthy', fromNs: 0 }], nowNs: 5e8, marks: [] } as const
    const scene = { ...begun, observed: { state: 'unhealthy', why: 'no answer yet', sinceNs: 0 }, leader: null, term: 0 } as const
    expect(exitSummaryLines({ ...input, scene })[0]).toBe('2 commands (2 ok) in 42 s, 0 faults; ended during startup')
    expect(exitSummaryLines({ ...input, scene: { ...scene, nowNs: 60e9 } })[0]).toMatch(/ended unhealthy, no leader, term 0$/)
  })

  it('an earlier check does not hide a later invariant violation', () => {
    const invariants = [{ name: 'linearizable so far', holds: false, why: 'x: a stale read' }]
    const scene = { ...healthyScene, invariants }
    const said = (since: number) => exitSummaryLines({ ...input, scene, judged: [{ ...valid, name: 'linearizable', since }] })[1]
    expect(said(1)).toBe('linearizable so far: broken, x: a stale read')
    expect(said(0)).toBe('checked: linearizable valid')
    const died = { ...healthyScene, invariants: [...invariants, { name: 'no server crashes on its own', holds: false, why: 'n2 crashed' }] }
    const lines = exitSummaryLines({ ...input, scene: died, judged: [{ ...valid, name: 'linearizable' }] })
    expect(lines[1]).toBe('no server crashes on its own: broken, n2 crashed')
  })

  it('suggests next steps that work after exit, in lines that fit the terminal', () => {
    const invariants = [{ name: 'linearizable so far', holds: false, why: `x: ${'a stale read '.repeat(9)}` }]
    const scene = { ...healthyScene, invariants, facts: [{ name: 'siblings', value: 'x'.repeat(40) }] }
    const broken = exitSummaryLines({ ...input, run: '', scene })
    expect(broken).toEqual([
      '2 commands (2 ok) in 42 s, 0 faults; ended healthy',
      expect.stringMatching(/^linearizable so far: broken, x: a stale read .*…$/),
      'replay it: splitbrain replay --at broke',
      'run it again: splitbrain --mode raft --nodes 5 --seed 13',
    ])
    expect(broken.filter((line) => line.length > 80)).toEqual([])
    expect(exitSummaryLines({ ...input, run: '' })).toHaveLength(3)
    expect(exitSummaryLines({ ...input, run: '20261218-7' })[1]).toBe('not checked · replay it: splitbrain replay 20261218-7')
    expect(exitSummaryLines({ ...input, run: '' })[1]).toBe('not checked · replay it: splitbrain replay')
  })

  it('quotes the settings for a shell', () => {
    const setup = { mode: 'redis', nodes: 3, seed: '1', settings: [{ name: 'app', value: 'npm start' }] }
    expect(exitSummaryLines({ ...input, setup }).at(-1)).toBe("run it again: splitbrain --mode redis --nodes 3 --seed 1 --app 'npm start'")
  })

  it("marks a lesson's intended violation as expected, and gives the command to rerun the lesson", () => {
    const judged = [{ ...valid, name: 'linearizable', verdict: 'invalid', expected: true } as const]
    const again = 'splitbrain play labs/election/two-leaders.md --seed 13'
    expect(exitSummaryLines({ ...input, judged, again }).slice(1)).toEqual([
      'checked: linearizable invalid, as the lesson expects',
      `run it again: ${again}`,
    ])
    expect(exitSummaryLines(input)[2]).toBe('run it again: splitbrain --mode raft --nodes 5 --seed 13')
  })
})
