/** The state of a user's or lab file's session: variables, marks, pending commands and the transcript. It outlives a `reset`. */

import type { Assumption } from '../../cluster/health/limit-evidence.ts'
import { typeOfNodeEvent } from '../../events/node-event-type.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import type { SeenCluster } from '../../language/lab-file/saved/session-types.ts'
import { DEFAULT_LEADER_LABELS } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { LabNote, LabWarning } from '../../report/warning.ts'
import type { Baseline } from '../run/history-queries.ts'
import type { ValueRange } from '../run/ranges.ts'
import { AddedWaits } from './added-waits.ts'
import { BackgroundWork } from './background-work.ts'
import { ContinuedWatches } from './continued-watches.ts'
import { UnusedNames } from './unused-names.ts'

export type VariableValue = readonly EndpointId[] | string | number | null

export interface TranscriptLine {
  readonly text: string
  readonly startNs: number
  /** The speed of lab time when the command started. */
  readonly speed: number
  endNs: number | null
  answer: Answer | null
  /** The cluster when the command started. Absent for a line of a lab file. */
  readonly seen?: SeenCluster | undefined
}

export interface CountBaseline extends Baseline {
  /** Number of datagrams that had been delivered between nodes when this baseline was taken. */
  messages: number
  readonly elections: number
  readonly faults: number
  /** Names of the commands used since the block began, for `expect not used restart`. */
  readonly used: Set<string>
}

export interface PendingCommand {
  /** The command's client; null if it is not a client operation. */
  readonly client: EndpointId | null
  readonly work: Promise<unknown>
}

export interface RefutedClaim {
  readonly text: string
  readonly line: number | undefined
  /** The rest of a sentence about the claim. */
  readonly why: string
}

export interface AssumedClaim {
  readonly text: string
  readonly line: number | undefined
  readonly assumption: Assumption
}

interface EndingRun {
  readonly history: { events(): EventColumns }
  readonly faultWatch: { finish(): Promise<readonly LabWarning[]> }
}

export type ScheduleKind = 'every' | 'fault'

export class Session {
  readonly patience: number
  readonly variables = new Map<string, VariableValue>()
  /** The ranges of the variables whose values are not known exactly. */
  readonly ranges = new Map<string, ValueRange | undefined>()
  /**
   * The numeric variables kept from before the last `reset`. The transcript starts at that reset, so it lacks the `let` commands that
   * defined them.
   */
  measured: ReadonlyMap<string, number> = new Map()
  transcript: TranscriptLine[] = []
  /** The timestamp of each client's latest commit. The entry for null is that of the commit that was answered last. */
  readonly commitTimestamps = new Map<EndpointId | null, string | number>()
  /** Where the session tested less than it seems to. The list outlives a `reset`. */
  readonly warnings: LabWarning[] = []
  readonly notes: LabNote[] = []
  /** The lines of the lab file that stand below the comment `# may have no effect`. */
  readonly linesThatMayHaveNoEffect = new Set<number>()
  addedWaits = new AddedWaits()
  /** The checks that the lab has said are violated on the current cluster, with `expect not` or with an expected answer. */
  readonly statedViolations = new Set<string>()
  /** When a claim or an expected answer was last judged on the current cluster. */
  lastJudgedNs: number | null = null
  /** Whether a claim or an expected answer was judged on any cluster. */
  hasJudged = false
  /** The claims on health that rest on the lab's prediction, by their text and line. */
  readonly assumedClaims = new Map<string, AssumedClaim>()
  readonly continuedWatches = new ContinuedWatches()
  /** The claims that passed, and that a write of the lab or a continued watch has refuted since. */
  readonly refutedClaims: RefutedClaim[] = []
  /** The write that is testing the assumed claims beside the lab's commands. */
  trialWrite: Promise<void> | null = null
  /** Set if the session is a test. The lab then waits and sends requests for missing evidence, which would surprise a person. */
  isTest = false
  /** Set while a student plays the lab as a lesson. */
  isPlayed = false
  /** Set while the `check` block of an exercise or challenge runs. */
  isCheckBlock = false
  readonly background = new BackgroundWork()
  readonly unusedNames = new UnusedNames()
  readonly pending = new Set<PendingCommand>()
  /** The start of the current block, from which `at 3s` counts. */
  blockNs = 0
  /** The start of the health timeline that `expect ribbon` tests: the lab's start or the last `mark`. A new block does not restart it. */
  markNs = 0
  /** Number of elections in the whole session. The field `faults` is the same total for faults. */
  elections = 0
  faults = 0
  /** When the current cluster had its latest election. */
  lastElectionNs = Number.NEGATIVE_INFINITY
  /** Whether the lab has neither acted nor waited since the counters started from zero. */
  isIdleSinceMark = false
  mark: CountBaseline = { ns: 0, messages: 0, elections: 0, faults: 0, used: new Set() }
  readonly #blockMarks: CountBaseline[] = []
  #used: Set<string> = this.mark.used
  readonly #scheduled = new Map<AbortController, ScheduleKind>()

  constructor(patience: number) {
    this.patience = patience
  }

  /**
   * Starts a lab block, from which `expect` counts afresh. Returns the baseline of the counts, so that a later `check` block can use it
   * too.
   */
  beginBlock(ns: number, messages: number): CountBaseline {
    this.blockNs = ns
    this.mark = { ns, messages, elections: this.elections, faults: this.faults, used: new Set() }
    this.#used = this.mark.used
    this.#blockMarks.push(this.mark)
    this.isIdleSinceMark = true
    return this.mark
  }

  /**
   * Starts an exercise's `check` block. Its counts start from the student's `todo` block, but its own commands do not count as used by the
   * student.
   */
  beginCheck(todoMark: CountBaseline, ns: number): void {
    this.blockNs = ns
    this.mark = todoMark
    this.isIdleSinceMark = false
    this.#used = new Set()
  }

  /** Adds a warning, unless its line already has one of this kind. Without a line, only an equal message is a repetition. */
  warn(warning: LabWarning): void {
    const { code, line } = warning
    const isAllowed = code === 'fault-never-struck' && line !== undefined && this.linesThatMayHaveNoEffect.has(line)
    if (isAllowed) addOnce(this.notes, { ...warning, code: 'fault-without-effect' })
    else addOnce(this.warnings, warning)
  }

  /** Warns about background work that has not succeeded, unused names and faults without effect. Call it when the cluster's history ends. */
  async warnOfUntested({ history, faultWatch }: EndingRun): Promise<void> {
    // `# may have no effect` covers a fault that met nothing, and not one that never ran.
    for (const warning of this.background.takeWarnings()) addOnce(this.warnings, warning)
    for (const warning of this.unusedNames.takeWarnings(history.events())) this.warn(warning)
    for (const claim of this.assumedClaims.values()) if (!claim.assumption.isConfirmed) this.warn(unconfirmedWarning(claim))
    this.assumedClaims.clear()
    for (const warning of await faultWatch.finish()) this.warn(warning)
  }

  /** Records that a claim or an expected answer has held. */
  noteJudged(atNs: number): void {
    this.lastJudgedNs = atNs
    this.hasJudged = true
  }

  /** Returns a function that takes the use back, for a command that is then refused. */
  noteUsed(command: string, staysIdle = false): () => void {
    const used = this.#used
    const wasUsed = used.has(command)
    used.add(command)
    this.isIdleSinceMark &&= staysIdle
    return () => void (wasUsed || used.delete(command))
  }

  /** Implements `mark`: restarts the counts and the health timeline, but keeps the set of used commands. */
  setMark(ns: number, messages: number): void {
    this.markNs = ns
    this.isIdleSinceMark = true
    this.mark = { ns, messages, elections: this.elections, faults: this.faults, used: this.mark.used }
  }

  /** Counts faults and elections, and notes an unmeasured wait. `elected` is the event type with which the mode's nodes announce leadership. */
  onEvent(event: LabEvent, elected = DEFAULT_LEADER_LABELS.event): void {
    if (event.type === 'fault') this.faults += 1
    if (event.code === 'slow-handler' && event.isWaitKnown === false)
      this.notes.push({
        code: 'unmeasured-wait',
        message: `${event.text}. This system does not tell how much of it was a wait for a processor`,
      })
    if (event.type !== 'node' || typeOfNodeEvent(event) !== elected) return
    this.elections += 1
    this.lastElectionNs = event.time
  }

  /** Registers scheduled work. `stopRepeating` or `cancelScheduledFaults` aborts the returned controller. */
  schedule(scheduleKind: ScheduleKind): AbortController {
    const controller = new AbortController()
    this.#scheduled.set(controller, scheduleKind)
    return controller
  }

  endSchedule(controller: AbortController): void {
    this.#scheduled.delete(controller)
  }

  /** Stops all `every` loops, and returns how many there were. */
  stopRepeating(): number {
    return this.#stop('every')
  }

  /** Cancels the faults that `after` has scheduled, so that they do not strike after a `recover`. Returns how many there were. */
  cancelScheduledFaults(): number {
    return this.#stop('fault')
  }

  #stop(scheduleKind: ScheduleKind): number {
    const stopped = [...this.#scheduled].flatMap(([controller, kind]) => (kind === scheduleKind ? [controller] : []))
    for (const controller of stopped) {
      controller.abort()
      this.#scheduled.delete(controller)
    }
    return stopped.length
  }

  /** Adjusts the session to a new cluster: zeroes times and message counts, and clears the transcript and all non-numeric variables. */
  forgetRun(): void {
    this.stopRepeating()
    // Keep numeric variables, so that a lab can compare measurements of the old and the new cluster.
    this.measured = new Map([...this.variables].filter((entry): entry is [string, number] => typeof entry[1] === 'number'))
    this.variables.clear()
    for (const [name, value] of this.measured) this.variables.set(name, value)
    this.transcript = []
    this.commitTimestamps.clear()
    this.statedViolations.clear()
    this.lastJudgedNs = null
    this.blockNs = 0
    this.markNs = 0
    this.lastElectionNs = Number.NEGATIVE_INFINITY
    for (const mark of [...this.#blockMarks, this.mark]) {
      mark.ns = 0
      mark.messages = 0
    }
  }

  forgetAll(): void {
    this.variables.clear()
    this.forgetRun()
    this.#blockMarks.length = 0
    this.warnings.length = 0
    this.notes.length = 0
    this.linesThatMayHaveNoEffect.clear()
    this.refutedClaims.length = 0
    this.hasJudged = false
    this.addedWaits = new AddedWaits()
    this.elections = 0
    this.faults = 0
    this.mark = { ns: 0, messages: 0, elections: 0, faults: 0, used: new Set() }
  }
}

function addOnce<T extends LabWarning | LabNote>(list: T[], entry: T): void {
  const { code, line, message } = entry
  const isRepeated = (known: T): boolean => known.code === code && known.line === line && (line !== undefined || known.message === message)
  if (!list.some(isRepeated)) list.push(entry)
}

function unconfirmedWarning({ text, line, assumption }: AssumedClaim): LabWarning {
  const message =
    `"${text}" holds only by the lab's prediction (${assumption.why}), and no operation has confirmed it. ` +
    'Add a write that fails under this fault, without via=, options or a timeout under 1s'
  return { code: 'stale-evidence', message, ...(line !== undefined && { line }) }
}
