/** Runs a seed or a schedule, and collects what a saved run folder needs: server and link states, faults, messages, history and verdict. */

import type { MessageRecord } from '../../events/event-types.ts'
import type { RunDescription, RunMoment, RunVerdict } from '../../events/simulated-run-data.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { withOperationTexts } from '../../history/operation-texts.ts'
import type { Message } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { messageName } from '../../protocol/message-display.ts'
import type { NodeView } from '../../protocol/mode.ts'
import { MS } from '../../protocol/time.ts'
import { DatagramNames } from '../../runtime/node/wire/datagram-summary.ts'
import type { RecordedAction } from '../nemesis/fault-actions.ts'
import { describeFaultActions, type FaultAction } from '../nemesis/fault-actions.ts'
import { describeChoice, kindOf } from '../schedule/choice-text.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import { ScheduleRun } from '../schedule/schedule-run.ts'
import { type SimOptions, type SimResult, simulate } from '../simulate.ts'
import { drawSimTest } from '../simulation.ts'
import { messagesIn } from '../world/datagram-decoder.ts'
import type { World, WorldObserver } from '../world/world.ts'
import { describeRefusal } from './refusal-log.ts'

/** Interval at which the servers' status is recorded. It is also recorded whenever a process or a link changes state. */
const SAMPLE_US = 5 * MS

export function describeSeed(options: SimOptions, reproduce: string): RunDescription {
  const { mode, seed, bug = 'none' } = options
  const sampler = new Sampler(mode, drawSimTest(mode, seed, options.changes).scenario.settings)
  const notes: RunMoment[] = []
  let faults: RunMoment[] = []
  let checked: { history: readonly HistoryEvent[]; witness: readonly HistoryEvent[] } = { history: [], witness: [] }
  const result = simulate({
    ...options,
    observer: sampler,
    onRow: (row, atUs) => notes.push(noteOf(row, atUs)),
    onFaults: (actions) => {
      faults = faultMoments(actions)
    },
    onHistory: (history, witness) => {
      checked = { history, witness }
    },
  })
  const endUs = Math.ceil(result.violation?.atUs ?? result.stats.virtualMs * MS + MS)
  return {
    title: `seed ${seed} of ${mode.name}: ${result.scenario}`,
    ...{ mode: mode.name, seed, bug, reproduce, endUs },
    servers: sampler.servers,
    moments: [...faults, ...notes, ...sampler.moments].filter(({ atUs }) => atUs <= endUs),
    messages: sampler.messages.filter(([atUs]) => atUs <= endUs),
    history: withOperationTexts(mode, checked.history).filter(({ time }) => time <= endUs * 1000),
    verdict: { ...verdictOf(result), witness: checked.witness },
  }
}

export function describeScheduleRun({ mode, bug = 'none', schedule }: ScheduleInMode, reproduce: string): RunDescription {
  const { seed, changes, choices } = schedule
  const sampler = new Sampler(mode, drawSimTest(mode, seed, changes).scenario.settings)
  const moments: RunMoment[] = []
  const run = new ScheduleRun({ mode, bug, ...schedule, observer: sampler, onRow: (row, atUs) => moments.push(noteOf(row, atUs)) })
  for (const choice of choices) {
    const [before, kind] = [run.choices.length, kindOf(choice)]
    run.apply([choice])
    if (run.choices.length > before && ['crash', 'fault', 'restart'].includes(kind))
      moments.push({ atUs: run.nowUs, kind: kind === 'restart' ? 'undone' : 'fault', text: describeChoice(choice) })
  }
  const violation = run.judge()
  const verdict = verdictOf(
    violation === null ? { verdict: 'valid', ...(run.refusal && { refusal: run.refusal }) } : { verdict: 'invalid', violation },
  )
  return {
    title: `a schedule from seed ${seed} of ${mode.name}: ${run.test.description}`,
    ...{ mode: mode.name, seed, bug, reproduce, endUs: Math.ceil(run.nowUs), history: withOperationTexts(mode, run.run.history) },
    ...{ servers: sampler.servers, messages: sampler.messages, moments: [...moments, ...sampler.moments] },
    verdict: { ...verdict, witness: violation?.witness ?? [] },
  }
}

function noteOf(row: string, atUs: number): RunMoment {
  return { atUs, kind: 'note', text: row.replace(/^\s*\S+ /, '') }
}

function verdictOf({ violation, verdict, refusal }: Pick<SimResult, 'violation' | 'verdict' | 'refusal'>): RunVerdict {
  if (refusal !== undefined) return { name: 'simulation', verdict: 'unknown', why: describeRefusal(refusal) }
  if (violation !== undefined) return { name: violation.invariant, verdict: 'invalid', why: violation.why }
  if (verdict === 'valid') return { name: 'simulation', verdict, why: 'no rule was broken' }
  return { name: 'simulation', verdict: 'unknown', why: verdict === 'thin' ? 'too few operations succeeded' : 'a check could not decide' }
}

function faultMoments(actions: readonly RecordedAction[]): RunMoment[] {
  return [...Map.groupBy(actions, ({ atUs, fault }) => `${atUs} ${fault}`).values()].flatMap((group): RunMoment[] => {
    const done = group.map(({ action }) => action)
    const text = inOrder(done).join('; ')
    return [{ atUs: group[0]?.atUs ?? 0, kind: done.every(isUndo) ? 'undone' : 'fault', text }]
  })
}

/** Describes the actions in the order in which they happened. Consecutive actions of one kind on links share a text. */
function inOrder(actions: readonly FaultAction[]): string[] {
  const runs: FaultAction[][] = []
  for (const action of actions) {
    if ('from' in action && runs.at(-1)?.[0]?.does === action.does) runs.at(-1)?.push(action)
    else runs.push([action])
  }
  return runs.flatMap((run) => {
    const [first] = run
    if (first?.does === 'lie') return [describeChoice(first)]
    const isUnlisted = first !== undefined && 'node' in first && ['power-cut', 'restart', 'wake'].includes(first.does)
    return isUnlisted ? [`${first.does} ${first.node}`] : describeFaultActions(run)
  })
}

function isUndo(action: FaultAction): boolean {
  if (action.does === 'lie') return action.how === null
  if ('extraUs' in action) return action.extraUs === 0
  return action.does === 'clock' ? action.rate === 1 : ['restart', 'wake', 'mend', 'release', 'heal'].includes(action.does)
}

class Sampler implements WorldObserver {
  readonly moments: RunMoment[] = []
  readonly messages: MessageRecord[] = []
  servers: readonly string[] = []
  readonly #mode: MachineMode
  readonly #settings: Readonly<Record<string, string>>
  /** The last state recorded for each thing observed, as text, so that only changes are recorded. */
  readonly #last = new Map<string, string>()
  #shape = ''
  readonly #names = new DatagramNames()
  #sampledAtUs = 0

  constructor(mode: MachineMode, settings: Readonly<Record<string, string>>) {
    this.#mode = mode
    this.#settings = settings
  }

  onDatagram(...[{ from, to, bytes }, sentUs, arrivedUs]: Parameters<Required<WorldObserver>['onDatagram']>): void {
    const [first, ...more] = messagesIn(bytes) as Message[]
    const extra = more.length > 0 ? `+${more.length}` : ''
    const type = first === undefined ? this.#names.describe({ from, head: bytes, bytes: bytes.length }) : messageName(first.type) + extra
    this.messages.push([
      sentUs,
      from,
      to,
      type,
      typeof arrivedUs === 'number' ? 'passed' : arrivedUs,
      typeof arrivedUs === 'number' ? arrivedUs - sentUs : 0,
    ])
  }

  onScriptedFault(fault: RunMoment): void {
    this.moments.push(fault)
  }

  afterEvent(world: World): void {
    const atUs = world.now()
    const { servers } = world
    const cut = world.network.cutLinks()
    const shape = `${servers.map(({ state }) => state)} ${cut}`
    if (shape === this.#shape && atUs < this.#sampledAtUs + SAMPLE_US) return
    this.#shape = shape
    this.#sampledAtUs = atUs
    this.servers = servers.map(({ id }) => id)
    const nodes = world.views()
    for (const server of servers) {
      const { id } = server
      const state = server.state === 'up' ? 'live' : server.state === 'asleep' ? 'asleep' : 'dead'
      const view: NodeView | undefined = nodes.find((node) => node.id === id)
      const row = view === undefined ? undefined : this.#mode.display?.statusRow?.(view, nodes, this.#settings)
      this.#add(id, { atUs, kind: 'server', id, state, ...(row !== undefined && { row }) })
    }
    this.#add('links', { atUs, kind: 'links', cut })
    const { leader, term } = this.#mode.health.summarize(nodes)
    this.#add('leader', { atUs, kind: 'leader', leader, term })
  }

  #add(subject: string, moment: RunMoment): void {
    const text = JSON.stringify({ ...moment, atUs: 0 })
    if (this.#last.get(subject) !== text) this.moments.push(moment)
    this.#last.set(subject, text)
  }
}
