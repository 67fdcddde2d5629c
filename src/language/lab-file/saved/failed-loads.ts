/** Finds the loads of a session of which no request succeeded. A lab must say that it expects this. */
import type { ParsedCommand } from '../../command-ast.ts'
import type { SavedStep, SessionEnd } from './session-types.ts'

/** For each load that was never served: the step before which it first failed, or the number of steps for the end. */
export function firstFailuresOfLoads(steps: readonly SavedStep[], end: SessionEnd | undefined): ReadonlySet<number> {
  const failures = new Set<number>()
  let first: number | null = null
  for (const [i, seen] of [...steps.map(({ entry }) => entry.seen), ...(end === undefined ? [] : [end.seen])].entries()) {
    first = seen?.hasFailedLoad === true ? (first ?? i) : null
    const command = steps[i]?.command
    if (first === null || command === undefined || !startsLoad(command)) continue
    failures.add(first)
    first = null
  }
  return first === null ? failures : failures.add(first)
}

export function startsLoad(command: ParsedCommand): boolean {
  return command.name === 'load' && command.change.kind === 'start'
}
