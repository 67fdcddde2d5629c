/**
 * The client of the store in shards, and of its tables. An operation on a table is several on keys: each is done by a client of its own for as long as it
 * takes, so that groups are asked at the same time, and the slowest decides when the answer is there.
 */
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
} from '../../../machine/contract.ts'
import { SubClient } from '../../led/sub-client.ts'
import type { ClientRoleOptions } from '../../mode.ts'
import { ALWAYS_ONCE } from '../../rpc.ts'
import { ShardClient } from '../client.ts'
import { ORDERS, parseTold } from '../messages.ts'
import { isDirectory, type Placement, placeOf } from '../placement.ts'
import { readOptions } from '../settings.ts'
import { NO_MAP, partAt, type ShardMap } from '../shard-map.ts'
import { allRowsKey, asksForAllRows } from './keys.ts'
import { tableNamed, tableNames } from './known.ts'
import { workOf } from './operations.ts'
import { readRecord } from './record.ts'
import { tableOfKey, whyReserved } from './reserved-keys.ts'
import { isTableOperation, type TableOperation } from './schema.ts'
import { type Answer, type Ask, refused, type Scene, type Work } from './work.ts'

/** A map that this client has is as good as one that comes from a controller. */
const FROM = 'v0'

interface Asked {
  readonly operation: Operation
  readonly f: TableOperation
}

interface Job {
  readonly operation: Operation
  readonly deadlineUs: number
  readonly work: Work
  /** Of the step that is under way, in the order of its questions. */
  answers: (Answer | null)[]
}

export class TableClient implements Machine {
  readonly #options: ClientRoleOptions
  readonly #placement: Placement
  readonly #keys: ShardClient
  /** Each asks one fragment at a time. */
  readonly #lanes: SubClient[] = []
  readonly #queue: Asked[] = []
  /** The ids of `get` operations under way that read the key of a row. */
  readonly #rowReads = new Set<number>()
  #job: Job | null = null
  #map: ShardMap = NO_MAP
  #reach: Extract<Control, { type: 'reach' }>['nodes'] = null
  #life = 1
  #asked = 0
  #nowUs = 0
  #output: Output = emptyOutput()

  constructor(options: ClientRoleOptions) {
    this.#options = options
    this.#placement = readOptions(options.settings).placement
    this.#keys = new ShardClient(options)
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    this.#nowUs = nowUs
    // Taking an input may refuse an operation at once.
    this.#output = emptyOutput()
    const ofKeys = this.#keys.step({ nowUs, wallMs, inputs: inputs.filter((input) => !this.#take(input)) })
    const output = { ...ofKeys, results: [...this.#output.results, ...ofKeys.results.map((result) => this.#shown(result))] }
    this.#output = output
    this.#work()
    output.deadlineUs = Math.min(output.deadlineUs, ...this.#lanes.map((lane) => lane.deadlineUs))
    return output
  }

  inspect(query: InspectQuery): unknown {
    return this.#keys.inspect(query)
  }

  /** True: nobody else needs it. */
  #take(input: Input): boolean {
    if (input.kind === 'start') this.#life = input.incarnation
    if (input.kind === 'message') this.#hear(input.from, input.message)
    if (input.kind !== 'control') return false
    const { control } = input
    if (control.type === 'reach') {
      this.#reach = control.nodes
      for (const lane of this.#lanes) lane.reach(control.nodes)
    }
    if (control.type !== 'invoke') return false
    if (!isTableOperation(control.operation.f)) return this.#guard(control.operation)
    this.#queue.push({ operation: control.operation, f: control.operation.f })
    return true
  }

  /** True if an operation on a key was refused because the key belongs to tables. */
  #guard(operation: Operation): boolean {
    const { id, f, key } = operation
    if (ORDERS.some((name) => name === f)) return false
    const why = whyReserved(operation, this.#options.settings)
    if (why !== null) this.#end(operation, refused('refused', why))
    else if (tableOfKey(key, this.#options.settings) !== null && !asksForAllRows(key)) this.#rowReads.add(id)
    return why !== null
  }

  /** `get` of a row shows its columns without the bookkeeping, and nothing for a tombstone. */
  #shown(result: OperationResult): OperationResult {
    const isRow = this.#rowReads.delete(result.id)
    return isRow && typeof result.value === 'string' ? { ...result, value: readRecord(result.value).columns } : result
  }

  #hear(from: string, message: unknown): void {
    const told = parseTold(message)
    if (told?.type === 'shard-map' && told.map.version > this.#map.version) this.#map = told.map
    for (const lane of this.#lanes) lane.hear(from, message)
  }

  #work(): void {
    for (;;) {
      if (this.#job === null) {
        const next = this.#queue.shift()
        if (next !== undefined) this.#begin(next)
      }
      const isNews = this.#runLanes()
      const job = this.#job
      if (job?.answers.every((answer) => answer !== null)) this.#answered(job)
      else if (!isNews && (job !== null || this.#queue.length === 0)) return
    }
  }

  #answered(job: Job): void {
    const answers = job.answers.flatMap((one) => one ?? [])
    const [first] = answers
    // Nobody was asked, so there is nothing to put together.
    if (first !== undefined && answers.every(({ code }) => code === 'no-map')) {
      this.#job = null
      this.#end(job.operation, first)
    } else this.#goOn(job, () => job.work.next(answers))
  }

  #begin({ operation, f }: Asked): void {
    if (isDirectory(this.#placement)) {
      const why = `placement=${this.#placement} puts each key in a part of its own, and the rows of a table need parts that hold many: use placement=slots`
      this.#end(operation, { outcome: 'fail', code: 'unsupported', why })
      return
    }
    const { settings } = this.#options
    const table = tableNamed(operation.key, settings, this.#placement)
    if (table === null) {
      const why = `there is no table ${operation.key}; there are ${tableNames(settings).join(', ')}`
      this.#end(operation, { outcome: 'fail', code: 'no-table', why })
      return
    }
    const scene: Scene = {
      table,
      bug: this.#options.bug ?? 'none',
      partOf: (fragment) => partAt(this.#map, placeOf(allRowsKey(table, fragment), this.#placement)),
    }
    const text = typeof operation.value === 'string' ? operation.value : ''
    const work = workOf[f](scene, text)
    const job = { operation, deadlineUs: this.#nowUs + operation.timeoutUs, work, answers: [] }
    this.#job = job
    this.#goOn(job, () => work.next([]))
  }

  #goOn(job: Job, next: () => IteratorResult<readonly Ask[], Answer>): void {
    const { done, value } = next()
    if (done === true) {
      this.#job = null
      this.#end(job.operation, value)
      return
    }
    job.answers = value.map(() => null)
    const timeoutUs = job.deadlineUs - this.#nowUs
    for (const [i, { f, key, value: asked }] of value.entries()) {
      if (timeoutUs <= 0) job.answers[i] = { outcome: 'fail', code: 'timeout', why: 'no time was left to ask' }
      else this.#lane(i).invoke({ id: ++this.#asked, f, key, value: asked, timeoutUs })
    }
  }

  #lane(i: number): SubClient {
    const known = this.#lanes[i]
    if (known !== undefined) return known
    const settings = { ...this.#options.settings, ...ALWAYS_ONCE }
    const lane = new SubClient(new ShardClient({ ...this.#options, settings }), this.#life)
    if (this.#reach !== null) lane.reach(this.#reach)
    if (this.#map.version > 0) lane.hear(FROM, { type: 'shard-map', map: this.#map })
    this.#lanes[i] = lane
    return lane
  }

  /** True if one has answered. */
  #runLanes(): boolean {
    let isNews = false
    for (const [i, lane] of this.#lanes.entries()) {
      const output = lane.step(this.#nowUs)
      this.#output.send.push(...(output?.send ?? []))
      for (const { id: _, attempts: __, ...answer } of output?.results ?? []) {
        if (this.#job !== null) this.#job.answers[i] = answer
        isNews = true
      }
    }
    return isNews
  }

  #end({ id }: Operation, answer: Answer): void {
    this.#output.results.push({ id, attempts: 1, ...answer } satisfies OperationResult)
  }
}
