/** Executes the option `for=`, which ends a fault, a load or chaos after a time. */

import type { ParsedCommand } from '../../../language/command-ast.ts'
import { partsOf } from '../../../language/command-parts.ts'
import { parseLine } from '../../../language/parser/command-parser.ts'
import { messageOf } from '../../../util/error-message.ts'
import { beginChange, changeKindOf, scheduleChange } from '../../context/changes.ts'
import type { CommandScope, RunningGenerator, TimeLimit } from '../../context/command-context.ts'
import type { CommandOutcome } from '../../run/command-outcome.ts'
import type { ReversibleFault } from '../../run/undo-stack.ts'
import type { LabPort } from '../lab-interface.ts'
import { runAndReport } from '../scheduling-commands.ts'

/** Runs a command, and schedules the end of what it began. The end comes even if the lab block has ended, and `reset` cancels it. */
export async function withTimeLimit(
  lab: LabPort,
  scope: CommandScope,
  { forMs, text }: ParsedCommand,
  execute: (scope: CommandScope) => Promise<CommandOutcome>,
): Promise<CommandOutcome> {
  if (forMs === undefined) return execute(scope)
  const timeLimit: TimeLimit = { ms: forMs, begun: [] }
  const outcome = await execute({ ...scope, timeLimit })
  for (const begun of timeLimit.begun) {
    const isFault = 'reverse' in begun
    const kind = isFault ? 'repair' : (changeKindOf(scope.run, begun.stop) ?? 'repair')
    const unschedule = scheduleChange(scope, kind, `the end of ${text}`)
    const unlist = isFault ? listTimedFault(scope, text, begun, forMs) : null
    if (!isFault)
      scope.run.injected.timers.set(begun.stop.name, { text, endNs: scope.run.clock.nowNs() + forMs * 1e6, isRunning: begun.isRunning })
    void scope.run.clock.delay(forMs, scope.run.ending).then(async () => {
      unschedule()
      unlist?.()
      if (!scope.run.ending.aborted) await (isFault ? endFault(lab, scope, begun) : stopGenerator(lab, scope, begun))
    })
  }
  return outcome
}

/** Returns the function that takes the fault off the list. */
function listTimedFault({ run }: CommandScope, text: string, fault: ReversibleFault, forMs: number): () => void {
  const timed = { text, fault, endNs: run.clock.nowNs() + forMs * 1e6 }
  run.injected.timedFaults.add(timed)
  return () => run.injected.timedFaults.delete(timed)
}

async function endFault(lab: LabPort, scope: CommandScope, fault: ReversibleFault): Promise<void> {
  const { run } = scope
  const beganNs = run.clock.nowNs()
  const endChange = beginChange(scope, 'repair', `the end of ${fault.text}`, fault)
  run.injected.undoStack.remove(fault)
  try {
    const reversal = await lab.always.duringFault(fault.reverse())
    endChange(reversal === null ? null : 'repair')
    if (reversal === null) return
    const { text, command } = reversal
    const parsed = parseLine(command, { mode: run.mode })
    const fields = parsed.ok ? run.record.faultPairing.record('undone', partsOf(parsed.command)) : {}
    run.events.emit('undone', `${fault.text} ended: ${text}`, { command, ...fields, beganNs })
  } catch (error) {
    endChange('repair')
    if (!run.ending.aborted) run.events.emit('note', `could not end ${fault.text}: ${messageOf(error)}`)
  }
}

async function stopGenerator(lab: LabPort, scope: CommandScope, { isRunning, stop }: RunningGenerator): Promise<void> {
  if (isRunning()) await runAndReport(scope, stop, scope.run.ending, (command, signal) => lab.perform(command, signal, scope))
}
