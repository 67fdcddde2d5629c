/** One turn of a process in the fast engine. It keeps the order of `RoleMachine.step`, and holds messages as the write-ahead log does. */
import { assert } from '../../protocol/assert.ts'
import type { Result } from '../../protocol/public/types.ts'
import { MS } from '../../protocol/time.ts'
import { hasSameDurableState, patched, withoutOperation } from '../../user-protocol/interned/state.ts'
import type { Composite } from '../../user-protocol/interned/values.ts'
import { MAX_IMMEDIATE_HANDLERS } from '../../user-protocol/machine.ts'
import { RESEND_TIMER } from '../../user-protocol/resend-timer.ts'
import type { CallCache } from './call-cache.ts'
import { addEvent, addMark } from './records.ts'
import {
  type Call,
  type ClusterState,
  type Input,
  NEVER,
  NONE,
  type Packet,
  type Process,
  type Release,
  WAKE,
  type Write,
} from './types.ts'

export interface TurnHost {
  readonly cluster: ClusterState
  readonly cache: CallCache
  readonly rules: { readonly dependsOnTime: boolean }
  /** Called after each handler that changed the state, emitted a new event or followed a wipe; after all if a rule depends on the time. */
  checkInvariants(): void
}

export class Turns {
  /** The messages that the current step has sent. */
  sent: Packet[] = []
  /** The path that the first handler of the current step took; 0 if none ran. */
  pathHash = 0
  /** The number of calls so far, memoised or not. */
  calls = 0
  /** The turns of nodes so far, which is what the simulator counts as steps. */
  ofNodes = 0
  readonly #host: TurnHost
  /** The messages from the process to itself that wait for no write. It is empty between turns, so no snapshot needs it. */
  readonly #loopback: Input[] = []

  constructor(host: TurnHost) {
    this.#host = host
  }

  beginStep(): void {
    this.pathHash = 0
    if (this.sent.length > 0) this.sent = []
  }

  /** Lets the process handle its batch, the input and its due timers. With `syncs`, it takes further turns until all its writes are synced. */
  take(process: Process, input: Input | null, syncs: boolean): void {
    assert(this.#loopback.length === 0, 'a turn inherits no message of another turn')
    const lastCall = this.calls + MAX_IMMEDIATE_HANDLERS
    this.#takeOne(process, input, lastCall)
    while (syncs && process.writes.length > 0 && this.#host.cluster.violated === null) {
      completeWrite(process)
      this.#takeOne(process, null, lastCall)
    }
    updateDeadline(process)
  }

  /** Ends a client's operation. A null result is an unknown outcome. */
  endOperation(process: Process, result: Composite | null): void {
    if (process.invocation === null) return
    addMark(this.#host.cluster, process.invocation, (result?.plain ?? null) as Result | null, result?.id ?? -1)
    process.invocation = null
    process.giveUpUs = NEVER
  }

  #takeOne(process: Process, input: Input | null, lastCall: number): void {
    const { cluster } = this.#host
    const { batch } = process
    const localUs = process.clock.localUs(cluster.nowUs)
    // After a sync, the write that waited has not begun, and so takes the records of this turn too.
    const openWrite = process.writes.length === 0 || batch.some(isCompletedWrite) ? 0 : 1
    assert(process.writes.length <= openWrite + 1, 'no write follows the one that takes new records')
    let invoke = input?.kind === 'invoke' ? input : undefined
    process.batch = NONE
    if (process.index < this.#host.cache.setup.nodes.length) this.ofNodes++
    for (const entry of batch) {
      if (isRelease(entry)) {
        for (const held of entry.held) if (held.to === process.index) this.#loopback.push(held)
      } else if (entry.kind === 'invoke') invoke = entry
      else this.#call(process, entry, openWrite)
    }
    if (input !== null && input !== invoke) this.#call(process, input, openWrite)
    if (process.giveUpUs <= localUs) this.#giveUp(process)
    for (;;) {
      const next = this.#loopback.shift() ?? dueTimer(process, localUs) ?? invoke
      if (this.calls > lastCall) cluster.violated ??= 'mistake'
      if (next === undefined || cluster.violated !== null) break
      if (next === invoke) {
        process.giveUpUs = localUs + (process.invocation?.timeoutUs ?? 0)
        invoke = undefined
      }
      this.#call(process, next, openWrite)
    }
    // The runtime releases the messages of a synced write after those that the turn sends at once.
    for (const entry of batch) if (isRelease(entry)) for (const held of entry.held) if (held.to !== process.index) this.#send(process, held)
    if (cluster.violated !== null) this.#loopback.length = 0
  }

  #giveUp(process: Process): void {
    process.state = withoutOperation(this.#host.cache.table, process.state)
    process.timers = process.timers.filter(({ input }) => input.name !== RESEND_TIMER)
    this.endOperation(process, null)
  }

  /** `openWrite` is the position in `process.writes` of the write that takes new records: the newest one, or the next. */
  #call(process: Process, input: Input, openWrite: number): void {
    const { cluster, cache } = this.#host
    const call = cache.call(process, input, cluster.nowUs)
    const before = process.state
    const eventsBefore = cluster.lastEvent?.hash
    const state = patched(cache.table, before, call.patches)
    this.calls++
    this.pathHash ||= call.pathHash
    cluster.violated ??= call.failure
    process.state = state
    process.drawn += call.draws
    if (call.timerEdits.length > 0) editTimers(process, call, process.clock.localUs(cluster.nowUs))
    if (state !== before && !hasSameDurableState(state, before)) {
      const { held = NONE, events = NONE } = process.writes[openWrite] ?? {}
      process.writes = process.writes.toSpliced(openWrite, 1, { state, held, events })
    }
    if (process.writes.length > 0) this.#holdEffects(process, call)
    else {
      for (const event of call.events) addEvent(cluster, event, process.incarnation, true)
      for (const message of call.sends) this.#send(process, message)
    }
    if (call.result !== null) this.endOperation(process, call.result)
    const hasChanged = state !== before || cluster.lastEvent?.hash !== eventsBefore || cluster.hasUncheckedWipe
    if (hasChanged || input.kind === 'start' || this.#host.rules.dependsOnTime) this.#host.checkInvariants()
  }

  /** Attaches the effects of a call to the newest write. A message that does not wait reveals the events, so no crash undoes them. */
  #holdEffects(process: Process, { sends, waits, events }: Call): void {
    if (sends.length === 0 && events.length === 0) return
    const write = process.writes.at(-1) as Write
    const traced = events.map((event) => addEvent(this.#host.cluster, event, process.incarnation, true))
    const held = joined(write.held, waits === null ? sends : sends.filter((_, at) => waits[at]))
    process.writes = process.writes.with(-1, { state: write.state, held, events: joined(write.events, traced) })
    if (waits === null) return
    process.writes = process.writes.map((each) => ({ ...each, events: NONE }))
    for (const [at, message] of sends.entries()) if (!waits[at]) this.#send(process, message)
  }

  #send({ index, incarnation }: Process, input: Input): void {
    const { cluster } = this.#host
    if (input.to === index) this.#loopback.push(input)
    else {
      cluster.lastPacket = { input, sentIn: cluster.stepCount, sentUs: cluster.nowUs, incarnation, previous: cluster.lastPacket }
      this.sent.push(cluster.lastPacket)
    }
  }
}

/** Makes the write in flight durable. The process learns of it in its next turn. */
export function completeWrite(process: Process): void {
  const write = process.writes[0]
  if (write === undefined) return
  process.synced = write.state
  process.writes = process.writes.length === 1 ? NONE : process.writes.slice(1)
  process.batch = [write, ...process.batch]
}

export function updateDeadline(process: Process): void {
  let localUs = process.giveUpUs
  for (const { atUs } of process.timers) localUs = Math.min(localUs, atUs)
  process.deadlineUs = localUs === NEVER ? NEVER : process.clock.trueUs(localUs)
}

function joined<T>(first: readonly T[], second: readonly T[]): readonly T[] {
  return first.length === 0 ? second : first.concat(second)
}

function isRelease(entry: Input | Release): entry is Release {
  return 'held' in entry
}

function isCompletedWrite(entry: Input | Release): boolean {
  return entry !== WAKE && isRelease(entry)
}

function dueTimer({ timers }: Process, localUs: number): Input | undefined {
  let first: Process['timers'][number] | undefined
  for (const timer of timers) if (timer.atUs <= localUs && timer.atUs < (first?.atUs ?? NEVER)) first = timer
  return first?.input
}

function editTimers(process: Process, { timerEdits }: Call, localUs: number): void {
  const timers = process.timers.slice()
  for (const { name, input, ms } of timerEdits) {
    let at = 0
    while (at < timers.length && timers[at]?.input.name !== name) at++
    if (input === null) timers.splice(at, 1)
    else timers[at] = { input, atUs: Math.round((localUs / MS + ms) * MS) }
  }
  process.timers = timers
}
