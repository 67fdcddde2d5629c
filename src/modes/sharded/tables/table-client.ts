/**
 * The client that runs table statements. It sends a statement's requests through parallel key-value clients (lanes), so its latency is that
 * of the slowest group.
 */

import { type RowWrite, rowAccessFacts } from '../../../models/tables/row-accesses.ts'
import { isTableOperation, type TableOperation } from '../../../models/tables/table-schema.ts'
import {
  type Control,
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type Operation,
  type OperationResult,
  type Output,
  type StepInput,
} from '../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../protocol/mode.ts'
import { durationSetting, isReasonEvent, type RecordedReason, reasonEvent } from '../../../protocol/recorded-reason.ts'
import { AT_MOST_ONCE_SETTINGS } from '../../../protocol/rpc-semantics.ts'
import { EmbeddedClient } from '../../shared/client/embedded-client.ts'
import { MAX_QUEUED } from '../../shared/client/mode-parameters.ts'
import { ShardClient } from '../client.ts'
import { MAP_CHANGE_OPERATIONS, parseControllerReply } from '../messages.ts'
import { parseShardOptions } from '../settings.ts'
import type { Placement } from '../shard-map/placement.ts'
import { EMPTY_SHARD_MAP, type ShardMap } from '../shard-map/shard-map.ts'
import { tableOfKey, whyReserved } from './reserved-keys.ts'
import { isFragmentScanKey } from './rows/row-keys.ts'
import { parseRowRecord } from './rows/row-record.ts'
import { startStatement } from './start-statement.ts'
import { type FragmentRequest, type StatementResult, type StatementRun, statementFailure } from './statements/statement-steps.ts'

/** The cached shard map is handed to a new sub-client as if it were a message from this controller. */
const MAP_SENDER = 'v0'

interface QueuedStatement {
  readonly operation: Operation
  readonly f: TableOperation
}

interface ActiveStatement {
  readonly operation: Operation
  readonly deadlineUs: number
  readonly work: StatementRun
  /** The writes so far that took effect, or may have. */
  readonly writes: RowWrite[]
  requests: readonly FragmentRequest[]
  /** The results of the current batch of fragment requests, in request order; null for each that is still unanswered. */
  answers: (StatementResult | null)[]
}

export class TableClient implements Machine {
  readonly #options: ClientMachineOptions
  readonly #placement: Placement
  readonly #keyClient: ShardClient
  /** Sub-clients, each with at most one fragment request in flight. */
  readonly #lanes: EmbeddedClient[] = []
  readonly #queue: QueuedStatement[] = []
  readonly #rowReads = new Set<number>()
  #active: ActiveStatement | null = null
  #map: ShardMap = EMPTY_SHARD_MAP
  #reach: Extract<Control, { type: 'reach' }>['nodes'] = null
  #incarnation = 1
  #lastRequestId = 0
  #nowUs = 0
  #output: Output = emptyOutput()

  constructor(options: ClientMachineOptions) {
    this.#options = options
    this.#placement = parseShardOptions(options.settings).placement
    this.#keyClient = new ShardClient(options)
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    this.#nowUs = nowUs
    // Reset the output before handling the inputs, because an operation that is refused at once adds its result to it.
    this.#output = emptyOutput()
    const keyOutput = this.#keyClient.step({ nowUs, wallMs, inputs: inputs.filter((input) => !this.#interceptInput(input)) })
    const output = {
      ...keyOutput,
      results: [...this.#output.results, ...keyOutput.results.map((result) => this.#stripRowMetadata(result))],
    }
    this.#output = output
    this.#work()
    output.deadlineUs = Math.min(output.deadlineUs, ...this.#lanes.map((lane) => lane.deadlineUs))
    return output
  }

  inspect(query: InspectQuery): unknown {
    return this.#keyClient.inspect(query)
  }

  /** Handles an input meant for the table layer. Returns true if it was consumed and must not reach the key-value client. */
  #interceptInput(input: Input): boolean {
    if (input.kind === 'start') this.#incarnation = input.incarnation
    if (input.kind === 'message') this.#onMessage(input.from, input.message)
    if (input.kind !== 'control') return false
    const { control } = input
    if (control.type === 'reach') {
      this.#reach = control.nodes
      for (const lane of this.#lanes) lane.setReachable(control.nodes)
    }
    if (control.type === 'give-up') for (const lane of this.#lanes) lane.giveUp()
    if (control.type !== 'invoke') return false
    if (!isTableOperation(control.operation.f)) return this.#refuseReservedKey(control.operation)
    if (this.#queue.length < MAX_QUEUED) this.#queue.push({ operation: control.operation, f: control.operation.f })
    else this.#finish(control.operation, statementFailure('overloaded', 'this client has too many pending operations; try again later'))
    return true
  }

  #refuseReservedKey(operation: Operation): boolean {
    const { id, f, key } = operation
    if (MAP_CHANGE_OPERATIONS.some((name) => name === f)) return false
    const why = whyReserved(operation, this.#options.settings)
    if (why !== null) this.#finish(operation, statementFailure('refused', why))
    else if (tableOfKey(key, this.#options.settings) !== null && !isFragmentScanKey(key)) this.#rowReads.add(id)
    return why !== null
  }

  /** If the result is a `get` of a table row, strips the row's metadata so that only its columns remain. A tombstone becomes null. */
  #stripRowMetadata(result: OperationResult): OperationResult {
    const isRow = this.#rowReads.delete(result.id)
    return isRow && typeof result.value === 'string' ? { ...result, value: parseRowRecord(result.value).columns } : result
  }

  #onMessage(from: string, message: unknown): void {
    const reply = parseControllerReply(message)
    if (reply?.type === 'shard-map' && reply.map.version > this.#map.version) this.#map = reply.map
    for (const lane of this.#lanes) lane.receive(from, message)
  }

  #work(): void {
    for (;;) {
      if (this.#active === null) {
        const next = this.#queue.shift()
        if (next !== undefined) this.#startStatement(next)
      }
      const hasProgress = this.#runLanes()
      const active = this.#active
      if (active?.answers.every((answer) => answer !== null)) this.#onRoundComplete(active)
      else if (!hasProgress && (active !== null || this.#queue.length === 0)) return
    }
  }

  #onRoundComplete(active: ActiveStatement): void {
    const answers = active.answers.flatMap((answer) => answer ?? [])
    active.writes.push(...active.requests.flatMap((request, i) => writeOf(request, answers[i])))
    const [first] = answers
    // If every answer says that there is no shard map, no group was contacted, so report that error directly.
    if (first !== undefined && answers.every(({ code }) => code === 'no-map')) {
      this.#active = null
      this.#finish(active.operation, first)
    } else this.#advance(active, () => active.work.next(answers))
  }

  #startStatement({ operation, f }: QueuedStatement): void {
    const work = startStatement(f, operation, this.#options, this.#placement, () => this.#map)
    if ('outcome' in work) {
      this.#finish(operation, work)
      return
    }
    const active = { operation, deadlineUs: this.#nowUs + operation.timeoutUs, work, writes: [], requests: [], answers: [] }
    this.#active = active
    this.#advance(active, () => work.next([]))
  }

  #advance(active: ActiveStatement, next: () => IteratorResult<readonly FragmentRequest[], StatementResult>): void {
    const { done, value } = next()
    if (done === true) {
      this.#active = null
      const report = rowAccessFacts({ keyColumns: [], scans: [], reads: [], writes: active.writes })
      this.#finish(active.operation, active.writes.length === 0 ? value : { ...value, facts: { ...value.facts, ...report } })
      return
    }
    active.requests = value
    active.answers = value.map(() => null)
    const timeoutUs = active.deadlineUs - this.#nowUs
    for (const [i, { f, key, value: operand }] of value.entries()) {
      if (timeoutUs <= 0)
        active.answers[i] = {
          outcome: 'fail',
          code: 'timeout',
          why: 'the timeout expired before the request could be sent. Try a longer timeout=',
        }
      else this.#lane(i).invoke({ id: ++this.#lastRequestId, f, key, value: operand, timeoutUs })
    }
  }

  #lane(i: number): EmbeddedClient {
    const existing = this.#lanes[i]
    if (existing !== undefined) return existing
    const settings = { ...this.#options.settings, ...AT_MOST_ONCE_SETTINGS }
    const lane = new EmbeddedClient(new ShardClient({ ...this.#options, settings }), this.#incarnation)
    if (this.#reach !== null) lane.setReachable(this.#reach)
    if (this.#map.version > 0) lane.receive(MAP_SENDER, { type: 'shard-map', map: this.#map })
    this.#lanes[i] = lane
    return lane
  }

  #runLanes(): boolean {
    let hasProgress = false
    for (const [i, lane] of this.#lanes.entries()) {
      const output = lane.step(this.#nowUs)
      this.#output.send.push(...(output?.send ?? []))
      for (const { reason } of output?.events.filter(isReasonEvent) ?? []) this.#recordLaneReason(reason)
      for (const { id: _, attempts: __, ...answer } of output?.results ?? []) {
        if (this.#active !== null) this.#active.answers[i] = answer
        hasProgress = true
      }
    }
    return hasProgress
  }

  /** A lane's timeout is only what was left of the statement's. */
  #recordLaneReason(reason: RecordedReason): void {
    if (this.#active === null) return
    const isTimeout = reason.decision === 'gives-up' && reason.setting !== undefined
    const setting = isTimeout ? durationSetting('timeout', this.#active.operation.timeoutUs) : reason.setting
    this.#output.events.push(reasonEvent({ ...reason, setting }))
  }

  #finish({ id }: Operation, answer: StatementResult): void {
    this.#output.results.push({ id, attempts: 1, ...answer } satisfies OperationResult)
  }
}

function writeOf({ f, key, value }: FragmentRequest, answer: StatementResult | undefined): RowWrite[] {
  if (f !== 'cas' || !Array.isArray(value) || answer?.outcome === 'fail') return []
  const { columns } = parseRowRecord(value[1])
  const version = answer?.facts?.version
  return [
    {
      key,
      columns,
      ...(version !== undefined && { version: String(version) }),
      ...(answer?.outcome !== 'ok' && { isIndeterminate: true }),
    },
  ]
}
