/** Describes the steps of a built-in mode's machines: which handlers ran, what they reported, and the state that they left. */

import { crc32 } from 'node:zlib'
import { wordAnswer, wordRequest } from '../../checkers/explain/operation-words.ts'
import type { HandlerCall, ObservedCall } from '../../events/step-types.ts'
import type { EndpointId, Input, Machine, MachineTimer, Message, Operation, OperationResult, Output } from '../../protocol/machine.ts'
import { seededRandom } from '../../protocol/random.ts'
import { isReasonEvent } from '../../protocol/recorded-reason.ts'
import { INVOKE_VERB, SYNC_CAUSE, timerCause } from '../../protocol/step-phrases.ts'
import { recoverStream } from '../../runtime/node/wal/recovery.ts'
import { formatValue } from '../../user-protocol/step-text.ts'
import type { OutgoingMessage, ProcessViews } from '../sim-test.ts'
import type { SimulatedMode } from '../simulation.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import { ObservedMachine } from '../world/machine-step-observer.ts'
import { toShownData } from './shown-data.ts'
import { SourceIndex } from './source-index.ts'

export interface MachineListener {
  onHandler(call: ObservedCall, id: EndpointId): void
  onNote(note: string, id: EndpointId): void
}

/** The name of a deadline that the machine does not explain. */
export const UNNAMED_TIMER = 'tick'

interface Observed {
  readonly machine: Machine
  /** Creates the same machine anew, without the deliberate bug. */
  readonly recreate: () => Machine
  readonly dropped: Map<string, number>
  timers: readonly MachineTimer[]
  operation: Operation | null
  output: Output | null
}

export class ObservedMachines implements ProcessViews {
  /** The mode to run. */
  readonly mode: SimulatedMode
  readonly #listener: MachineListener
  readonly #isForFile: boolean
  readonly #processes = new Map<EndpointId, Observed>()

  constructor(mode: SimulatedMode, listener: MachineListener, isForFile: boolean) {
    this.#isForFile = isForFile
    this.#listener = listener
    const observing =
      <Options extends { readonly id: EndpointId }>(create: (options: Options) => Machine) =>
      (options: Options): Machine =>
        this.#observe(options.id, create(options), () => create({ ...options, bug: 'none', random: seededRandom('disk') }))
    const { createNode, createClient, createHelper } = mode
    this.mode = {
      ...mode,
      createNode: observing(createNode),
      createClient: observing(createClient),
      ...(createHelper !== undefined && { createHelper: observing(createHelper) }),
    }
  }

  stateOf(process: SimEndpoint): unknown {
    const observed = this.#processes.get(process.id)
    if (observed === undefined) return null
    try {
      return process.state === 'down' ? this.#stateOnDisk(process, observed.recreate()) : shownStateOf(observed.machine)
    } catch (error) {
      // The disk may be damaged, or a failed assertion may have left the machine in the middle of a step.
      return { unreadable: error instanceof Error ? error.message : String(error) }
    }
  }

  timersOf({ id }: SimEndpoint): readonly MachineTimer[] {
    return this.#processes.get(id)?.timers ?? []
  }

  outgoingOf({ id }: SimEndpoint): readonly OutgoingMessage[] {
    const { send = [], sendAfter = [] } = this.#processes.get(id)?.output ?? {}
    return [...send.map((sent) => ({ ...sent, isHeld: false })), ...sendAfter.map((sent) => ({ ...sent, isHeld: true }))]
  }

  /** A machine without the bug recovers the disk, so that a bug of the recovery shows at the restart and not at the crash. */
  #stateOnDisk({ disk, incarnation }: SimEndpoint, machine: Machine): object {
    const durable = this.mode.simulation.steps?.durableFields ?? []
    const stored = disk.read()
    const [log, bulk] = [recoverStream('log', stored.log, crc32).records, recoverStream('bulk', stored.bulk, crc32).records]
    machine.step({ nowUs: 0, wallMs: 0, inputs: [{ kind: 'start', log, bulk, lostDisk: false, incarnation: incarnation + 1 }] })
    return Object.fromEntries(Object.entries(shownStateOf(machine)).filter(([name]) => durable.includes(name)))
  }

  #observe(id: EndpointId, machine: Machine, recreate: () => Machine): Machine {
    const observed: Observed = { machine, recreate, dropped: new Map(), timers: [], operation: null, output: null }
    this.#processes.set(id, observed)
    const reporting = new ObservedMachine(machine, (_, output) => this.#afterStep(id, observed, output))
    return {
      inspect: (query) => machine.inspect(query),
      // The handlers are reported first, since the step may throw.
      step: (input) => {
        observed.output = null
        for (const each of input.inputs) this.#reportInput(id, observed, each, input.nowUs, input.inputs.length === 1)
        return reporting.step(input)
      },
    }
  }

  #reportInput(id: EndpointId, observed: Observed, input: Input, nowUs: number, isAlone: boolean): void {
    const report = (key: string, call: HandlerCall): void => this.#listener.onHandler({ ...call, ...this.#placeOf(id, key) }, id)
    if (input.kind === 'start') report('start', { input: 'start', cause: 'starts' })
    else if (input.kind === 'stored') report('sync', { input: 'sync', cause: SYNC_CAUSE })
    else if (input.kind === 'message') {
      const message = input.message as Message & { readonly re?: unknown }
      const key = message.re === undefined ? message.type : `reply ${message.type}`
      report(key, { input: 'message', sender: input.from, received: message.type, cause: `receives ${message.type} from ${input.from}` })
    } else if (input.kind === 'tick') {
      const due = new Set(observed.timers.filter(({ atUs }) => atUs <= nowUs).map(({ name }) => name))
      // An earlier input of the step may cancel a timer that is due, as a heartbeat does with the election timer.
      for (const name of due.size > 0 ? due : [UNNAMED_TIMER]) {
        if (isAlone) report(`timer ${name}`, { input: 'timer', timer: name, cause: timerCause(name) })
        else report(`timer ${name}`, { input: 'due-timer', timer: name, cause: `has the timer ${name} due` })
      }
    } else if (input.control.type === 'invoke') {
      observed.operation = input.control.operation
      report('invoke', { input: 'invoke', cause: `${INVOKE_VERB} ${this.#formatOperation(observed.operation)}` })
    } else if (input.control.type === 'set') report('set', { input: 'set', cause: `sets ${input.control.name}=${input.control.value}` })
  }

  #afterStep(id: EndpointId, observed: Observed, output: Output): void {
    const { machine, dropped, operation } = observed
    const note = (text: string): void => this.#listener.onNote(text, id)
    observed.output = output
    observed.timers = machine.pendingTimers?.() ?? []
    for (const [reason, count] of machine.dropped ?? []) {
      if (count !== dropped.get(reason)) note(`ignores the message: ${reason}`)
      dropped.set(reason, count)
    }
    for (const event of output.events) {
      if (isReasonEvent(event)) continue
      const text = this.mode.display?.describeEvent?.(id, event) ?? null
      if (text !== null) note(text)
    }
    for (const result of output.results)
      note(`${operation === null ? 'an operation' : this.#formatOperation(operation)} ends: ${this.#formatAnswer(operation, result)}`)
  }

  #formatOperation(operation: Operation): string {
    const { f, key, value, options = {} } = operation
    const given = Object.entries(options).map(([name, option]) => `${name}=${toShownData(option)}`)
    const words = this.#isForFile ? [f, key, value === null ? '' : formatValue(toShownData(value))] : [wordRequest(this.mode, operation)]
    return [...words, ...given].filter(Boolean).join(' ')
  }

  #formatAnswer(operation: Operation | null, result: OperationResult): string {
    if (this.#isForFile || operation === null) return formatSavedResult(result, operation)
    const { outcome, note, why, was } = result
    const answer = wordAnswer(this.mode, operation, result)
    if (outcome === 'ok') return note === undefined ? answer : `${answer} (${note})`
    return why === undefined || was !== undefined ? answer : `${answer}: ${why}`
  }

  #placeOf(id: EndpointId, key: string): Omit<HandlerCall, 'cause'> {
    const { steps } = this.mode.simulation
    if (steps === undefined) return {}
    const index = SourceIndex.of(steps.folders)
    const handlers = steps.handlers[id.charAt(0)] ?? {}
    const named = (name: string) => (Object.hasOwn(handlers, name) ? index.find(handlers[name] ?? '') : undefined)
    const kind = key.startsWith('timer ') ? 'timer' : ['start', 'sync', 'invoke', 'set'].includes(key) ? 'step' : 'message'
    return named(key) ?? index.find(kind === 'timer' ? key : `serve ${key}`) ?? named(kind) ?? named('step') ?? {}
  }
}

/** A status may have durations, such as `leftUs`, which would change in every step. */
function shownStateOf(machine: Machine): object {
  const state = machine.shownState?.() ?? machine.inspect({ what: 'status' }) ?? {}
  return Object.fromEntries(Object.entries(state).filter(([name]) => !name.endsWith('Us')))
}

/** The outcomes in a schedule file hold the whole data, so that they notice any change of a result. */
function formatSavedResult({ outcome, code, why, value, data, was, note }: OperationResult, operation: Operation | null): string {
  if (outcome === 'ok') {
    const answer = formatSavedAnswer(data ?? value, operation)
    return note === undefined ? answer : `${answer} (${note})`
  }
  const details = [outcome === 'fail' ? 'failed' : 'outcome unknown', code, was === undefined ? why : `found ${formatValue(was)}`]
  return details.filter(Boolean).join(', ')
}

function formatSavedAnswer(answer: unknown, operation: Operation | null): string {
  if (answer === null && operation?.f === 'get') return 'none'
  return answer === null || answer === undefined ? 'ok' : `ok ${formatValue(toShownData(answer))}`
}
