/** One path through a simulated run. It keeps every described step, so that moving along it needs no replay. */

import { setImmediate as nextTask } from 'node:timers/promises'
import type { PendingTimer, RuleStatus, Step } from '../events/step-types.ts'
import { type EndpointId, STREAMS, type Stream } from '../protocol/machine.ts'
import type { RunRefusal } from '../sim/runner/refusal-log.ts'
import type { SimViolation } from '../sim/runner/run-violation.ts'
import { DescribedRun } from '../sim/schedule/described-run.ts'
import type { Choice, Schedule } from '../sim/schedule/schedule.ts'
import { ScheduleRun } from '../sim/schedule/schedule-run.ts'
import type { SimulatedMode } from '../sim/simulation.ts'
import type { Json } from '../util/exact-json.ts'

/** The rules are judged at every step of a run up to this length, since the cost of judging grows with the history. */
const MAX_FULLY_JUDGED_STEPS = 300
/** How often the rules of a longer run are judged. */
const CHECKPOINTS = 25
/** Long work lets the event loop run after this many steps, so that ctrl-c can stop it. */
const STEPS_PER_TASK = 100

/** The protocol and the start state of a run. */
export interface RunStart extends Omit<Schedule, 'choices'> {
  readonly mode: SimulatedMode
  readonly bug?: string | undefined
}

export interface ProcessView {
  readonly id: EndpointId
  readonly isDown: boolean
  /** Whether it is a client that waits for the result of an operation. */
  readonly isBusy: boolean
  readonly state: Json
  readonly timers: readonly PendingTimer[]
  /** The streams that have a disk write in flight. */
  readonly writing: readonly Stream[]
}

/** What is kept of one step. Frame 0 is the start of the cluster, and has no choice. */
export interface Frame {
  readonly choice: Choice | null
  readonly steps: readonly Step[]
  /** The processes that the step may have changed. */
  readonly processes: readonly ProcessView[]
  /** Absent if the rules were not judged after this step. */
  rules?: readonly RuleStatus[]
}

export class Branch {
  readonly start: RunStart
  readonly frames: Frame[]
  /** The violation at the last step. */
  violation: SimViolation | null = null
  /** The refusal at the last step, which leaves the branch without a verdict. */
  refusal: RunRefusal | null = null
  /** Why a choice of the loaded schedule could not be made, for each one that was left out. */
  readonly skipped: string[] = []
  /** The simulator at the last step; null until a step is added, and after `release`. */
  #live: DescribedRun | null = null

  private constructor(start: RunStart, frames: Frame[]) {
    this.start = start
    this.frames = frames
  }

  /** Replays the choices. The branch ends at the first step that shows the schedule's violation. */
  static async load(start: RunStart, choices: readonly Choice[], signal: AbortSignal): Promise<Branch> {
    const stride = choices.length <= MAX_FULLY_JUDGED_STEPS ? 1 : Math.ceil(choices.length / CHECKPOINTS)
    const suspect = await findSuspectChoices(start, choices, stride, signal)
    const live = new DescribedRun(start)
    const branch = new Branch(start, [{ choice: null, steps: live.starts, processes: viewsOf(live, null), rules: live.rules() }])
    branch.#live = live
    branch.violation = live.run.violation
    branch.refusal = live.run.refusal
    for (const [at, choice] of choices.entries()) {
      if (branch.isOver) break
      const whyNot = branch.#append(live, choice)
      if (whyNot !== null) branch.skipped.push(`after step ${branch.length}, ${whyNot}`)
      else if (suspect !== null && at >= suspect.from && live.run.judge()?.invariant === suspect.rule) break
      else if ((at + 1) % stride === 0) branch.#last.rules = live.rules()
      await yieldAt(at, signal)
    }
    branch.#judge(live)
    return branch
  }

  get length(): number {
    return this.frames.length - 1
  }

  /** Whether no step can follow the last one. */
  get isOver(): boolean {
    return this.violation !== null || this.refusal !== null || this.#last.choice?.does === 'recover'
  }

  get #last(): Frame {
    return this.frames[this.length] as Frame
  }

  choices(upTo = this.length): Choice[] {
    return this.frames.slice(1, upTo + 1).flatMap(({ choice }) => choice ?? [])
  }

  /** Returns a new branch with the steps up to `position`. */
  fork(position: number): Branch {
    return new Branch(this.start, this.frames.slice(0, position + 1))
  }

  /** Returns the simulator at the last step, and replays the branch if there is none. */
  async simulator(signal: AbortSignal): Promise<DescribedRun> {
    if (this.#live !== null) return this.#live
    const live = new DescribedRun(this.start)
    for (const [at, choice] of this.choices().entries()) {
      live.step(choice)
      live.steps.length = 0
      await yieldAt(at, signal)
    }
    this.#live = live
    return live
  }

  /** Removes the steps after `length`, which showed no violation. */
  truncate(length: number): void {
    if (length === this.length) return
    this.frames.length = length + 1
    this.refusal = null
    this.release()
  }

  /** Frees the simulator's memory. */
  release(): void {
    this.#live = null
  }

  /** Adds a step, and returns null; or returns why the choice cannot be made. */
  async extend(choice: Choice, signal: AbortSignal): Promise<string | null> {
    const live = await this.simulator(signal)
    const events = live.run.run.history.length
    const unjudged = choice.does === 'invoke' ? live.run.test.workload.whyNotJudged?.(choice.request, choice.client) : null
    const whyNot = unjudged ?? this.#append(live, choice)
    if (whyNot !== null) return whyNot
    const { run } = live
    const mayDiffer = run.isOver || run.run.history.length > events || run.test.checkSafety !== undefined
    if (mayDiffer || this.length <= MAX_FULLY_JUDGED_STEPS) this.#judge(live)
    await yieldAt(this.length, signal)
    return null
  }

  #append(live: DescribedRun, choice: Choice): string | null {
    const step = live.step(choice)
    if (typeof step === 'string') return step
    this.frames.push({ choice, steps: [step], processes: viewsOf(live, step.process) })
    this.violation = live.run.violation
    this.refusal = live.run.refusal
    return null
  }

  #judge(live: DescribedRun): void {
    this.violation = live.run.judge()
    this.#last.rules = live.rules()
  }
}

/**
 * A check of the history does not end a run, so a schedule may go on long after its violation. Returns the violated rule, and the index
 * of the first choice after the last checkpoint at which it held. Returns null if the schedule needs all its choices.
 */
async function findSuspectChoices(
  start: RunStart,
  choices: readonly Choice[],
  stride: number,
  signal: AbortSignal,
): Promise<{ readonly rule: string; readonly from: number } | null> {
  const run = new ScheduleRun(start)
  const violated: (string | undefined)[] = []
  for (let from = 0; from < choices.length && !run.isOver; from += stride) {
    run.apply(choices.slice(from, from + stride))
    violated.push(run.judge()?.invariant)
    await yieldAt(0, signal)
  }
  const rule = violated.at(-1)
  return rule === undefined ? null : { rule, from: (violated.findLastIndex((other) => other !== rule) + 1) * stride }
}

/** Returns the view of one process, or of all. */
function viewsOf(live: DescribedRun, only: EndpointId | null): ProcessView[] {
  return live.run.world.processes
    .filter(({ id }) => only === null || id === only)
    .map(({ id, state, disk }) => ({
      ...{ id, isDown: state === 'down', isBusy: live.run.run.isBusy(id), state: live.stateOf(id), timers: live.timersOf(id) },
      writing: STREAMS.filter((stream) => disk.isWriting(stream)),
    }))
}

/** Lets the event loop run at some steps of a long piece of work. Throws if the work was aborted. */
export async function yieldAt(step: number, signal: AbortSignal): Promise<void> {
  if (step % STEPS_PER_TASK !== 0) return
  await nextTask()
  signal.throwIfAborted()
}
