import { describe, expect, it } from 'vitest'
import { followViolations, type ProofInput, type ProofState, violationsToOpen } from '../../../src/browser-lab/ui/status/proof-state.ts'
import { needsCheck, verdictOf, violationsOf } from '../../../src/browser-lab/ui/status/verdict.ts'
import type { VerdictRow } from '../../../src/events/history-verdicts.ts'
import { sceneWith, stateWith } from './lab-states.ts'

describe('the verdict', () => {
  it.each<[Partial<VerdictRow>, string, boolean]>([
    [{}, 'valid', false],
    [{ coverage: 'behind' }, 'unknown', false],
    [{ coverage: 'lagging' }, 'unknown', true],
    [{ verdict: 'unknown' }, 'unknown', true],
    [{ verdict: 'invalid', notPromised: 'no promise' }, 'invalid', false],
  ])('of %j is %s', (change, verdict, offersCheck) => {
    const row: VerdictRow = { check: 'linearizable', verdict: 'valid', why: '', upToNs: 1, coverage: 'whole', isRequired: true, ...change }
    const scene = { verdicts: [row], invariants: [] }
    expect([verdictOf(scene), needsCheck(scene)]).toEqual([verdict, offersCheck])
    expect(violationsOf(scene)).toEqual(verdict === 'invalid' ? ['linearizable'] : [])
  })
})

describe('the proof', () => {
  const closed: ProofState = { session: 1, opener: null, known: [] }
  const follow = (state: ProofState, change: Partial<ProofInput> = {}): ProofState =>
    followViolations(state, { session: 1, violations: ['linearizable'], isPast: false, ...change })
  const dismissed: ProofState = { ...follow(closed), opener: null }

  it('opens once for each violation, also after a visit to the past', () => {
    expect(follow(closed).opener).toBe('violation')
    expect(follow(dismissed).opener).toBeNull()
    expect(follow(follow(dismissed, { isPast: true, violations: [] })).opener).toBeNull()
    expect(follow(dismissed, { violations: ['linearizable', 'durable'] }).opener).toBe('violation')
  })

  it('opens again for the same violation in a new cluster or session', () => {
    expect(follow(follow(dismissed, { violations: [] })).opener).toBe('violation')
    expect(follow(dismissed, { session: 2 }).opener).toBe('violation')
  })

  it('opens by itself only for a broken promise, and never in a lesson', () => {
    const row: VerdictRow = { check: 'durable', verdict: 'invalid', why: '', upToNs: 1, coverage: 'whole', isRequired: true }
    const verdicts = [row, { ...row, check: 'linearizable', notPromised: 'no promise' }]
    const scene = sceneWith({ verdicts, invariants: [{ name: 'one leader', holds: false, why: '' }] })
    expect(violationsToOpen(stateWith({ scene }), null)).toEqual(['durable', 'one leader'])
    expect(violationsToOpen(stateWith({ scene, setup: { lesson: 'dynamo/cart' } }), null)).toEqual([])
  })

  it('closes when the violation has gone', () => {
    expect(follow(follow(closed), { violations: [] }).opener).toBeNull()
  })
})
