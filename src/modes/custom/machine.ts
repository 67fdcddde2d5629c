/** Runs a role of a user's protocol as a `Machine`: timers become the deadline, and changes of `disk` records of the write-ahead log. */
import {
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type Operation,
  type Output,
  type StepInput,
} from '../../protocol/machine.ts'
import type { Id, Message, Random, Role, Settings } from '../../protocol/public/types.ts'
import { DurableState } from './durable-state.ts'
import { abandonOperation, type Effects, handle, initialState, type ProcessEvent, type ProcessState } from './interpreter.ts'
import { toOp, toOperationResult } from './operations.ts'
import type { Program } from './program.ts'

export interface RoleMachineOptions {
  readonly program: Program
  readonly role: Role
  readonly id: Id
  readonly nodes: readonly Id[]
  readonly settings: Settings
  readonly bug: string
  readonly random: Random
}

/** Lets the simulator see each call of a handler. */
export interface HandlerObserver {
  before(event: ProcessEvent): void
  /** `upTo` is the position in the log that makes this step durable, or null if it is durable already. */
  after(effects: Effects, upTo: number | null, output: Output): void
}

export class RoleMachine implements Machine {
  observer: HandlerObserver | null = null
  readonly #options: RoleMachineOptions
  readonly #state: ProcessState
  readonly #durable: DurableState
  /** A client's operations; the first is in flight. */
  readonly #queue: { readonly operation: Operation; readonly deadlineUs: number }[] = []
  #start = { incarnation: 1, lostDisk: false }
  #seq = 0

  constructor(options: RoleMachineOptions) {
    this.#options = options
    this.#state = initialState(options.role)
    this.#durable = new DurableState(this.#state.durable)
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    const output = emptyOutput()
    const { program, id, nodes, settings, bug, random } = this.#options
    const state = this.#state
    const run = (event: ProcessEvent): void => {
      this.observer?.before(event)
      const effects = handle(program, state, event, { id, nodes, settings, bug, random, ...this.#start, nowMs: nowUs / 1000, wallMs })
      const upTo = this.#durable.flush(output)
      this.observer?.after(effects, upTo, output)
      for (const { to, message, waits } of effects.sends) {
        if (waits && upTo !== null) output.sendAfter.push({ to, message, stream: 'log', upTo })
        else output.send.push({ to, message })
      }
      output.events.push(...effects.events)
      const ended = effects.ended === null ? undefined : this.#queue.shift()
      if (effects.ended !== null && ended !== undefined) output.results.push(toOperationResult(ended.operation, effects.ended.result))
    }
    for (const input of inputs) this.#receive(input, nowUs, run)
    for (const [name, timer] of Object.entries(state.timers))
      if (toUs(timer.atMs) <= nowUs && state.timers[name] === timer) run({ kind: 'timer', name })
    for (let head = this.#queue[0]; head !== undefined; head = this.#queue[0]) {
      if (head.deadlineUs <= nowUs) {
        this.#queue.shift()
        abandonOperation(state)
        output.results.push({ id: head.operation.id, outcome: 'info', code: 'timeout', attempts: 1 })
      } else if (state.op === null) run({ kind: 'invoke', op: toOp(head.operation, id, ++this.#seq) })
      else break
    }
    output.deadlineUs = Math.min(
      this.#queue[0]?.deadlineUs ?? Number.POSITIVE_INFINITY,
      ...Object.values(state.timers).map(({ atMs }) => toUs(atMs)),
    )
    return output
  }

  /** The live state, for invariants in the same process. */
  get state(): ProcessState {
    return this.#state
  }

  inspect(query: InspectQuery): unknown {
    return query.what === 'status' ? {} : null
  }

  #receive(input: Input, nowUs: number, run: (event: ProcessEvent) => void): void {
    if (input.kind === 'start') {
      this.#start = { incarnation: input.incarnation, lostDisk: input.lostDisk }
      this.#durable.recover(input.log)
      run({ kind: 'start' })
    }
    if (input.kind === 'message') run({ kind: 'message', from: input.from, message: input.message as Message })
    if (input.kind === 'stored') this.#durable.synced(input.upTo)
    if (input.kind === 'control' && input.control.type === 'invoke')
      this.#queue.push({ operation: input.control.operation, deadlineUs: nowUs + input.control.operation.timeoutUs })
  }
}

function toUs(ms: number): number {
  return Math.ceil(ms * 1000)
}
