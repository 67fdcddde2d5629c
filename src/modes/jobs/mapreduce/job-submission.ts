/** The client side of a MapReduce job: validates its options, then polls the coordinator until the job ends. */

import type { EndpointId, Operation, OperationResult } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { fitsInBytes } from '../../../protocol/size-limits.ts'
import { SECOND } from '../../../protocol/time.ts'
import { plural } from '../../../util/plural.ts'
import type { Timers } from '../../shared/timers.ts'
import { hasSparkOption, parseSparkOptions } from '../spark/job-options.ts'
import type { JobSpec } from './coordinator/task-table.ts'
import { BUILT_IN_JOB_NAMES } from './map-reduce-functions.ts'
import { MAX_MAPS, MAX_REDUCERS, type MessageToCoordinator, parseJobStatusReply } from './messages.ts'
import { situations } from './situations.ts'

/** Maximum size of input given inline with the option `lines=`. Such input is stored in the task table, along with the results. */
const MAX_INLINE_INPUT_BYTES = 16_000
const DEFAULT_REDUCERS = 2
/** How long the client waits for coordinators that have all lost their disks to form a new Raft group. */
const REBOOTSTRAP_GRACE_US = 3 * SECOND

/** The detail `cause` of a job that failed because most coordinators lost their disks. Labs expect its code to be `failed`. */
export const LOST_DISKS = 'lost-disks'

export interface JobSubmissionOptions {
  readonly spec: JobSpec
  readonly coordinators: readonly EndpointId[]
  readonly timers: Timers
  readonly silenceUs: () => number
  send(to: EndpointId, message: MessageToCoordinator): void
  end(result: Omit<OperationResult, 'id' | 'attempts'>): void
}

const MAPREDUCE_OPTIONS = ['lines', 'files', 'out', 'reducers', 'combine'] as const

/** Whether the job goes to the coordinator, as a MapReduce or Spark job, instead of to a balancer. */
export function isCoordinatedJob({ options = {} }: Operation): boolean {
  return MAPREDUCE_OPTIONS.some((name) => options[name] !== undefined) || hasSparkOption(options)
}

function parseSparkJobSpec(name: string, options: Readonly<Record<string, string>>, request: string): JobSpec | string {
  const foreign = MAPREDUCE_OPTIONS.find((option) => options[option] !== undefined)
  if (foreign !== undefined)
    return `${foreign}= is for MapReduce, and rounds=, parts=, cache= and checkpoint= are for Spark: do not mix them`
  const spark = parseSparkOptions(name, options)
  if (typeof spark === 'string') return spark
  return { request, functions: name, reducers: spark.partitions, combine: false, lines: null, files: null, out: null, spark }
}

export function parseJobSpec({ key, options = {} }: Operation, request: string): JobSpec | string {
  if (hasSparkOption(options)) return parseSparkJobSpec(key, options, request)
  const { lines = null, files = null, out = null } = options
  const reducers = Number(options.reducers ?? DEFAULT_REDUCERS)
  if (reducers > MAX_REDUCERS) return `reducers=${reducers} is too high: use at most ${MAX_REDUCERS} reducers`
  if (lines !== null && files !== null) return 'a job takes lines= or files=, not both'
  const config = { request, functions: key, reducers, combine: options.combine === 'on', files, out }
  if (lines === null && files === null) return 'the job needs input: lines="aba abc cd", or files= with a file or a folder'
  if (out !== null && files === null) return 'out= works only with files=, because a job with lines= prints its result directly'
  if (files !== null && out === null) return 'the job needs an output file, such as out=result.txt'
  if (lines === null) return { ...config, lines: null }
  if (!BUILT_IN_JOB_NAMES.includes(key))
    return `there is no built-in job ${key}: with lines=, use ${BUILT_IN_JOB_NAMES.join(' or ')}; your own functions need files= and out=`
  if (!fitsInBytes(lines, MAX_INLINE_INPUT_BYTES))
    return `the text in lines= is longer than ${MAX_INLINE_INPUT_BYTES} bytes. Use files= for larger input`
  const words = lines.split(/\s+/).filter((line) => line !== '')
  if (words.length === 0) return 'lines= is empty: write lines="aba abc cd", where each word is one input line'
  return { ...config, lines: splitLines(words) }
}

/** Assigns one line to each map task, or several if that would exceed the maximum number of map tasks. */
function splitLines(lines: readonly string[]): readonly string[] {
  const linesPerTask = Math.ceil(lines.length / MAX_MAPS)
  return Array.from({ length: Math.ceil(lines.length / linesPerTask) }, (_, i) =>
    lines.slice(i * linesPerTask, (i + 1) * linesPerTask).join('\n'),
  )
}

export class JobSubmission {
  readonly #options: JobSubmissionOptions
  #coordinatorIndex = 0
  #lastReplyUs: number
  #cancelTimer: () => void = () => undefined
  #isOver = false
  /** The id of the first run of the job that a coordinator reported. A different id later means that the job was restarted. */
  #execution: string | null = null
  #wasRestarted = false
  readonly #diskLostSinceUs = new Map<EndpointId, number>()
  attempts = 0

  constructor(options: JobSubmissionOptions) {
    this.#options = options
    this.#lastReplyUs = options.timers.nowUs
    this.#poll()
  }

  cancel(): void {
    const { coordinators, spec, send } = this.#options
    this.#cancelTimer()
    if (this.#isOver) return
    for (const to of coordinators) send(to, { type: 'drop-job', request: spec.request })
  }

  #poll(): void {
    const { coordinators, timers, silenceUs, spec, send } = this.#options
    if (timers.nowUs - this.#lastReplyUs >= silenceUs()) this.#tryNextCoordinator()
    const to = coordinators[this.#coordinatorIndex % coordinators.length] ?? ''
    send(to, { type: 'change', request: spec.request, attempt: ++this.attempts, f: 'job', spec })
    this.#cancelTimer = timers.after('poll-coordinator', silenceUs() / 4, () => this.#poll())
  }

  #tryNextCoordinator(): void {
    this.#coordinatorIndex++
    this.#lastReplyUs = this.#options.timers.nowUs
  }

  /** After a refusal, tries the next coordinator. Fails the job if most coordinators lost their disks and so cannot elect a leader. */
  #onRefusal(by: EndpointId, hasLostDisk: boolean): void {
    const { coordinators, timers, end } = this.#options
    this.#tryNextCoordinator()
    if (!hasLostDisk) this.#diskLostSinceUs.delete(by)
    else if (!this.#diskLostSinceUs.has(by)) this.#diskLostSinceUs.set(by, timers.nowUs)
    const lost = coordinators.filter((id) => timers.nowUs - (this.#diskLostSinceUs.get(id) ?? timers.nowUs) >= REBOOTSTRAP_GRACE_US)
    if (!hasLostDisk || 2 * lost.length <= coordinators.length) return
    const why = `${lost.join(' and ')} lost their disks, so no coordinator can be elected: wipe and restart all of ${coordinators.join(' ')}`
    end({ outcome: 'fail', code: 'failed', why, details: { cause: LOST_DISKS } })
  }

  receive(from: EndpointId, raw: unknown): void {
    const { coordinators, spec, timers, end } = this.#options
    if (from !== coordinators[this.#coordinatorIndex % coordinators.length]) return
    const reply = parseJobStatusReply(raw)
    if (reply === null) {
      // A coordinator that is not the leader sends a refusal.
      const { request, lostDisk } = (raw ?? {}) as Readonly<Record<string, unknown>>
      if (request === spec.request) this.#onRefusal(from, lostDisk === true)
      return
    }
    if (reply.request !== spec.request) return
    this.#lastReplyUs = timers.nowUs
    this.#diskLostSinceUs.clear()
    this.#execution ??= reply.execution
    if (reply.execution !== null && reply.execution !== this.#execution) {
      reached(situations.jobRestarted)
      this.#wasRestarted = true
    }
    if (reply.state === 'waiting') return
    this.#isOver = true
    const { runs = 0, tasks = 0 } = reply.counts
    const why = this.#wasRestarted ? `the coordinator lost this job and started it again, but the new run failed: ${reply.why}` : reply.why
    if (reply.state === 'failed') end({ outcome: 'fail', code: 'failed', why, node: from })
    else
      end({
        outcome: 'ok',
        value: reply.value,
        node: from,
        note: `${plural(Number(tasks), 'task')}, ${plural(Number(runs), 'run')}`,
        facts: reply.counts,
      })
  }
}
