/** The client of sharded mode. It runs the operations of transactions itself, and passes all others to the client of keys and tables. */
import type { Control, Input, InspectQuery, Machine, Operation, OperationResult, Output, StepInput } from '../../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../../protocol/mode.ts'
import { MAX_QUEUED } from '../../../shared/client/mode-parameters.ts'
import { parseControllerReply } from '../../messages.ts'
import { TableClient } from '../../tables/table-client.ts'
import { isTimestamp, parseTransactionReply } from '../messages.ts'
import { ClientContext } from './client-context.ts'
import { Session } from './session.ts'
import { failure, type Result, type Steps } from './steps.ts'

export class TransactionClient implements Machine {
  readonly #plainClient: TableClient
  readonly #context: ClientContext
  readonly #session: Session
  /** The operations that wait for the running one. Plain ones wait here too, since they may turn out to be inside a transaction. */
  readonly #queue: Operation[] = []
  #running: { readonly id: number; readonly steps: Steps<Result> } | null = null
  readonly #results: OperationResult[] = []

  constructor(options: ClientMachineOptions) {
    this.#plainClient = new TableClient(options)
    this.#context = new ClientContext(options)
    this.#session = new Session(this.#context)
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    const context = this.#context
    context.nowUs = nowUs
    context.wallMs = wallMs
    const plainInputs = inputs.filter((input) => !this.#consume(input))
    const wakeUs = this.#work(plainInputs)
    const output = this.#plainClient.step({ nowUs, wallMs, inputs: plainInputs })
    output.deadlineUs = Math.min(output.deadlineUs, wakeUs, this.#session.sendHeartbeats(), context.requests.flush(nowUs, output.send))
    if (context.sends.length > 0) output.send.push(...context.sends.splice(0))
    if (context.events.length > 0) output.events.push(...context.events.splice(0))
    if (this.#results.length > 0) output.results.push(...this.#results.splice(0))
    return output
  }

  inspect(query: InspectQuery): unknown {
    const status = this.#plainClient.inspect(query)
    return status === null || this.#running === null ? status : { ...status, queued: this.#queue.length, busy: true }
  }

  /** Handles an input. Returns true if the client of keys and tables must not see it. */
  #consume(input: Input): boolean {
    if (input.kind === 'start') this.#context.incarnation = input.incarnation
    if (input.kind === 'control') return this.#control(input.control)
    if (input.kind !== 'message') return false
    // The answer to a plain operation is the most frequent message, so only its floor is parsed here.
    const message = input.message as { readonly type?: unknown; readonly floor?: unknown } | null
    if (message?.type === 'reply') {
      if (isTimestamp(message.floor)) this.#context.noteOwnOperation(message.floor)
      return false
    }
    const reply = parseTransactionReply(input.message)
    if (reply?.type === 'txn-floor') this.#context.raiseSnapshots(reply.floor)
    else if (reply !== null) this.#context.requests.receive(input.from, reply)
    const controllerReply = parseControllerReply(input.message)
    if (controllerReply !== null) this.#context.locator.receive(controllerReply)
    return reply !== null
  }

  #control(control: Control): boolean {
    if (control.type === 'reach') this.#context.requests.reachable = control.nodes
    if (control.type === 'set') this.#context.settings.set(control.name, control.value)
    if (control.type === 'give-up') {
      this.#context.deadlineUs = this.#context.nowUs
      this.#context.timeoutUs = null
    }
    if (control.type !== 'invoke') return false
    const { operation } = control
    if (this.#running === null && this.#queue.length === 0 && !this.#session.handles(operation)) return false
    if (this.#queue.length < MAX_QUEUED) this.#queue.push(operation)
    else
      this.#results.push({
        id: operation.id,
        attempts: 0,
        ...failure('overloaded', 'this client has too many pending operations; try again later'),
      })
    return true
  }

  /** Runs operations until one has to wait, and returns when it wants to be resumed. Plain operations are added to `plainInputs`. */
  #work(plainInputs: Input[]): number {
    const context = this.#context
    for (;;) {
      if (this.#running !== null) {
        const { done, value } = this.#running.steps.next()
        if (done !== true) return value
        this.#results.push({ id: this.#running.id, attempts: context.attempts, ...value })
        this.#running = null
      }
      const operation = this.#queue.shift()
      if (operation === undefined) return Number.POSITIVE_INFINITY
      if (this.#session.handles(operation)) {
        context.startUs = context.nowUs
        context.timeoutUs = operation.timeoutUs
        context.deadlineUs = context.nowUs + operation.timeoutUs
        context.via = operation.via
        context.key = operation.key
        context.attempts = 1
        context.requests.waitsFor = ''
        this.#running = { id: operation.id, steps: this.#session.run(operation) }
      } else plainInputs.push({ kind: 'control', control: { type: 'invoke', operation } })
    }
  }
}
