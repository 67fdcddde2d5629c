import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { roundAsGiven } from '../../../src/chaos/rounds/round.ts'
import { transfersBeside } from '../../../src/chaos/short-labs/scenarios.ts'
import { ShortLabPlan } from '../../../src/chaos/short-labs/short-lab-plan.ts'
import { shortLabText, shortLabTitle } from '../../../src/chaos/short-labs/short-lab-text.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'

const mode = await loadMode(join(import.meta.dirname, '../../fixtures/handover/service.yaml'))
const ALL_KINDS = ['kill', 'partition', 'sleep', 'disconnect', 'powercut']
const logged = (text) => ({ command: `await log n1 "${text}"`, label: text, node: 'n2', afterMs: 400 })
const SINGLE = {
  call: { name: 'hand-over', node: 'n1', other: 'n2', number: 7, key: null },
  steps: [
    { command: null, label: 'end', node: 'n1', afterMs: 50 },
    logged('copy'),
    { command: 'await traffic n1 | n2 turns=4', label: 'turn', node: 'n1', afterMs: 800, needsSilence: true },
  ],
  nodes: ['n1', 'n2'],
  peers: ['n3'],
  bindings: [],
  delayMs: 200,
}
const ACTION = { ...SINGLE, transfers: transfersBeside(SINGLE).map((beside) => ({ beside, steps: SINGLE.steps })) }

function planned({ faults = ALL_KINDS, ofMode = mode, singlesFirst = 3, outcomeOf = () => 'judged' } = {}) {
  const spec = { mode: ofMode, settings: [], checks: [], seed: 1, choices: { faults, failoverMs: 15_000 } }
  const round = roundAsGiven(spec)
  const plan = new ShortLabPlan(round, [ACTION], '1', singlesFirst)
  const labs = []
  for (let lab = plan.next(); lab !== null; lab = plan.next()) {
    labs.push(lab)
    plan.record(lab, outcomeOf(lab))
  }
  return { labs, coverage: plan.coverage, textOf: (lab) => shortLabText(spec, round, lab) }
}

describe('the plan of the short labs', () => {
  test('has no command for the links between the nodes if there is only one', () => {
    const spec = {
      mode,
      settings: [{ name: 'nodes', value: '1' }],
      checks: [],
      seed: 1,
      choices: { faults: ALL_KINDS.filter((kind) => kind !== 'partition') },
    }
    const round = roundAsGiven(spec)
    const plan = new ShortLabPlan(round, [{ ...SINGLE, steps: [logged('copy')], nodes: ['n1'], peers: [], delayMs: 0 }], '1', 0)
    const kinds = new Set()
    for (let lab = plan.next(); lab !== null; lab = plan.next()) {
      for (const { kind } of lab.fault.parts) kinds.add(kind)
      expect(shortLabText(spec, round, lab)).not.toContain('|')
    }
    expect(kinds).toEqual(new Set(['kill', 'sleep', 'powercut']))
  })

  test('plays each combination once, as a valid lab of at most 15 commands beside the pauses of its load', () => {
    const { labs, coverage, textOf } = planned()
    const texts = labs.map(textOf)
    expect(new Set(texts).size).toBe(labs.length)
    expect(coverage.map(({ covered }) => covered)).toEqual(coverage.map(({ combinations }) => combinations))
    for (const [at, text] of texts.entries()) {
      expect(parseLab(text, 'lab.md', { ...labContext, protocolAt: () => mode }), text).toMatchObject({ ok: true })
      if (!labs[at].step.needsSilence) expect(text.match(/^> [^#]/gm).length, text).toBeLessThanOrEqual(15)
    }
  })

  test('begins with a restart at each step, and then overlaps in every third lab', () => {
    const { labs } = planned()
    expect(labs.slice(0, 3).map(({ step, fault }) => [step.label, fault.restarted])).toEqual([
      ['turn', 'n1'],
      ['copy', 'n2'],
      ['end', 'n1'],
    ])
    expect(labs.slice(0, 8).map(({ scenario }) => scenario.beside.length)).toEqual([0, 0, 0, 2, 0, 0, 2, 0])
  })

  test('uses only the chosen kinds of fault', () => {
    const kinds = planned({ faults: ['sleep'] }).labs.flatMap(({ fault }) => fault.parts.map(({ kind }) => kind))
    expect(new Set(kinds)).toEqual(new Set(['sleep']))
  })

  test('does not overlap an action that forbids it', () => {
    const traits = { 'hand-over': { ...mode.faults.actionTraits['hand-over'], overlaps: false } }
    const { coverage } = planned({ ofMode: { ...mode, faults: { ...mode.faults, actionTraits: traits } } })
    expect(coverage.map(({ actions }) => actions)).toEqual([['hand-over']])
  })

  test('gives up a step that never comes, and does not count it as covered', () => {
    const { labs, coverage } = planned({ faults: ['sleep'], outcomeOf: ({ step }) => (step.label === 'copy' ? 'missed' : 'judged') })
    const singles = labs.filter(({ scenario }) => scenario.beside.length === 0)
    expect(singles.filter(({ step }) => step.label === 'copy').map(shortLabTitle)).toHaveLength(2)
    expect(coverage[0]).toMatchObject({ combinations: 12, covered: 8, missed: 2 })
  })
})
