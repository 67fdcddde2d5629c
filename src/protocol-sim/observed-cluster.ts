/** Observes every handler call of a simulated run: updates the state that the user's rules see, and checks `always` and `sometimes`. */

import type { AddNote, CallEffects } from '../events/step-types.ts'
import { assert } from '../protocol/assert.ts'
import type { Machine, MachineTimer } from '../protocol/machine.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { EmittedEvent, HistoryEntry, Id, Op, Result, Role, Run, TraceEvent, World } from '../protocol/public/types.ts'
import { reached, type Situation } from '../protocol/situations.ts'
import { minutesBegun } from '../protocol/time.ts'
import { createNoopChecker, type InvariantChecker, Violation } from '../sim/invariants/invariant-checker.ts'
import { hashData, type StepDigest } from '../sim/invariants/replay-check.ts'
import { RefusalLog } from '../sim/runner/refusal-log.ts'
import type { Scenario } from '../sim/runner/scenario.ts'
import type { OutgoingMessage, RunAccess } from '../sim/sim-test.ts'
import { CycleWatch } from '../user-protocol/cycle-watch.ts'
import { DurableState } from '../user-protocol/durable-state.ts'
import { FrozenView, frozenCopy } from '../user-protocol/frozen-data.ts'
import { GUARANTEE_PARTS, type GuaranteePart } from '../user-protocol/guarantees.ts'
import { HONEST, lieSetting } from '../user-protocol/lies.ts'
import { RoleMachine } from '../user-protocol/machine.ts'
import { clocksFrom } from '../user-protocol/process-clocks.ts'
import { callExplained, LimitReached } from '../user-protocol/protocol-errors.ts'
import { hasObjectRole, isClientId, type Program, roleOf } from '../user-protocol/resolved-definition.ts'
import { EmittedEvents, firstBrokenRule, type ObservedProcess, type ProcessView, toWorld } from '../user-protocol/rules-and-workload.ts'
import { type Effects, initialState, type ProcessEvent, type ProcessState } from '../user-protocol/run-handler.ts'
import { typedSettings } from '../user-protocol/settings.ts'
import { formatCause, formatGiveUp, formatOutput, type OperationWords, savedWords, timerName } from '../user-protocol/step-text.ts'
import { sourceOfHandler } from './handler-source.ts'
import { StepRows } from './handler-trace-rows.ts'
import { MessageFilters } from './message-filters.ts'
import { promptWords } from './prompt-words.ts'
import { MOMENTS } from './scripted-faults.ts'
import { TimeUse } from './time-use.ts'

/** Limit on handler calls per virtual minute, to end a run whose messages multiply without bound. A correct protocol needs far fewer. */
const MAX_STEPS = 300_000
/** While the messages between servers are watched for a cycle, so many other steps may occur. */
const MAX_OTHER_STEPS = 40
/** Faults are aimed at rare handlers. A handler is rare if it has at most this share of the run's steps, or at most `RARE_COUNT` calls. */
const RARE_SHARE = 0.04
const RARE_COUNT = 4

export function situationsOf({ definition }: Program): Situation[] {
  const rules = Object.keys(definition.sometimes ?? {}).map((name) => ({
    name,
    about: 'the protocol expects this situation in at least one seed',
  }))
  const parts = Object.entries(definition.guarantees ?? {}).flatMap(([name, guarantee]) =>
    GUARANTEE_PARTS.flatMap((part) => (guarantee[part] === undefined ? [] : [validVerdictSituation(name, part)])),
  )
  return [...rules, ...parts]
}

/** A seed passes if a guarantee is `unknown`. This situation makes `--coverage` fail if the guarantee is never anything else. */
export function validVerdictSituation(guarantee: string, part: GuaranteePart): Situation {
  return {
    name: `${guarantee}: ${part} is valid`,
    about: `the run had enough data for the ${part} check of "${guarantee}", and the check passed`,
  }
}

/** A step that a crash can still undo, because the log is not durable up to `position`. */
interface UnsyncedStep {
  readonly position: number
  readonly record: Uint8Array | undefined
  readonly events: readonly EmittedEvent[]
  /** Whether the step sent a message without waiting for the disk sync, so that other processes may have seen its effects. */
  readonly escaped: boolean
}

export class ObservedCluster {
  readonly world: World
  readonly checker: InvariantChecker
  readonly filters = new MessageFilters()
  /** The invocations of operations and, with `result`, their completions, in order. */
  readonly operations: { readonly op: Op; readonly result?: Result }[] = []
  /** A digest of each handler call. Kept only if the protocol has an object role. */
  readonly stepDigests: StepDigest[] | undefined
  readonly refusals = new RefusalLog()
  readonly time = new TimeUse()
  /** See `SimOverrides.refusalsAreMistakes`. Set it before the run. */
  refusalsAreMistakes = false
  /** Whether a handler has called `me.assert`, or a scenario has read a result or a state. */
  hasAsserted = false
  readonly onAssertion = (): void => {
    this.hasAsserted = true
  }
  /** The value of the lie's setting for each node that lies or has lied. */
  readonly #lies = new Map<Id, string>()
  readonly #incarnations = new Map<Id, number>()
  readonly #machines = new Map<Id, RoleMachine>()
  /** The messages of each process's last turn. Kept only if steps are described. */
  readonly #outgoing = new Map<Id, OutgoingMessage[]>()
  readonly #program: Program
  #sendsToSelf: boolean
  readonly #processes = new Map<Id, ProcessView>()
  readonly #frozen = new Map<Id, { readonly disk: FrozenView; readonly memory: FrozenView }>()
  readonly #unsynced = new Map<Id, UnsyncedStep[]>()
  readonly #handlerCounts = new Map<string, number>()
  readonly #unseen: Set<Situation>
  readonly #seen = new Set<string>()
  #words: OperationWords | undefined
  readonly #findOp = (id: string): Op | undefined => this.operations.findLast(({ op }) => op.id === id)?.op
  /** For each client, the newest of its operations in flight for which a reply arrived. */
  readonly #replied = new Map<Id, string>()
  readonly #onEnded: (client: Id, result: Result) => void
  readonly #addClocks = clocksFrom((id, clock) => {
    assert(this.#run !== null, 'no rule is evaluated before the run')
    return this.#run.clockOf(id).readMs(clock, this.#run.now())
  })
  readonly #counters = { steps: 0 }
  /** Every emitted event and crash, in order. `emitted` is null for a crash. */
  #trace: { readonly emitted: EmittedEvent | null; readonly traced: TraceEvent }[] = []
  #events = new EmittedEvents()
  /** Set once the run has made too many steps. */
  #flood: { readonly watch: CycleWatch; otherSteps: number } | null = null
  #run: RunAccess | null = null
  #rows: StepRows | null = null

  constructor(
    mode: MachineMode,
    program: Program,
    { nodes, settings, sendsToSelf = false, exploredAfter }: Scenario,
    onEnded: (client: Id, result: Result) => void,
  ) {
    this.#program = program
    this.stepDigests = hasObjectRole(program.definition) ? [] : undefined
    this.#sendsToSelf = sendsToSelf && exploredAfter === undefined
    this.#onEnded = onEnded
    this.#unseen = new Set(mode.situations)
    for (const id of [...nodes, ...program.helpers]) this.#showCrashed(id, [])
    this.world = toWorld(program, {
      nodes,
      settings: typedSettings(program, settings),
      processes: () => [...this.#processes.values()],
      events: (type) => [...this.#events.of(type)],
    })
    this.checker = {
      ...createNoopChecker(),
      needsStatus: false,
      counters: this.#counters,
      onCrash: (id) => this.#onCrash(id),
      onWipe: (id) => this.#showCrashed(id, []),
      onLie: (id, how) => this.#onLie(id, how),
      unsettledReason: () => null,
    }
  }

  /** Returns a copy of the mode whose machines report each handler call to this observer. */
  instrument(mode: MachineMode, run: RunAccess): MachineMode {
    this.#run = run
    this.#rows = run.addRow === null ? null : new StepRows(run.addRow, this.words)
    const { createHelper } = mode
    return {
      ...mode,
      createNode: (options) => this.#observe(options.id, mode.createNode(options)),
      createClient: (options) => this.#observe(options.id, mode.createClient(options)),
      ...(createHelper !== undefined && { createHelper: (options) => this.#observe(options.id, createHelper(options)) }),
      display: { ...mode.display, describeEvent: () => null },
    }
  }

  /** Returns what a guarantee judges. */
  toRun(history: readonly HistoryEntry[]): Run {
    const processes = (): ProcessView[] => [...this.#processes.values()].filter(({ id }) => !isClientId(id))
    const world = toWorld(this.#program, { ...this.world, processes })
    return { history, world, trace: (...types) => this.#trace.map(({ traced }) => traced).filter(({ type }) => types.includes(type)) }
  }

  /** Returns the `disk` and `memory` of a process, or only its `disk` if it is down. Null for the default client, whose state is not the user's. */
  stateOf(id: Id): object | null {
    const process = this.#processes.get(id)
    if (process === undefined || this.#hidesState(id)) return null
    return process.up ? { disk: process.disk, memory: process.memory } : { disk: process.disk }
  }

  outgoingOf(id: Id): readonly OutgoingMessage[] {
    return this.#outgoing.get(id) ?? []
  }

  timersOf(id: Id): readonly MachineTimer[] {
    return this.#machines.get(id)?.pendingTimers() ?? []
  }

  /** Returns the full state of a process. That of a crashed one is what its restart would begin with. */
  fullStateOf(id: Id): ProcessState {
    const machine = this.#machines.get(id)
    if (machine !== undefined && this.#processes.get(id)?.up === true) return machine.state
    const state = initialState(roleOf(this.#program, id) as Role)
    new DurableState(state.durable).recover(this.#run?.readLog(id) ?? [])
    return state
  }

  /** The handler calls so far. */
  get steps(): number {
    return this.#counters.steps
  }

  get events(): readonly EmittedEvent[] {
    return this.#trace.flatMap(({ emitted }) => emitted ?? [])
  }

  /** From now on, a process's messages to itself go over the network. */
  sendToSelf(): void {
    this.#sendsToSelf = true
    for (const machine of this.#machines.values()) machine.sendsToSelf = true
  }

  /** The words are built at their first use, since most runs word no step. */
  get words(): OperationWords {
    if (this.#run?.isForFile === true) return savedWords(this.#findOp)
    this.#words ??= promptWords(this.#program, this.#findOp)
    return this.#words
  }

  /** Takes the timeout from each operation in flight that its client sends to all nodes in turn, and returns these operations. */
  removeDeadlines(): Op[] {
    return [...this.#machines].flatMap(([id, machine]) => {
      const { op } = machine.state
      if (op === null || op.via !== undefined || this.#processes.get(id)?.up !== true) return []
      this.removeDeadline(id)
      return [op]
    })
  }

  removeDeadline(client: Id): void {
    this.#machines.get(client)?.removeDeadline()
    this.#run?.onDeadlineRemoved(client)
  }

  isInFlight({ client, id }: Op): boolean {
    return this.#machines.get(client)?.state.op?.id === id
  }

  /** Whether a reply has reached the client. It goes on after a refusal, if another node may have applied the write. */
  hasReply({ client, id }: Op): boolean {
    return this.#replied.get(client) === id
  }

  /** Whether the rule of `sometimes` with this name has held after some handler. */
  hasSeen(name: string): boolean {
    return this.#seen.has(name)
  }

  #hidesState(id: Id): boolean {
    return isClientId(id) && !('kind' in (this.#program.definition.client ?? {}))
  }

  /** Adds the unfinished handler call to the trace. Call it when the run ends with an error. */
  abort(): void {
    this.#rows?.abort()
  }

  #observe(id: Id, machine: Machine): Machine {
    assert(machine instanceof RoleMachine, "a user's protocol runs in a RoleMachine")
    this.#machines.set(id, machine)
    machine.sendsToSelf = this.#sendsToSelf
    const hidesState = this.#hidesState(id)
    const onHandler = this.#run?.onHandler
    let note: AddNote | undefined
    let call: CallEffects | undefined
    this.#incarnations.set(id, (this.#incarnations.get(id) ?? 0) + 1)
    this.#interceptInputs(id, machine)
    let handler = ''
    machine.observer = {
      onRefusal: this.refusalsAreMistakes ? undefined : this.refusals.add,
      onClockRead: () => {
        this.time.onClockRead()
        if (call !== undefined) call.hasReadClock = true
      },
      onAssertion: this.onAssertion,
      onGiveUp: (op) => {
        this.#run?.addRow?.(`${id} ${formatGiveUp(op, this.words)}`)
        onHandler?.({ cause: formatGiveUp(op, this.words), givesUp: true }, id)
      },
      before: (event) => {
        handler = handlerName(event)
        this.#limitSteps(id, event, machine.state)
        if (event.kind === 'invoke') this.operations.push({ op: event.op })
        const { op } = machine.state
        if (op !== null && handler === '$reply' && 'message' in event && (event.message as { id?: unknown }).id === op.id)
          this.#replied.set(id, op.id)
        this.#rows?.begin(id, event, machine.state)
        call = onHandler && { hasReadClock: false, sends: [] }
        note = onHandler?.(
          {
            cause: formatCause(event, this.words),
            input: event.kind,
            ...(event.kind === 'action' && { action: event.name }),
            ...(event.kind === 'timer' && { timer: timerName(event.name) }),
            ...(event.kind === 'message' && { sender: event.from, received: event.message.type }),
            ...sourceOfHandler(this.#program, id, event),
            effects: call,
          },
          id,
        )
      },
      ...(this.#rows !== null && { printed: (line) => this.#rows?.print(line) }),
      ...(onHandler !== undefined && { printed: (line) => note?.(`prints ${line}`, { isLogLine: true }) }),
      after: (effects, upTo, output) => {
        this.refusals.stopIfRefused()
        const { state } = machine
        this.time.noteTimers(id, state.timers)
        this.stepDigests?.push({
          atUs: this.#run?.now() ?? 0,
          process: id,
          handler: handler.replace('$', ''),
          hash: hashData([state.memory, effects.sends, effects.events, output.store.at(-1)?.bytes]),
        })
        this.#rows?.end(hidesState ? null : state, effects)
        if (call !== undefined) {
          const outgoing = effects.sends.map(({ to, message, waits }) => ({ to, message, isHeld: waits && upTo !== null }))
          this.#outgoing.get(id)?.push(...outgoing)
          call.sends = outgoing
        }
        if (note !== undefined) for (const line of formatOutput({ ...effects, sends: [] }, this.words)) note(line)
        this.#show({ id, up: true, disk: state.durable.disk, memory: state.memory })
        if (effects.ended !== null) this.operations.push(effects.ended)
        if (effects.ended !== null) this.#onEnded(id, effects.ended.result)
        const hasWritten = this.#noteEvents(id, effects, upTo, output.store.at(-1)?.bytes)
        this.#checkRules()
        if (this.#countStep(handler) && !isClientId(id) && handler !== 'start') reached(MOMENTS.rare)
        if (hasWritten && !isClientId(id)) reached(MOMENTS.unsynced)
      },
    }
    return machine
  }

  /** Applies a scenario's message filters, and tells the machine of a change in its lie before it runs another handler. */
  #interceptInputs(id: Id, machine: Machine): void {
    const step = machine.step.bind(machine)
    let told: string | undefined
    machine.step = (given) => {
      let inputs = this.filters.apply(id, given.inputs, this.#run?.addRow ?? null)
      if (inputs !== given.inputs)
        this.#run?.onFiltered?.(
          id,
          inputs.filter((input) => input.kind === 'message'),
        )
      const value = this.#lies.get(id)
      if (value !== undefined && value !== told)
        inputs = [...inputs, { kind: 'control', control: { type: 'set', name: lieSetting(id), value } }]
      told = value
      if (this.#run?.onHandler !== undefined) this.#outgoing.set(id, [])
      return step(inputs === given.inputs ? given : { ...given, inputs })
    }
  }

  #onLie(id: Id, how: string | null): void {
    this.#lies.set(id, how ?? HONEST)
    const process = this.#processes.get(id)
    if (process !== undefined) this.#show(process)
  }

  #addToTrace(id: Id, emitted: EmittedEvent | null): void {
    const place = { incarnation: this.#incarnations.get(id) ?? 1, atMs: (this.#run?.now() ?? 0) / 1000 }
    this.#trace.push({ emitted, traced: frozenCopy({ ...(emitted ?? { type: 'crashed', from: id }), ...place }) })
  }

  /** Records a step's events, and remembers the step while a crash can still undo it. Returns whether it wrote to the log. */
  #noteEvents(id: Id, { events, sends }: Effects, upTo: number | null, record: Uint8Array | undefined): boolean {
    for (const event of events) {
      this.#addToTrace(id, event)
      this.#events.add(event)
    }
    if (upTo === null) {
      this.#unsynced.delete(id)
      return false
    }
    const steps = this.#unsynced.getOrInsert(id, [])
    const hasWritten = steps.at(-1)?.position !== upTo
    steps.push({ position: upTo, record: hasWritten ? record : undefined, events, escaped: sends.some(({ waits }) => !waits) })
    return hasWritten
  }

  /** Counts a handler call, and returns whether that handler has run only rarely. */
  #countStep(handler: string): boolean {
    const count = (this.#handlerCounts.get(handler) ?? 0) + 1
    this.#handlerCounts.set(handler, count)
    return count <= Math.max(RARE_COUNT, ++this.#counters.steps * RARE_SHARE)
  }

  /** Ends a run beyond MAX_STEPS. That is a violation only if its messages repeat without any change of state. */
  #limitSteps(id: Id, event: ProcessEvent, state: ProcessState): void {
    const maxSteps = MAX_STEPS * minutesBegun(this.#run?.now() ?? 0)
    if (this.#flood === null && this.#counters.steps < maxSteps) return
    this.#flood ??= { watch: new CycleWatch(), otherSteps: 0 }
    const { watch } = this.#flood
    if (event.kind === 'message' && !isClientId(id) && !isClientId(event.from))
      watch.note(id, event, hasObjectRole(this.#program.definition) ? null : state)
    // Frequent timers and requests make many steps too, but are no loop.
    else if (++this.#flood.otherSteps > MAX_OTHER_STEPS) watch.note(id, event, null)
    if (watch.result === 'watching') return
    const [busiest] = [...this.#handlerCounts].reduce((most, entry) => (entry[1] > most[1] ? entry : most))
    const why = `handlers ran ${maxSteps} times, most often ${busiest}. Look for messages that trigger each other in an endless loop`
    throw watch.result === 'endless' ? new Violation('too many steps', why) : new LimitReached(why)
  }

  #checkRules(): void {
    const { always, sometimes } = this.#program.definition
    const broken = firstBrokenRule(always, this.world)
    if (broken !== null) throw new Violation(broken.name, broken.why)
    for (const situation of this.#unseen) {
      const rule = sometimes?.[situation.name]
      if (rule === undefined || !callExplained(`in the rule "${situation.name}"`, rule, this.world)) continue
      this.#unseen.delete(situation)
      this.#seen.add(situation.name)
      reached(situation)
    }
  }

  #onCrash(id: Id): void {
    const log = this.#run?.readLog(id) ?? []
    this.#showCrashed(id, log)
    this.#forgetUndoneEvents(id, log.at(-1))
    this.#addToTrace(id, null)
    this.#checkRules()
  }

  /**
   * Forgets the events emitted by steps that a crash undid before any message revealed them. Such events could make a correct protocol fail
   * its rules.
   */
  #forgetUndoneEvents(id: Id, lastRecord: Uint8Array | undefined): void {
    const steps = this.#unsynced.get(id) ?? []
    this.#unsynced.delete(id)
    const isLast = ({ record }: UnsyncedStep): boolean =>
      record !== undefined && record.length === lastRecord?.length && record.every((byte, at) => byte === lastRecord[at])
    const survived = steps.findLast(isLast)?.position ?? 0
    const kept = steps.findLastIndex(({ position, escaped }) => position <= survived || escaped)
    const undone = new Set(steps.slice(kept + 1).flatMap(({ events }) => events))
    if (undone.size === 0) return
    this.#trace = this.#trace.filter(({ emitted }) => emitted === null || !undone.has(emitted))
    this.#events = new EmittedEvents()
    for (const { emitted } of this.#trace) if (emitted !== null) this.#events.add(emitted)
  }

  #showCrashed(id: Id, log: readonly Uint8Array[]): void {
    const role = roleOf(this.#program, id)
    if (role === undefined) return
    const { durable, memory } = initialState(role)
    new DurableState(durable).recover(log)
    this.#show({ id, up: false, disk: durable.disk, memory })
  }

  #show({ id, up, disk, memory }: ObservedProcess): void {
    const frozen = this.#frozen.getOrInsertComputed(id, () => ({ disk: new FrozenView(), memory: new FrozenView() }))
    frozen.disk.show(disk)
    frozen.memory.show(memory)
    const hasLied = this.#lies.has(id)
    const shown = this.#processes.get(id)
    if (shown?.up === up && shown.hasLied === hasLied) return
    const view = {
      id,
      up,
      hasLied,
      get disk(): object {
        return frozen.disk.value
      },
      get memory(): object {
        return frozen.memory.value
      },
    }
    this.#processes.set(id, this.#addClocks(view))
  }
}

function handlerName(event: ProcessEvent): string {
  return event.kind === 'message' ? event.message.type : event.kind === 'timer' ? `the timer ${event.name}` : event.kind
}
