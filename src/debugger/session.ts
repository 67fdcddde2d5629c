/** A debugging session: its branches, the current step, and what the user has chosen to see. */

import { type Choice, processOf } from '../sim/schedule/schedule.ts'
import { formatChoice } from '../sim/schedule/schedule-file.ts'
import { UsageError } from '../util/usage-error.ts'
import { Branch, type Frame, type RunStart } from './branch.ts'
import { defaultChoice } from './default-choice.ts'
import type { Expression } from './expression.ts'
import { type Moment, MomentBuilder, messageKey } from './moment.ts'

export interface ListedBranch {
  readonly branch: Branch
  /** Such as `seed 12`, or `from step 7 of branch 1`. */
  readonly origin: string
  /** The branch that it left, and the last step that both share. */
  readonly fork?: { readonly parent: Branch; readonly position: number } | undefined
  /** The step that was current when the branch was last shown. */
  position: number
}

export class DebugSession {
  readonly branches: ListedBranch[] = []
  /** The schedule file that was opened. */
  readonly file: string | undefined
  watches: readonly Expression[] = []
  /** The processes and paths that the state is narrowed to, such as `n1`, `log` or `n1.log`. Empty shows all. */
  shown: readonly string[] = []
  #current: ListedBranch
  #cached: { readonly branch: Branch; readonly builder: MomentBuilder; readonly moment: Moment } | null = null

  constructor(branch: Branch, origin: string, file?: string) {
    this.file = file
    this.#current = { branch, origin, position: 0 }
    this.branches.push(this.#current)
  }

  get branch(): Branch {
    return this.#current.branch
  }

  get start(): RunStart {
    return this.branch.start
  }

  /** The current branch's number, from 1. */
  get branchNumber(): number {
    return this.branches.indexOf(this.#current) + 1
  }

  get position(): number {
    return this.#current.position
  }

  get moment(): Moment {
    const { branch, position } = this
    const cached = this.#cached?.branch === branch ? this.#cached : null
    if (cached?.moment.position === position) return cached.moment
    const builder = cached?.builder ?? new MomentBuilder(branch)
    this.#cached = { branch, builder, moment: builder.at(position) }
    return this.#cached.moment
  }

  goTo(position: number): void {
    this.#current.position = Math.max(0, Math.min(this.branch.length, position))
  }

  switchTo(listed: ListedBranch): void {
    if (listed !== this.#current) this.branch.release()
    this.#current = listed
  }

  add(listed: ListedBranch): void {
    this.branches.push(listed)
    this.switchTo(listed)
  }

  /** Makes a choice at the current step. If the branch goes on with another one, this opens a new branch. */
  async choose(choice: Choice, signal: AbortSignal): Promise<void> {
    const { branch: parent, position } = this
    const next = parent.frames[position + 1]
    if (next === undefined && parent.isOver) throw new UsageError(`the run ends at step ${position}; go back a step to make a choice`)
    if (next !== undefined && isSameChoice(next, choice)) return this.goTo(position + 1)
    const branch = next === undefined ? parent : parent.fork(position)
    const whyNot = await branch.extend(choice, signal)
    if (whyNot !== null) throw new UsageError(whyNot)
    if (branch === parent) this.goTo(position + 1)
    else
      this.add({
        branch,
        origin: `from step ${position} of branch ${this.branchNumber}`,
        fork: { parent, position },
        position: position + 1,
      })
  }

  /** Adds up to `count` steps of a network without faults to the end of the branch. Calls `isDone` after each, and stops if it is true. */
  async extend(count: number, signal: AbortSignal, isDone: (position: number) => boolean = () => false): Promise<void> {
    const { branch } = this
    const builder = new MomentBuilder(branch)
    for (let added = 0; added < count && !branch.isOver; added++) {
      const choice = defaultChoice(builder.at(branch.length))
      if (choice === null || (await branch.extend(choice, signal)) !== null || isDone(branch.length)) return
    }
  }

  /** Continues this branch with the later choices of the branch that it left, as far as they can be made. */
  async replayRest(signal: AbortSignal): Promise<void> {
    const { branch, position, fork, origin } = this.#current
    if (fork === undefined || position <= fork.position)
      throw new UsageError('there is nothing to replay. First go back and open a new branch, with a command such as "drop" or "crash"')
    if (position === branch.length && branch.isOver) throw new UsageError(`the run ends at step ${position}`)
    const own = branch.choices(position)
    const rest = withoutChoices(fork.parent.choices().slice(fork.position), own.slice(fork.position))
    const replayed = await Branch.load(this.start, [...own, ...rest], signal)
    const listed = { branch: replayed, origin: `${origin}, with its later steps`, position: replayed.length }
    if (position < branch.length) return this.add(listed)
    this.branches[this.branchNumber - 1] = listed
    this.switchTo(listed)
  }
}

function isSameChoice({ choice: recorded, processes }: Frame, choice: Choice): boolean {
  if (recorded === null || recorded.does !== choice.does || processOf(recorded) !== processOf(choice)) return false
  // A step of a seed may leave an input unhandled or a write in flight, and is then not what the user asks for.
  if ('batched' in recorded || 'unsynced' in choice || processes.some(({ writing }) => writing.length > 0)) return false
  if (recorded.does === 'recover') return formatChoice(recorded) === formatChoice(choice)
  if ('nth' in recorded && 'nth' in choice) return messageKey(recorded) === messageKey(choice)
  if (recorded.does === 'invoke' && choice.does === 'invoke') return JSON.stringify(recorded.request) === JSON.stringify(choice.request)
  return !('survives' in recorded) && choice.atUs === undefined
}

/** Leaves out every delivery of a message that the user has dropped, and the first delivery of one that the user has delivered. */
function withoutChoices(choices: readonly Choice[], made: readonly Choice[]): Choice[] {
  const keysOf = (does: Choice['does']): Set<string> =>
    new Set(made.flatMap((choice) => (choice.does === does && 'nth' in choice ? [messageKey(choice)] : [])))
  const [dropped, delivered] = [keysOf('drop'), keysOf('deliver')]
  return choices.filter((choice) => choice.does !== 'deliver' || !(dropped.has(messageKey(choice)) || delivered.delete(messageKey(choice))))
}
