/**
 * Memoises the calls of handlers. A handler is deterministic, so what it has read so far decides what it reads next. The calls with one
 * input therefore form a decision tree, and a call is reused in every state that has the values which it read.
 */
import { AssertionFailed } from '../../protocol/assert.ts'
import type { Arguments, Id, Message, Op, Random, Settings } from '../../protocol/public/types.ts'
import { incarnationSeed, randomFrom, seededRandom } from '../../protocol/random.ts'
import { MS } from '../../protocol/time.ts'
import { callHandler, type HandlerResult, KEYS, type ReadObserver } from '../../user-protocol/interned/call-handler.ts'
import { DISK, MEMORY, type Part } from '../../user-protocol/interned/state.ts'
import { ValueTable } from '../../user-protocol/interned/value-table.ts'
import { type Composite, copyOf } from '../../user-protocol/interned/values.ts'
import { type Lie, parseLie } from '../../user-protocol/lies.ts'
import type { Environment, ProcessEvent, Timer } from '../../user-protocol/process-state.ts'
import { ownInstance, type Program } from '../../user-protocol/resolved-definition.ts'
import { mixHash } from '../../util/mix-hash.ts'
import { InputTable } from './input-table.ts'
import { type Call, type Input, NONE, type Process } from './types.ts'

export interface ClusterSetup {
  readonly program: Program
  readonly bug: string
  readonly seed: number
  /** The nodes, then the helpers, then the clients. */
  readonly ids: readonly Id[]
  readonly nodes: readonly Id[]
  readonly settings: Settings
}

/** The sources outside the state. The second draw is `FIRST_DRAW - 1`, and so on. A field of the state has a number from 0. */
const CLOCK = -1
const WALL_CLOCK = -2
const INCARNATION = -3
const LOST_DISK = -4
const LIE = -5
const FIRST_DRAW = -6
const PART_BITS = 2
const PART_MASK = (1 << PART_BITS) - 1

/** Estimates of the heap size of an entry. */
const BYTES = { input: 160, call: 700, slot: 16 }
const NO_RESULT: HandlerResult = { effects: { sends: [], events: [], ended: null }, patches: NONE, timerEdits: NONE }

export class CallCache {
  readonly table = new ValueTable()
  readonly setup: ClusterSetup
  /** The number of calls that ran a handler. */
  misses = 0
  /** Whether any handler has read the time. */
  hasReadClock = false
  #bytes = 0
  /** Each process's own instance of the protocol. */
  readonly #instances: readonly Program[]
  readonly #inputs = new InputTable(this.table)
  /** The simulator's random numbers for each incarnation of each process. No run repeats a draw, and a schedule need not list them. */
  readonly #draws: { readonly random: Random; readonly drawn: number[] }[] = []

  constructor(setup: ClusterSetup) {
    this.setup = setup
    this.#instances = setup.ids.map((id) => ownInstance(setup.program, id))
  }

  /** An estimate of the memory that the cache and its table hold. */
  get bytes(): number {
    return this.#bytes + BYTES.input * this.#inputs.size + this.table.bytes
  }

  /** Returns an input other than a message. */
  inputFor(process: number, kind: Input['kind'], name: string, data: object | null): Input {
    return this.#inputs.intern(kind, name, this.#inputs.internContent(name, [kind, name, data]), process, process)
  }

  messageFor(from: number, to: number, message: Message): Input {
    return this.#inputs.intern('message', message.type, this.#inputs.internContent(message.type, message), from, to)
  }

  /** Returns what the process does with the input at this time of the simulator. */
  call(process: Process, input: Input, nowUs: number): Call {
    input.firstCall ??= this.#run(process, input, nowUs, 0)
    let call = input.firstCall
    let shared = 0
    for (let at = 0; at < call.reads.length; at += 2) {
      const value = this.read(process, call.reads[at] as number, nowUs)
      if (value === call.reads[at + 1]) continue
      shared += at
      const known = findFork(call, at >> 1, value)
      if (known === undefined) return addFork(call, at >> 1, this.#run(process, input, nowUs, shared))
      // The first read of a fork is the one that was just made.
      call = known
      at = 0
    }
    return call
  }

  read(process: Process, source: number, nowUs: number): unknown {
    if (source >= 0) {
      const part = process.state.items[(source & PART_MASK) as Part]
      const index = (source >> PART_BITS) + KEYS
      return index === KEYS ? part.shape : part.items[index]
    }
    if (source === CLOCK) return process.clock.localUs(nowUs)
    if (source === WALL_CLOCK) return process.clock.wallMs(nowUs)
    if (source === INCARNATION) return process.incarnation
    if (source === LOST_DISK) return process.wipedIncarnation > 0
    return source === LIE ? process.lie : this.#draw(process, process.drawn + FIRST_DRAW - source)
  }

  #draw({ index, incarnation }: Process, position: number): number {
    const { ids, seed } = this.setup
    const key = incarnation * ids.length + index
    this.#draws[key] ??= { random: seededRandom(incarnationSeed(seed, ids[index] as Id, incarnation)), drawn: [] }
    const { random, drawn } = this.#draws[key]
    while (drawn.length <= position) drawn.push(random.next())
    return drawn[position] as number
  }

  /** `shared` is the number of leading items of `reads` that the call's ancestors in the tree hold. */
  #run(process: Process, input: Input, nowUs: number, shared: number): Call {
    this.misses++
    const environment = new RecordingEnvironment(this, process, nowUs)
    const program = this.#instances[process.index] as Program
    const timer = input.kind === 'timer' ? (dataOf(input) as Timer) : undefined
    const event = this.#eventOf(input)
    const request = { program, state: process.state, event, timer, environment, observer: environment, isTracked: false }
    try {
      return this.#toCall(input, environment, shared, callHandler(this.table, request), null)
    } catch (error) {
      return this.#toCall(input, environment, shared, NO_RESULT, error instanceof AssertionFailed ? 'assertion' : 'mistake')
    }
  }

  #eventOf(input: Input): ProcessEvent {
    const { kind, name, from, content } = input
    if (kind === 'message') return { kind, from: this.setup.ids[from] as Id, message: this.table.draft(content) as Message }
    if (kind === 'invoke') return { kind, op: dataOf(input) as Op }
    return kind === 'action' ? { kind, name, args: dataOf(input) as Arguments } : kind === 'timer' ? { kind, name } : { kind }
  }

  #toCall(input: Input, environment: RecordingEnvironment, shared: number, result: HandlerResult, failure: string | null): Call {
    const { effects, patches } = result
    const { reads, draws } = environment
    const { table } = this
    const addressed = effects.sends.filter(({ to }) => this.setup.ids.includes(to))
    const sends = this.#toInputs(input.to, addressed)
    const timerEdits = result.timerEdits.map(({ name, timer }) => {
      const data = timer && { atMs: 0, ms: timer.repeats ? timer.ms : 0, repeats: timer.repeats, data: timer.data }
      return { name, input: data && this.inputFor(input.to, 'timer', name, data), ms: timer?.ms ?? 0 }
    })
    let names = 0
    for (const { nameHash } of sends) names |= 1 << nameHash
    for (const edit of timerEdits) names |= 1 << (edit.input?.nameHash ?? 0)
    this.#bytes += BYTES.call + BYTES.slot * (reads.length + sends.length)
    for (const { fields } of patches) this.#bytes += BYTES.slot * fields.length
    return {
      reads: reads.slice(shared),
      forks: null,
      pathHash: mixHash(mixHash(input.nameHash, environment.fieldsHash), names),
      patches: orNone(patches),
      timerEdits: orNone(timerEdits),
      sends: orNone(sends),
      waits: addressed.every(({ waits }) => waits) ? null : addressed.map(({ waits }) => waits),
      events: orNone(effects.events.map((event) => table.intern(event))),
      result: effects.ended && table.intern(effects.ended.result),
      draws,
      failure,
    }
  }

  #toInputs(from: number, sends: HandlerResult['effects']['sends']): Input[] {
    let content: Composite | undefined
    return sends.map(({ to, message }, at) => {
      if (content === undefined || message !== sends[at - 1]?.message) content = this.#inputs.internContent(message.type, message)
      return this.#inputs.intern('message', message.type, content, from, this.setup.ids.indexOf(to))
    })
  }
}

/** Returns a copy of the data that `inputFor` was given. */
export function dataOf({ content }: Input): unknown {
  return copyOf(content.items[2] ?? null)
}

function findFork(call: Call, read: number, value: unknown): Call | undefined {
  const forks = call.forks?.[read]
  if (forks instanceof Map) return forks.get(value)
  return forks?.reads[1] === value ? forks : undefined
}

function addFork(call: Call, read: number, fork: Call): Call {
  call.forks ??= new Array(call.reads.length >> 1)
  const others = call.forks[read]
  if (others === undefined) call.forks[read] = fork
  else if (others instanceof Map) others.set(fork.reads[1], fork)
  else call.forks[read] = new Map<unknown, Call>().set(others.reads[1], others).set(fork.reads[1], fork)
  return fork
}

/** Returns a list without spare capacity, since a cache holds many. */
function orNone<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? NONE : list.slice()
}

/** The environment of one call. It records what the handler reads, of itself and of the state. */
class RecordingEnvironment implements Environment, ReadObserver {
  readonly reads: unknown[] = []
  /** A hash of the fields of `disk` and `memory` that were read. */
  fieldsHash = 0
  draws = 0
  readonly id: Id
  readonly nodes: readonly Id[]
  readonly settings: Settings
  readonly bug: string
  readonly #cache: CallCache
  readonly #process: Process
  readonly #nowUs: number
  /** A bit for each source outside the state that is in `reads`, except the draws. */
  #recorded = 0

  constructor(cache: CallCache, process: Process, nowUs: number) {
    const { ids, nodes, settings, bug } = cache.setup
    this.id = ids[process.index] as Id
    this.nodes = nodes
    this.settings = settings
    this.bug = bug
    this.#cache = cache
    this.#process = process
    this.#nowUs = nowUs
  }

  get nowMs(): number {
    return this.#process.clock.localUs(this.#nowUs) / MS
  }
  get wallMs(): number {
    return this.#read(WALL_CLOCK) as number
  }
  get incarnation(): number {
    return this.#read(INCARNATION) as number
  }
  get lostDisk(): boolean {
    return this.#read(LOST_DISK) as boolean
  }
  get lie(): Lie | null {
    return parseLie((this.#read(LIE) as string | null) ?? undefined)
  }
  get random(): Random {
    return randomFrom(() => this.#read(FIRST_DRAW - this.draws++) as number)
  }

  /** The runtime reads `nowMs` to set a timer, which does not make a call depend on the time. */
  onClockRead(): void {
    this.#cache.hasReadClock = true
    this.#read(CLOCK)
  }

  onRead(part: Part, index: number, value: unknown): void {
    const source = ((index - KEYS) << PART_BITS) | part
    this.reads.push(source, value)
    if (part === DISK || part === MEMORY) this.fieldsHash = mixHash(this.fieldsHash, source)
  }

  #read(source: number): unknown {
    const value = this.#cache.read(this.#process, source, this.#nowUs)
    const bit = source > FIRST_DRAW ? 1 << -source : 0
    if ((this.#recorded & bit) === 0) this.reads.push(source, value)
    this.#recorded |= bit
    return value
  }
}
