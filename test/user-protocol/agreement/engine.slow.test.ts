/** Replays runs of the fast engine in the simulator, and compares all processes, messages and events. */
import { describe, expect, test } from 'vitest'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import { MS } from '../../../src/protocol/time.ts'
import { dataOf } from '../../../src/protocol-sim/engine/call-cache.ts'
import { choicesOf } from '../../../src/protocol-sim/engine/records.ts'
import { copyCluster } from '../../../src/protocol-sim/engine/snapshots.ts'
import { type ClusterState, type EngineChoice, type Manner, NEVER, toArray } from '../../../src/protocol-sim/engine/types.ts'
import { Epoch } from '../../../src/protocol-sim/search/epoch.ts'
import { drawScope, type Scope } from '../../../src/protocol-sim/search/scope.ts'
import { clusterOf } from '../../../src/protocol-sim/simulation.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { CLOCK_RATES } from '../../../src/sim/world/clock.ts'
import { stringifyData } from '../../../src/user-protocol/data-text.ts'
import { hasSameDurableState } from '../../../src/user-protocol/interned/state.ts'
import type { Timer } from '../../../src/user-protocol/process-state.ts'
import { fromWire } from '../../../src/user-protocol/wire-messages.ts'
import { repetitions } from '../../depth.ts'
import { internedText, simulatedText, simulatedTimers, timerText } from './process-texts.ts'
import { loadSubject, PROTOCOLS } from './protocols.ts'

const RUNS = repetitions(4, 40)
const OWN_RUNS = 30
/** Further epochs are searched until a run with each of these faults was replayed. */
const REQUIRED_FAULTS: Record<string, string[]> = { 'lost-disk': ['kill', 'wipe'], mixed: ['kill', 'lie'] }
const MAX_EPOCHS = 30
const STEPS = repetitions(100, 300)
const MANNERS: readonly Manner[] = [{}, {}, {}, { unsynced: true }, { unsynced: true }, { batched: true }]

type Sent = [from: string, to: string, message: { type: string }]

/** A schedule names a message by its position among those with the same sender, receiver and type, so only that order counts. */
function bySeries(sent: readonly Sent[]): string[] {
  const seriesOf = ([from, to, { type }]: Sent): string => `${from} ${to} ${type}`
  return sent.toSorted((a, b) => seriesOf(a).localeCompare(seriesOf(b))).map(stringifyData)
}

function expectSameRun({ start, engine }: Scope, cluster: ClusterState, where: string): void {
  const { ids } = engine.setup
  const run = new ScheduleRun(start)
  const choices = choicesOf(cluster, ids)
  run.apply(choices)
  expect(
    choices.find((choice, at) => choice !== run.choices[at]),
    `${where}: the first refused choice`,
  ).toBeUndefined()
  expect(cluster.violated, where).toBe(run.violation?.invariant ?? null)
  // A violation stops the simulator in the middle of a step.
  if (cluster.violated !== null) return
  expect(cluster.nowUs, where).toBe(run.nowUs)
  for (const { index, isUp, state, timers } of cluster.processes) {
    const id = ids[index]
    expect(internedText(isUp, state), `${where}: ${id}`).toBe(simulatedText(run, id))
    const expected = simulatedTimers(run, id).map(([name, timer]) => [timerText(name, timer), Math.round(timer.atMs * MS)])
    const actual = timers.map(({ input, atUs }) => [timerText(input.name, dataOf(input) as Timer), atUs])
    expect(actual, `${where}: ${id}`).toEqual(expected)
  }
  const packets = toArray(cluster.lastPacket).map(({ input }) => [ids[input.from], ids[input.to], input.content.plain] as Sent)
  const messages = run.messages.all.map(({ from, to, message }) => [from, to, fromWire(message)] as Sent)
  expect(bySeries(packets), where).toEqual(bySeries(messages))
  const observed = clusterOf(run.test)
  const events = toArray(cluster.lastEvent).map(({ event, incarnation, atUs }) => ({ ...event.plain, incarnation, atMs: atUs / MS }))
  expect(events, where).toEqual(observed.toRun([]).trace('crashed', ...observed.events.map(({ type }) => type)))
}

/** Returns the choices other than deliveries that a process can make, whatever the fault model says. */
function choicesFor({ engine, clients, liars, requests }: Scope, index: number, manner: Manner, random: Random): EngineChoice[] {
  const { isUp, writes, batch, deadlineUs, invocation } = engine.process(index)
  const node = engine.setup.ids[index]
  if (!isUp) return [random.chance(0.25) ? { does: 'wipe', node } : { does: 'restart', node, ...manner }]
  const choices: EngineChoice[] = []
  if (batch.length > 0 || deadlineUs !== NEVER) choices.push({ does: 'timer', node, ...manner })
  if (writes.length > 0 && batch.length === 0) choices.push({ does: 'sync', node, stream: 'log', ...manner })
  if (clients.includes(index)) {
    const request = requests.draw(index, 'any', random)
    if (invocation === null) choices.push({ does: 'invoke', client: node, request, timeoutUs: 500 * MS, ...manner })
  } else if (random.chance(0.4)) {
    choices.push({ does: random.pick(['kill', 'power-cut'] as const), node })
    choices.push({ does: 'clock', node, rate: random.pick(CLOCK_RATES), jumpMs: random.between(-1000, 1000) })
    if (liars.nodes.includes(node)) choices.push({ does: 'lie', node, how: random.pick(liars.lies) })
  }
  return choices
}

function makeRandomChoice(scope: Scope, manner: Manner, random: Random): void {
  const { engine } = scope
  const { lastStep, lastPacket, processes } = engine.cluster
  const excluded = new Set(random.chance(0.1) ? [] : toArray(lastStep).map(({ packet }) => packet))
  const packets = toArray(lastPacket).filter((packet) => engine.process(packet.input.to).isUp && !excluded.has(packet))
  if (packets.length > 0 && random.chance(0.6)) {
    engine.deliver(random.pick(packets), manner)
    return
  }
  const [choice] = random.shuffle(choicesFor(scope, random.pick(processes).index, manner, random))
  if (choice !== undefined) engine.apply(choice)
}

/**
 * The simulator logs the assignment of an equal object and holds messages for it, while the engine sees no write. If the protocol may make
 * such assignments, only steps that change the disk stay unsynced.
 */
function makeRandomChoices(scope: Scope, mayRewrite: boolean, random: Random): void {
  const { engine } = scope
  while (engine.cluster.stepCount < STEPS && engine.cluster.violated === null) {
    const before = copyCluster(engine.cluster)
    const manner = random.pick(MANNERS)
    makeRandomChoice(scope, manner, random)
    const keptDisks = before.processes.every(({ index, state }) => hasSameDurableState(state, engine.process(index).state))
    if (mayRewrite && manner.unsynced && keptDisks) engine.cluster = before
  }
}

describe.each(PROTOCOLS)('%s', async (name) => {
  const { mode, program, isOwn } = await loadSubject(name)
  const seeds = Array.from({ length: (isOwn ? 3 : 1) * repetitions(1, 3) }, (_, at) => at + 1)

  test('the simulator repeats guided runs', () => {
    const missing = new Set(REQUIRED_FAULTS[name])
    for (let seed = 1; seed <= repetitions(1, 3) || (missing.size > 0 && seed <= MAX_EPOCHS); seed++) {
      const random = seededRandom(seed)
      const scope = drawScope(mode, program, 'none', random)
      const epoch = new Epoch(scope, random)
      const replayed = new Set<string>(['deliver', 'timer', 'invoke', 'sync'])
      // To save time, only the last run and those with a new kind of fault are replayed.
      for (let left = isOwn ? OWN_RUNS : RUNS; left > 0; left--) {
        const { cluster } = epoch.next()
        const kinds = choicesOf(cluster, scope.engine.setup.ids).map(({ does }) => does)
        if (left === 1 || kinds.some((kind) => !replayed.has(kind))) expectSameRun(scope, cluster, `seed ${seed}`)
        for (const kind of kinds) replayed.add(kind)
      }
      for (const kind of replayed) missing.delete(kind)
    }
    expect([...missing]).toEqual([])
  })

  test('the simulator repeats random choices', () => {
    for (const seed of seeds) {
      const random = seededRandom(seed)
      const scope = drawScope(mode, program, 'none', random)
      makeRandomChoices(scope, !isOwn, random)
      expectSameRun(scope, scope.engine.cluster, `seed ${seed}`)
    }
  })
})
