/** Tests that the fast engine spares the shrinker most runs of the simulator, and that it never has the last word. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { expect, test, vi } from 'vitest'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { ProtocolShrinkEngine } from '../../../src/protocol-sim/shrinking/shrink-engine.ts'
import type { Choice, Schedule } from '../../../src/sim/schedule/schedule.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { shrinkSchedule } from '../../../src/sim/shrinking/schedule-shrinker.ts'
import type { ShrinkEngine } from '../../../src/sim/shrinking/shrink-engine.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'
import { toMode } from '../../../src/user-protocol/mode.ts'
import { type Program, toProgram } from '../../../src/user-protocol/resolved-definition.ts'

const p = protocol<never>()
/** A node answers no more after two puts to the key `bad`. After one, it pauses for longer than the engine waits at first. */
const node = p.role(
  { disk: { bad: 0 }, memory: { isPaused: false } },
  {
    timers: {
      resume(me) {
        me.memory.isPaused = false
      },
    },
    request(me, op) {
      if (op.f === 'put' && op.key === 'bad') {
        me.disk.bad++
        me.memory.isPaused = true
        me.after('resume', 6_000)
        me.ok(op, null)
      } else if (me.disk.bad < 2 && !me.memory.isPaused) me.ok(op, null)
    },
  },
)
const INVARIANT: Partial<Definition> = { always: { few: (world) => world.all(node).every(({ disk }) => disk.bad < 2) } }
const HISTORY: Partial<Definition> = {
  history: { few: (history) => history.filter(({ key, f, outcome }) => key === 'bad' && f === 'put' && outcome === 'ok').length < 2 },
}

function put(client: string, key: string): Choice[] {
  return [
    { does: 'invoke', client, request: { f: 'put', key, value: client }, timeoutUs: 500_000 },
    { does: 'deliver', from: client, to: 'n1', type: 'request', nth: 1 },
    { does: 'deliver', from: 'n1', to: client, type: 'reply', nth: 1 },
  ]
}

// The clients c2 and c3 are not in the scenario.
const changes = { nodes: ['n1'], clients: ['c1'] }
const PUTS: Schedule = { seed: 1, changes, choices: [...put('c1', 'x'), ...put('c2', 'bad'), ...put('c3', 'bad')] }

/** Returns the rule that the simulator finds in the result, its length, and the share of the runs that the simulator made. */
async function shrink(rules: Partial<Definition>, schedule: Schedule, engineOf?: (mode: SimulatedMode, program: Program) => ShrinkEngine) {
  const program = toProgram({ checks: [], roles: { n: node }, ...rules }, 'test')
  const mode = await withSimulation(toMode(program))
  const simulation = { ...mode.simulation, ...(engineOf && { createShrinkEngine: () => engineOf(mode, program) }) }
  const judge = vi.spyOn(ScheduleRun.prototype, 'judge')
  const shrunk = await shrinkSchedule({ mode: { ...mode, simulation }, schedule })
  const share = judge.mock.calls.length / (shrunk?.runs ?? 0)
  judge.mockRestore()
  const run = new ScheduleRun({ mode, seed: 1, ...shrunk?.schedule })
  run.apply(shrunk?.schedule.choices ?? [])
  return { rule: run.judge()?.invariant, steps: shrunk?.steps, share }
}

test.each<[string, Partial<Definition>, Schedule, string, number]>([
  ['an invariant', INVARIANT, PUTS, 'few', 4],
  ['a rule of the whole history', HISTORY, PUTS, 'few', 6],
  // The steps of a stall include the timer that ends the pause, since the stuck state has none.
  ['a stall', {}, { ...PUTS, choices: [...PUTS.choices, { does: 'recover' }] }, 'recovers', 6],
])('the engine runs most candidates for %s', async (_, rules, schedule, rule, steps) => {
  const result = await shrink(rules, schedule)
  expect(result.rule).toBe(rule)
  expect(result.steps).toBeLessThanOrEqual(steps)
  expect(result.share).toBeLessThan(0.2)
})

test('the simulator runs the candidates of a start that the engine does not support', async () => {
  expect(await shrink(INVARIANT, { ...PUTS, changes: { ...changes, clocks: 'shared' } })).toEqual({ rule: 'few', steps: 4, share: 1 })
})

test.each([true, false])('an engine whose rule is always %s does not change the result', async (holds) => {
  const wrong = toProgram({ checks: [], roles: { n: node }, history: { few: () => holds } }, 'test')
  const result = await shrink(INVARIANT, PUTS, (mode) => new ProtocolShrinkEngine(mode, wrong, 'none', PUTS))
  expect(result).toMatchObject({ rule: 'few', steps: 4 })
})

test('the caches are dropped at their limit, and a run that fills them is left to the simulator', async () => {
  const program = toProgram({ checks: [], roles: { n: node } }, 'test')
  const engine = new ProtocolShrinkEngine(await withSimulation(toMode(program)), program, 'none', PUTS, 1)
  const run = engine.start(changes)
  const bytesAtStart = engine.bytes
  run?.apply(PUTS.choices)
  expect(run?.needsSimulator).toBe(true)
  expect(engine.bytes).toBeGreaterThan(bytesAtStart)
  engine.start(changes)
  expect(engine.bytes).toBe(bytesAtStart)
})
