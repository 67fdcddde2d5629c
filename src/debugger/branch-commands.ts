/** The commands that list, continue, shrink and save branches. */

import { saveSchedule } from '../sim/schedule/saved-schedule.ts'
import type { Schedule } from '../sim/schedule/schedule.ts'
import { shrinkSchedule } from '../sim/shrinking/schedule-shrinker.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { refusalOf } from '../util/io/output-guard.ts'
import { outputKinds } from '../util/io/output-kinds.ts'
import { plural } from '../util/plural.ts'
import { UsageError } from '../util/usage-error.ts'
import { Branch } from './branch.ts'
import { type Answer, type CommandScope, type DebugCommand, numberOf, takesNothing } from './command-types.ts'

const EXTENSION = '.schedule'

export const BRANCH_COMMANDS: readonly DebugCommand[] = [
  {
    names: ['branch', 'branches'],
    help: [['branches, branch N', 'lists the branches, or goes to one']],
    run({ session }, rest) {
      const lines = session.branches.map(({ branch: { length, violation }, origin }, at) => {
        const end = violation === null ? 'no violation found' : `violates ${violation.invariant}`
        return `${at + 1 === session.branchNumber ? '*' : ' '} ${at + 1}  ${origin}: ${plural(length, 'step')}, ${end}`
      })
      if (rest === '') return { lines }
      const listed = session.branches[numberOf(rest, "a branch's number") - 1]
      if (listed === undefined) throw new UsageError(`there is no branch ${rest}; the last one is ${lines.length}`)
      session.switchTo(listed)
      return { moved: true }
    },
  },
  {
    names: ['replay'],
    help: [['replay', 'repeats the later steps of the old branch on this one, to see if it still fails']],
    async run({ session, signal }, rest) {
      takesNothing('replay', rest)
      await session.replayRest(signal)
      const { violation, skipped } = session.branch
      const end = violation === null ? 'no violation was found' : `this branch violates ${violation.invariant}`
      return { moved: true, lines: [`${end}${skipped.length === 0 ? '' : `; ${plural(skipped.length, 'step')} could not be replayed`}`] }
    },
  },
  {
    names: ['minimise', 'minimize'],
    help: [['minimise', 'opens a branch with only the steps that the violation needs']],
    run(scope, rest) {
      takesNothing('minimise', rest)
      return minimise(scope)
    },
  },
  {
    names: ['save'],
    help: [['save FILE [force]', 'saves this whole branch, for splitbrain debug and splitbrain run']],
    run({ session }, rest) {
      const { branch, start } = session
      const typed = rest.replace(/\s+force$/, '')
      const name = typed.replace(/^(["'])(.*)\1$/, '$2')
      if (name === '') throw new UsageError(`a file name is missing. Example: save bug${EXTENSION}`)
      const file = name.endsWith(EXTENSION) ? name : `${name}${EXTENSION}`
      const isForced = typed !== rest
      const output = { option: 'save', path: file, kind: isForced ? outputKinds.forced : outputKinds.schedule }
      const opened = { paths: isForced || session.file === undefined ? [] : [session.file], role: 'the schedule that is open' }
      const refusal = refusalOf(output, [], opened)
      if (refusal !== null) throw new UsageError(`${refusal}. To overwrite it, type: save ${typed} force`)
      saveSchedule(file, { mode: start.mode, bug: start.bug, schedule: scheduleOf(branch) })

      return { lines: [`saved ${plural(branch.length, 'step')}: ${commandHint(`splitbrain run ${shellQuote(file)}`)}`] }
    },
  },
]

function scheduleOf(branch: Branch): Schedule {
  const { seed, changes } = branch.start
  return { seed, ...(changes !== undefined && { changes }), choices: branch.choices() }
}

/** Ctrl-c ends the search, and the shortest schedule so far is opened. */
export async function minimise({ session, signal, progress }: CommandScope): Promise<Answer> {
  const { branch, branchNumber } = session
  const { mode, bug } = branch.start
  const onProgress = ({ steps }: { readonly steps: number }): void => progress?.(`minimising: ${steps} of ${branch.length} steps are left`)
  const schedule = scheduleOf(branch)
  const shrunk = branch.violation && (await shrinkSchedule({ mode, bug, schedule, signal, onProgress }))
  if (shrunk === null) throw new UsageError('this branch violates no rule, so there is nothing to minimise')
  const { choices, ...start } = shrunk.schedule
  const short = await Branch.load({ mode, bug, ...start }, choices, new AbortController().signal)
  session.add({ branch: short, origin: `branch ${branchNumber}, minimised`, position: short.length })
  const cut = { finished: '', limit: '; the time limit ended the search', aborted: '; the search was stopped' }[shrunk.ended]
  return {
    moved: true,
    lines: [`opened branch ${session.branchNumber}: ${short.length} of ${plural(branch.length, 'step')} are left${cut}`],
  }
}
