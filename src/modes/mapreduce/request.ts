/** A client that wants a job of many tasks: it asks the coordinator again and again until it hears how that ended. */

import type { EndpointId, Operation, OperationResult } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { SECOND } from '../../machine/time.ts'
import { fits } from '../limits.ts'
import type { Timers } from '../timers.ts'
import { builtIn } from './functions.ts'
import { MOST_MAPS, MOST_REDUCERS, parseForClient, type ToCoordinator } from './messages.ts'
import { situations } from './situations.ts'
import type { JobSpec } from './task-table.ts'

/** All lines of a job stand in the coordinator's table, beside what comes of them. */
const MOST_BYTES = 16_000
const USUAL_REDUCERS = 2
/** Coordinators that all lost their disks found a new group well within this time. */
const FOUNDING_US = 3 * SECOND

export interface RequestOptions {
  readonly spec: JobSpec
  readonly coordinators: readonly EndpointId[]
  readonly timers: Timers
  readonly silenceUs: () => number
  send(to: EndpointId, message: ToCoordinator): void
  end(result: Omit<OperationResult, 'id' | 'attempts'>): void
}

const OPTIONS = ['lines', 'files', 'out', 'reducers', 'combine'] as const

/** Whether an operation wants tasks, and not one server. */
export function wantsTasks({ options = {} }: Operation): boolean {
  return OPTIONS.some((name) => options[name] !== undefined)
}

/** What the job is; or, as a text, why there is no such job. */
export function readSpec({ key, options = {} }: Operation, request: string): JobSpec | string {
  const { lines = null, files = null, out = null } = options
  const reducers = Number(options.reducers ?? USUAL_REDUCERS)
  if (reducers > MOST_REDUCERS) return `reducers=${reducers} is too many: ${MOST_REDUCERS} at most`
  if (lines !== null && files !== null) return 'a job takes lines= or files=, not both'
  const terms = { request, functions: key, reducers, combine: options.combine === 'on', files, out }
  if (lines === null && files === null) return 'say what the job reads: lines="aba abc cd", or files= with a file or a folder'
  if (out !== null && files === null) return 'out= is for a job over files; the result of lines= is the answer'
  if (files !== null && out === null) return 'say where the result goes: out=result.txt'
  if (lines === null) return { ...terms, lines: null }
  if (!builtIn.includes(key))
    return `there is no job ${key} for lines: take ${builtIn.join(' or ')}; your own functions need files= and out=`
  if (!fits(lines, MOST_BYTES)) return `lines= takes ${MOST_BYTES} bytes at most`
  const words = lines.split(/\s+/).filter((line) => line !== '')
  if (words.length === 0) return 'lines= is empty: write lines="aba abc cd", and each word is a line'
  return { ...terms, lines: dealt(words) }
}

/** A map task for each line, while there are not too many. */
function dealt(lines: readonly string[]): readonly string[] {
  const each = Math.ceil(lines.length / MOST_MAPS)
  return Array.from({ length: Math.ceil(lines.length / each) }, (_, i) => lines.slice(i * each, (i + 1) * each).join('\n'))
}

export class Request {
  readonly #options: RequestOptions
  #turn = 0
  #heardUs: number
  #callOff: () => void = () => undefined
  #isOver = false
  /** The execution that it heard of first, and whether there was another one since. */
  #execution: string | null = null
  #wasRestarted = false
  /** Coordinators that say that they lost their disks, and since when each says so. */
  readonly #lostUs = new Map<EndpointId, number>()
  attempts = 0

  constructor(options: RequestOptions) {
    this.#options = options
    this.#heardUs = options.timers.nowUs
    this.#ask()
  }

  /** Nobody waits any more. */
  drop(): void {
    const { coordinators, spec, send } = this.#options
    this.#callOff()
    if (this.#isOver) return
    for (const to of coordinators) send(to, { type: 'drop-job', request: spec.request })
  }

  #ask(): void {
    const { coordinators, timers, silenceUs, spec, send } = this.#options
    if (timers.nowUs - this.#heardUs >= silenceUs()) this.#next()
    const to = coordinators[this.#turn % coordinators.length] ?? ''
    send(to, { type: 'change', request: spec.request, attempt: ++this.attempts, f: 'job', spec })
    this.#callOff = timers.after(silenceUs() / 4, () => this.#ask())
  }

  #next(): void {
    this.#turn++
    this.#heardUs = this.#options.timers.nowUs
  }

  /** A Raft group of which a majority lost its disks elects nobody again, so waiting would not help. */
  #refused(by: EndpointId, hasLostDisk: boolean): void {
    const { coordinators, timers, end } = this.#options
    this.#next()
    if (!hasLostDisk) this.#lostUs.delete(by)
    else if (!this.#lostUs.has(by)) this.#lostUs.set(by, timers.nowUs)
    const lost = coordinators.filter((id) => timers.nowUs - (this.#lostUs.get(id) ?? timers.nowUs) >= FOUNDING_US)
    if (!hasLostDisk || 2 * lost.length <= coordinators.length) return
    const why = `${lost.join(' and ')} lost their disks, so no coordinator can be elected: wipe and restart all of ${coordinators.join(' ')}`
    end({ outcome: 'fail', code: 'failed', why })
  }

  receive(from: EndpointId, raw: unknown): void {
    const { coordinators, spec, timers, end } = this.#options
    if (from !== coordinators[this.#turn % coordinators.length]) return
    const told = parseForClient(raw)
    if (told === null) {
      // One that does not decide says so; another one may.
      const { request, lostDisk } = (raw ?? {}) as Readonly<Record<string, unknown>>
      if (request === spec.request) this.#refused(from, lostDisk === true)
      return
    }
    if (told.request !== spec.request) return
    this.#heardUs = timers.nowUs
    this.#lostUs.clear()
    this.#execution ??= told.execution
    if (told.execution !== null && told.execution !== this.#execution) {
      reached(situations.jobRestarted)
      this.#wasRestarted = true
    }
    if (told.state === 'waiting') return
    this.#isOver = true
    const { runs = 0, tasks = 0 } = told.counts
    const why = this.#wasRestarted ? `the coordinator lost this job and started it again; then: ${told.why}` : told.why
    if (told.state === 'failed') end({ outcome: 'fail', code: 'failed', why, node: from })
    else end({ outcome: 'ok', value: told.value, node: from, note: `${tasks} tasks, ${runs} runs`, facts: told.counts })
  }
}
