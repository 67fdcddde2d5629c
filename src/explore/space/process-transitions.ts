/** Computes the steps that a single process can take. Results are cached per process state and event, to avoid rerunning handlers. */

import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { Id, Random, Role, Settings } from '../../protocol/public/types.ts'
import { callHandler } from '../../user-protocol/interned/call-handler.ts'
import {
  afterCrash,
  hasSameDurableState,
  type InternedState,
  internState,
  operationOf,
  patched,
  withoutOperation,
} from '../../user-protocol/interned/state.ts'
import { copyPlain } from '../../user-protocol/plain-data.ts'
import { initialState, type ProcessEvent } from '../../user-protocol/process-state.ts'
import { ProtocolMistake } from '../../user-protocol/protocol-errors.ts'
import { RESEND_TIMER } from '../../user-protocol/resend-timer.ts'
import { ownInstance, type Program, roleOf } from '../../user-protocol/resolved-definition.ts'
import type { Bounds, PlannedOperation } from '../bounds.ts'
import { type HandlerCall, hiddenStateMistake, summarize } from './hidden-state.ts'
import { LocalStates, roundToUs, withTimerEdits } from './local-states.ts'
import type { Envelope, Network } from './network.ts'
import type { Features } from './optional-state-parts.ts'
import { drawOperation } from './planned-operations.ts'
import { forEachChoice, type Generators, recordingDraws, sampledDraws } from './random-branching.ts'
import type { SavedProcess, StartState } from './start-state.ts'
import { timerSteps } from './timer-steps.ts'
import { type Action, type Local, type Snapshot, type Transition, violationOf } from './transition-types.ts'

export interface Setup {
  readonly program: Program
  readonly bug: string
  readonly bounds: Bounds
  readonly start?: StartState | undefined
  readonly features: Features
  readonly network: Network
  /** Whether every message arrives before any timer fires. */
  readonly isReliable: boolean
}

/** The wall clock at the start of a trace: 2026-01-01. */
const WALL_EPOCH_MS = 1_767_225_600_000
/**
 * How many handler calls at the start of a search are run twice and compared. That detects a handler with hidden state, whose results must
 * not be cached.
 */
const REPEATED_CALLS = 500
const NONE: readonly never[] = []

export class Processes {
  /** The ids of all processes: nodes first, then helper processes, then clients. */
  readonly ids: readonly Id[]
  readonly nodes: readonly Id[]
  readonly settings: Settings
  readonly firstClient: number
  /** Whether the search skipped some possible outcome of a random draw (`me.random`), and so is not exhaustive. */
  hasSampled = false
  /** Whether a package or `crypto` drew a number, of which only one outcome is tried. */
  hasUnbranchedDraws = false
  /** The handler that is running, for the report of an endless loop. */
  running: { readonly from: Local; readonly action: Action } | null = null
  /** The handler calls so far, if the protocol might keep state outside the node. */
  readonly calls: HandlerCall[] = []
  /** For each operation that a client began, whether it succeeded in some run. */
  readonly wasAcknowledged = new Map<string, boolean>()
  /** Whether a handler has called `me.assert`. */
  hasAsserted = false
  readonly #onAssertion = (): void => {
    this.hasAsserted = true
  }
  readonly #setup: Setup
  /** Each process's own instance of the protocol. */
  readonly #instances: Program[] = []
  readonly #locals: LocalStates
  readonly #initialStates: readonly InternedState[]
  readonly #advanced = new Map<string, Local>()
  #calls = 0

  constructor(setup: Setup) {
    const { program, bounds, start } = setup
    this.#setup = setup
    this.nodes = nodeIds(bounds.nodes)
    this.firstClient = this.nodes.length + program.helpers.length
    const clients = bounds.scripts.map((_, at) => `c${at + 1}`)
    this.ids = [...new Set([...this.nodes, ...program.helpers, ...clients, ...(start?.processes.keys() ?? [])])]
    this.settings = start?.settings ?? Object.fromEntries(Object.entries(program.settings).map(([name, spec]) => [name, spec.default]))
    this.#locals = new LocalStates(setup.features)
    this.#initialStates = this.ids.map((id) => internState(this.#locals.values, initialState(this.#role(id))))
  }

  /** Whether all processes share one clock: the protocol reads the time, and clock faults are turned off. */
  get sharesClock(): boolean {
    return this.#setup.features.has('clock') && this.#setup.program.definition.faults?.clock === false
  }

  local(id: number | undefined): Local {
    return this.#locals.get(id)
  }

  initial(process: number): Local {
    const saved = this.#saved(process)
    const state = this.#initialStates[process] as InternedState
    const fresh: Snapshot = { process, status: 'new', state, timers: {}, incarnation: 0, lostDisk: false, nowMs: 0, seq: 0, synced: null }
    return this.#locals.intern(
      fresh,
      saved && { ...saved, state: internState(this.#locals.values, saved.state), timers: saved.state.timers },
    )
  }

  /**
   * Returns the possible steps when a process receives a message. A delivery without effect is omitted, except on a reliable network, where
   * timers fire only after every message is delivered.
   */
  deliveries(from: Local, envelope: Envelope): readonly Transition[] {
    let known = from.deliveries.get(envelope.id)
    if (known === undefined) {
      known = this.#run(from, { kind: 'deliver', envelope })
      if (!this.#setup.isReliable && known.every((one) => one.to === from && one.isIdle && one.sends.length === 0)) known = NONE
      from.deliveries.set(envelope.id, known)
    }
    return known
  }

  /** Returns the steps that need no message or timer: a process's start or restart, or a client's next operation. */
  spontaneous(from: Local): readonly Transition[] {
    from.spontaneous ??=
      from.status === 'up' ? this.#invocations(from) : this.#run(from, { kind: from.status === 'new' ? 'start' : 'restart' })
    return from.spontaneous
  }

  timeouts(from: Local): readonly Transition[] {
    if (from.timeouts !== undefined) return from.timeouts
    const { features, isReliable } = this.#setup
    const model = { readsClock: features.has('clock'), sharesClock: this.sharesClock, isReliable }
    from.timeouts = [...timerSteps(from, model, (local, action) => this.#run(local, action)), ...this.#givingUp(from)]
    return from.timeouts
  }

  crashes(from: Local): readonly Transition[] {
    if (from.crashes !== undefined) return from.crashes
    const { state, synced } = from
    const { faults = {} } = this.#setup.program.definition
    const fresh = this.#initialStates[from.process] as InternedState
    const crash = (loses: 'memory' | 'unsynced' | 'disk', after: InternedState): Transition => {
      const lostDisk = from.lostDisk || loses === 'disk'
      return this.#silent(from, { kind: 'crash', loses }, { status: 'down', state: after, timers: {}, synced: null, lostDisk })
    }
    const keepsDisk = faults.crash !== false || faults.wipe !== true
    from.crashes = [
      ...(keepsDisk ? [crash('memory', afterCrash(this.#locals.values, state, fresh))] : []),
      ...(keepsDisk && synced !== null ? [crash('unsynced', synced)] : []),
      ...(faults.wipe === true ? [crash('disk', fresh)] : []),
    ]
    return from.crashes
  }

  /** Returns what the process's wall clock shows when its monotonic one shows `nowMs`. */
  wallMs(process: number, nowMs: number): number {
    return (this.#saved(process)?.wallOffsetMs ?? WALL_EPOCH_MS) + Math.floor(nowMs)
  }

  /** Returns the process's state with its clock advanced by `ms`. Used when all processes share a clock and another one's timer fires. */
  advance(from: Local, ms: number): Local {
    const key = `${from.id} ${ms}`
    let to = this.#advanced.get(key)
    if (to === undefined) {
      to = this.#locals.intern(from, { nowMs: roundToUs(from.nowMs + ms) })
      this.#advanced.set(key, to)
    }
    return to
  }

  #invocations(from: Local): readonly Transition[] {
    const planned = this.#nextPlanned(from)
    if (planned === undefined || operationOf(from.state) !== null) return NONE
    const caller = { client: this.ids[from.process] ?? '', seq: from.seq + 1, seen: from.seen ?? null, nodes: this.nodes }
    const drawn = this.#choose((random) => drawOperation(this.#setup.program, planned, caller, random))
    const distinct = new Map(drawn.map((op) => [JSON.stringify(op), op]))
    return [...distinct.values()].flatMap((op) => {
      if (!this.wasAcknowledged.has(op.f)) this.wasAcknowledged.set(op.f, false)
      return this.#run(from, { kind: 'invoke', op })
    })
  }

  #nextPlanned({ process, seq }: Local): PlannedOperation | undefined {
    return this.#setup.bounds.scripts[process - this.firstClient]?.[seq - (this.#saved(process)?.seq ?? 0)]
  }

  /**
   * Returns the step in which a client abandons its pending operation. A client's last operation needs no such step: if unanswered, its
   * outcome is unknown anyway.
   */
  #givingUp(from: Local): readonly Transition[] {
    const op = operationOf(from.state)
    if (op === null || this.#nextPlanned(from) === undefined) return NONE
    const timers = withTimerEdits(from.timers, [{ name: RESEND_TIMER, timer: null }])
    return [this.#silent(from, { kind: 'give-up', op }, { state: withoutOperation(this.#locals.values, from.state), timers })]
  }

  #silent(from: Local, action: Action, changes: Partial<Snapshot>): Transition {
    const to = this.#locals.intern(from, changes)
    return { action, from, to, sends: NONE, events: NONE, ended: null, elapsedMs: 0, isIdle: false, violation: null }
  }

  #choose<T>(run: (random: Random) => T): T[] {
    return forEachChoice(run, () => {
      this.hasSampled = true
    })
  }

  #run(from: Local, action: Action): Transition[] {
    const { program } = this.#setup
    const id = this.ids[from.process] ?? ''
    const run = (instance: Program): Transition[] =>
      this.#choose((random) => {
        const draws: number[] = []
        const sampleRandom = sampledDraws(draws, () => {
          this.hasUnbranchedDraws = true
          return `${id}/${from.id}/${action.kind === 'deliver' ? action.envelope.id : JSON.stringify(action)}`
        })
        const transition = this.#step(instance, from, action, { random: recordingDraws(random, draws), sampleRandom })
        return draws.length === 0 ? transition : { ...transition, draws }
      })
    this.running = { from, action }
    const instance = this.#instances[from.process] ?? ownInstance(program, id)
    this.#instances[from.process] = instance
    let transitions = run(instance)
    if (instance !== program) this.calls.push({ id, run, transitions })
    if (
      this.#calls++ < REPEATED_CALLS &&
      transitions.every((one) => one.violation === null) &&
      summarize(run(instance)) !== summarize(transitions)
    )
      transitions = [this.#failed(from, action, hiddenStateMistake(program, id))]
    this.running = null
    return transitions
  }

  #failed(from: Local, action: Action, error: unknown): Transition {
    return { ...this.#silent(from, action, {}), violation: violationOf(error) }
  }

  #step(program: Program, from: Local, action: Action, generators: Generators): Transition {
    const { bug, features, network, bounds } = this.#setup
    const id = this.ids[from.process] ?? ''
    const { values } = this.#locals
    const incarnation = from.status === 'up' ? from.incarnation : from.incarnation + 1
    const nowMs = action.kind === 'timer' ? roundToUs(from.nowMs + from.dueMs) : from.nowMs
    const wallMs = this.wallMs(from.process, nowMs)
    const onClockRead = (): void => features.use('clock')
    const { nodes, settings } = this
    const hooks = { onClockRead, onAssertion: this.#onAssertion }
    const environment = { id, nodes, settings, bug, incarnation, lostDisk: from.lostDisk, nowMs, wallMs, ...hooks, ...generators }
    try {
      const timer = action.kind === 'timer' ? copyPlain(from.timers[action.name], 'the timer') : undefined
      const result = callHandler(values, { program, state: from.state, event: eventOf(action), timer, environment, isTracked: true })
      const { sends, ended } = result.effects
      const events = result.effects.events.length === 0 ? NONE : result.effects.events
      const state = patched(values, from.state, result.patches)
      if (bounds.crashes > 0 && from.process < this.firstClient && sends.some(({ waits }) => !waits)) features.use('unsynced')
      if (ended?.result.ok) this.wasAcknowledged.set(ended.op.f, true)
      const to = this.#locals.intern(from, {
        status: 'up',
        state,
        timers: withTimerEdits(from.timers, result.timerEdits),
        incarnation,
        nowMs,
        seq: action.kind === 'invoke' ? action.op.seq : from.seq,
        synced: features.has('unsynced') && !sends.some(({ waits }) => waits) ? this.#lastSynced(from, state) : null,
        seen: ended?.result.ok && 'cas' in program.operations ? (ended.op.value ?? (ended.result.value as string | null)) : from.seen,
      })
      const envelopes = sends.flatMap(({ to, message }) => {
        const receiver = this.ids.indexOf(to)
        return receiver < 0 ? [] : [network.envelope(id, to, receiver, message)]
      })
      const isIdle = events.length === 0 && ended === null && state === from.state
      return { action, from, to, sends: envelopes, events, ended, elapsedMs: 0, isIdle, violation: null }
    } catch (error) {
      return this.#failed(from, action, error)
    }
  }

  /** Returns `Snapshot.synced` after a step to `state` that did not wait for the disk. */
  #lastSynced(from: Local, state: InternedState): InternedState | null {
    const synced = from.synced ?? afterCrash(this.#locals.values, from.state, this.#initialStates[from.process] as InternedState)
    return hasSameDurableState(synced, state) ? null : synced
  }

  #saved(process: number): SavedProcess | undefined {
    return this.#setup.start?.processes.get(this.ids[process] ?? '')
  }

  #role(id: Id): Role {
    const role = roleOf(this.#setup.program, id)
    if (role === undefined) throw new ProtocolMistake(`${id} has no role. Add it to "roles", or use the key "n" to give every node a role`)
    return role
  }
}

/** Returns the event for a step's handler, with data that the handler may change. */
function eventOf(action: Action): ProcessEvent {
  if (action.kind === 'deliver')
    return { kind: 'message', from: action.envelope.from, message: copyPlain(action.envelope.message, 'the message') }
  if (action.kind === 'invoke') return { kind: 'invoke', op: copyPlain(action.op, 'the operation') }
  return action.kind === 'timer' ? action : { kind: 'start' }
}
