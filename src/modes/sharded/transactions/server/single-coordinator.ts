/** The process t0 of `coordinator=one`: the coordinator's logic on one disk. While it is down, its prepared transactions are blocked. */

import { assert } from '../../../../protocol/assert.ts'
import { decodeList, encode } from '../../../../protocol/codec.ts'
import {
  type EndpointId,
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type Output,
  type StepInput,
} from '../../../../protocol/machine.ts'
import type { Settings } from '../../../../protocol/mode.ts'
import { isObject } from '../../../../util/schema.ts'
import { parseTransactionRequest } from '../messages.ts'
import { SINGLE_COORDINATOR } from '../settings.ts'
import { type Decision, type DecisionCommand, DecisionTable, type SavedDecisions } from '../state/decision-table.ts'
import { MAX_REPORTED, type TransactionCounts, type TransactionReport } from '../status.ts'
import { NO_ACTIVITY, shortActivity } from '../view/activity.ts'
import { shownCommits } from '../view/shown-state.ts'
import { Coordinator } from './coordinator.ts'
import { parsePeerMessage } from './peer-messages.ts'
import { Site } from './site.ts'

/** After this many records the coordinator writes its whole table, which makes the earlier records obsolete. */
const CHECKPOINT_EVERY = 1_000

export function isSingleCoordinatorStatus(status: unknown): boolean {
  return isObject(status) && status.role === 'coordinator'
}

/** Applies the records of t0's log to a table. Returns the decisions that its commands make. */
export function replayDecisions(log: readonly Uint8Array[], table: DecisionTable): readonly Decision[] {
  const decided: Decision[] = []
  for (const bytes of log) {
    const [kind, content] = decodeList(bytes) ?? []
    assert(kind === 'checkpoint' || kind === 'command', 'a record of the coordinator is readable')
    const command = content as DecisionCommand
    if (kind === 'checkpoint') table.restore(content as SavedDecisions)
    else if (table.apply(command) && command.kind === 'decide') decided.push(command.decision)
  }
  return decided
}

export class SingleCoordinator implements Machine {
  readonly #site: Site
  readonly #decisions = new DecisionTable()
  #coordinator: Coordinator | null = null
  #output: Output = emptyOutput()
  /** The records that are written but not yet durable. A command takes effect only once it is durable. Null stands for a checkpoint. */
  readonly #unsynced: (DecisionCommand | null)[] = []
  #durable = 0
  #checkpointAt = 0

  constructor({ settings, bug }: { readonly settings: Settings; readonly bug: string }) {
    this.#site = new Site({
      name: SINGLE_COORDINATOR,
      settings,
      bug,
      send: (to, message) => this.#output.send.push({ to, message }),
      emit: (event) => this.#output.events.push(event),
    })
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    this.#site.nowUs = nowUs
    this.#site.wallMs = wallMs
    for (const input of inputs) this.#handleInput(input)
    if (this.#unsynced.length === 0 && this.#durable - this.#checkpointAt >= CHECKPOINT_EVERY) this.#store(null)
    this.#coordinator?.advance()
    const output = this.#output
    this.#output = emptyOutput()
    output.deadlineUs = this.#coordinator?.deadlineUs ?? Number.POSITIVE_INFINITY
    return output
  }

  shownState(): object {
    return { role: 'coordinator', ...shownCommits(this.#decisions, this.#coordinator?.report ?? []) }
  }

  inspect(query: InspectQuery): unknown {
    const decisions = this.#decisions.unconfirmed.size
    const counts: TransactionCounts = { open: 0, prepared: 0, locks: 0, waiting: 0, decisions, versions: 0 }
    if (query.what === 'status' && query.brief) return { role: 'coordinator', transactions: counts }
    const commits = this.#coordinator?.report.slice(0, MAX_REPORTED) ?? []
    if (query.what === 'status') return { role: 'coordinator', transactions: counts, activity: shortActivity({ ...NO_ACTIVITY, commits }) }
    if (query.what !== 'mode' || query.about !== 'transactions') return null
    const empty = { floor: 0, floorAheadUs: 0, holders: [], waiters: [] }
    return { site: SINGLE_COORDINATOR, isLeader: true, counts, commits, ...empty } satisfies TransactionReport
  }

  #handleInput(input: Input): void {
    if (input.kind === 'start') this.#recover(input.log)
    else if (input.kind === 'message') this.#receive(input.from, input.message)
    else if (input.kind === 'stored' && input.stream === 'log') this.#onSynced(input.upTo)
    else if (input.kind === 'control' && input.control.type === 'set') this.#site.settings.set(input.control.name, input.control.value)
  }

  #recover(log: readonly Uint8Array[]): void {
    replayDecisions(log, this.#decisions)
    this.#durable = log.length
    this.#coordinator = new Coordinator(this.#site, this.#decisions, (command) => this.#store(command))
  }

  #receive(from: EndpointId, raw: unknown): void {
    const message = parsePeerMessage(raw) ?? parseTransactionRequest(raw)
    if (message?.type === 'txn-ask') this.#coordinator?.onAsk(message)
    else if (message?.type === 'txn-heartbeat') this.#coordinator?.heardFrom(message.id)
    else if (message !== null && 'site' in message && message.type !== 'txn-decision') {
      this.#site.noteLeader(message.site, from)
      this.#coordinator?.onPeerMessage(message)
    }
  }

  #store(command: DecisionCommand | null): void {
    this.#output.store.push({
      stream: 'log',
      bytes: encode(command === null ? ['checkpoint', this.#decisions.save()] : ['command', command]),
    })
    this.#unsynced.push(command)
  }

  #onSynced(upTo: number): void {
    for (const command of this.#unsynced.splice(0, Math.max(0, upTo - this.#durable))) {
      this.#durable++
      if (command === null) {
        this.#checkpointAt = this.#durable
        this.#output.compact.push({ stream: 'log', upTo: this.#durable - 1 })
      } else if (this.#decisions.apply(command) && command.kind === 'decide') {
        const { id, outcome } = command.decision
        this.#output.events.push({ type: 'txn-decided', id, outcome })
        this.#coordinator?.onDecided(id, outcome)
      }
    }
  }
}
