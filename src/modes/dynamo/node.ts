/** The Dynamo node's state machine. It builds the components, replays the disk into them, and dispatches each input. */

import { assert, unreachable } from '../../protocol/assert.ts'
import type {
  Control,
  EndpointId,
  Input,
  InspectQuery,
  Machine,
  MachineTimer,
  Output,
  QueueState,
  StepInput,
  Work,
} from '../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../protocol/mode.ts'
import type { NodeProgress } from '../../protocol/node-progress.ts'
import { LiveOptions } from '../shared/settings-reader.ts'
import { serveReadinessProbes } from './coordinator/readiness-probe.ts'
import { serveReplica } from './coordinator/replica-handlers.ts'
import { serveClientRequests } from './coordinator/request-dispatcher.ts'
import { defaultComponents } from './core/default-component-factories.ts'
import type { ComponentFactories, NodeComponent } from './core/node-component.ts'
import type { DynamoRecord, MessageBody } from './core/node-context.ts'
import { NodeKernel } from './core/node-kernel.ts'
import { LocalFailureDetector } from './membership/failure-detector.ts'
import type { DynamoOptions } from './settings.ts'
import { parseDynamoOptions, settings, validateDynamoSettings } from './settings.ts'
import { LogCompactor } from './storage/log-compactor.ts'
import { decodeDynamoRecord } from './storage/record-codec.ts'
import type { RecordSubject } from './storage/records-to-keep.ts'
import { InMemoryReplicaStore } from './storage/replica-store.ts'
import { createVersioning } from './versions/versioning-schemes.ts'
import { inspectNode } from './view/inspect-node.ts'
import { shownNodeState } from './view/shown-state.ts'
import { workOf } from './work.ts'

/** A timer that fires this late means that the process was paused. */
const STALL_US = 100_000
/** Bounds the length of a message type, which is used to look up a handler. */
const MAX_TYPE_LENGTH = 64

export class DynamoNode implements Machine {
  readonly #kernel: NodeKernel
  readonly #copies: InMemoryReplicaStore
  readonly #detector: LocalFailureDetector
  readonly #components: readonly NodeComponent[]
  readonly #compactor: LogCompactor
  readonly #liveOptions: LiveOptions<DynamoOptions>
  #started = false

  /** Creates a node and its components. Throws RangeError if the settings are invalid or the bug name is unknown. */
  constructor(options: NodeMachineOptions, factories: ComponentFactories = defaultComponents) {
    this.#liveOptions = new LiveOptions(settings, parseDynamoOptions, options.settings)
    const kernel = new NodeKernel(options, createVersioning)
    this.#kernel = kernel
    const membership = factories.membership(kernel, options.members)
    this.#copies = new InMemoryReplicaStore(kernel, factories.tree)
    this.#detector = new LocalFailureDetector(kernel)
    const hints = factories.hints(kernel)
    const transfers = factories.transfers(kernel)
    const admission = factories.admission(kernel)
    kernel.attach({ membership, copies: this.#copies, detector: this.#detector, hints, transfers, admission })
    serveClientRequests(kernel)
    serveReadinessProbes(kernel)
    serveReplica(kernel)
    this.#components = [membership, this.#copies, hints, transfers, admission, ...factories.background.map((build) => build(kernel))]
    this.#compactor = new LogCompactor(kernel, (subject) => this.#currentRecordOf(subject))
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    const kernel = this.#kernel
    const wasStalled = nowUs - kernel.deadlineUs > STALL_US
    kernel.setTime(nowUs, wallMs)
    if (wasStalled) this.#detector.onLocalStall()
    for (const input of inputs) this.#handleInput(input)
    if (this.#started) {
      kernel.runDue()
      this.#compactor.compactIfDue()
    }
    return kernel.takeOutput()
  }

  progress(nowUs: number): NodeProgress {
    const { recentQuorums } = this.#kernel
    return { quorums: recentQuorums.progress(nowUs), reachedQuorums: recentQuorums.reached(nowUs) }
  }

  shownState(): object {
    return shownNodeState(this.#kernel, this.#copies)
  }

  pendingTimers(): readonly MachineTimer[] {
    return this.#kernel.pendingTimers
  }

  get dropped(): ReadonlyMap<string, number> {
    return this.#kernel.dropped
  }

  workOf(_from: EndpointId, message: unknown): Work | null {
    return this.#started ? workOf(this.#kernel, message) : null
  }

  inspect(query: InspectQuery): unknown {
    return inspectNode(this.#kernel, this.#copies, query)
  }

  #handleInput(input: Input): void {
    switch (input.kind) {
      case 'start':
        this.#start(input)
        return
      case 'message':
        this.#receive(input.from, input.message, input.queue)
        return
      case 'stored':
        this.#kernel.markDurable(input.stream, input.upTo)
        return
      case 'tick':
        return
      case 'control':
        this.#control(input.control)
        return
      default:
        unreachable(input)
    }
  }

  #start({ log, bulk, lostDisk, incarnation }: Extract<Input, { kind: 'start' }>): void {
    assert(!this.#started, 'start comes first and once')
    this.#started = true
    const kernel = this.#kernel
    kernel.start(incarnation)
    for (const [stream, stored] of [['log', log] as const, ['bulk', bulk] as const]) {
      stored.forEach((bytes, i) => {
        const record = decodeDynamoRecord(bytes, `${stream} record ${i + 1}`)
        kernel.recoverRecord(stream, i + 1, record, bytes.length)
        for (const component of this.#components) component.recover?.(record)
      })
      kernel.finishRecovery(stream, stored.length)
    }
    for (const component of this.#components) component.begin?.(lostDisk)
    // `lostDisk` stays true after every later restart too. To avoid repeating the event, emit it only while the disk is still empty.
    if (lostDisk && log.length + bulk.length === 0) kernel.emit('lost-disk', {})
  }

  #currentRecordOf(subject: RecordSubject): DynamoRecord | null {
    for (const component of this.#components) {
      const record = component.currentRecordOf?.(subject)
      if (record !== undefined) return record
    }
    return null
  }

  #receive(from: EndpointId, message: unknown, queue: QueueState | undefined): void {
    assert(this.#started, 'start comes before messages')
    const body = parseBody(message)
    if (body === null || from === this.#kernel.id) this.#kernel.drop('malformed')
    else if (typeof queue === 'object') this.#kernel.onQueued(from, body, queue.doneInUs)
    else this.#kernel.receive(from, body, queue === 'refused')
  }

  #control(control: Control): void {
    const kernel = this.#kernel
    if (control.type !== 'set') {
      kernel.drop('control-not-for-a-node')
      return
    }
    const { name, value } = control
    const why = this.#liveOptions.set(name, value, (changed, { n }) =>
      validateDynamoSettings(changed, Math.max(n, kernel.membership.ring.members.length)),
    )
    if (why === null) kernel.options = this.#liveOptions.now
    else kernel.emit('setting-refused', { name, why })
  }
}

/** Returns the message if it is an object with a short `type`, otherwise null. The type's handler validates the other fields. */
function parseBody(message: unknown): MessageBody | null {
  if (typeof message !== 'object' || message === null || Array.isArray(message)) return null
  const { type } = message as { readonly type?: unknown }
  return typeof type === 'string' && type.length <= MAX_TYPE_LENGTH ? (message as MessageBody) : null
}
