/** Finds what the text of a lab cannot test, without running it. */
import { appSpecOf } from '../../protocol/application/app-spec.ts'
import { hasUnwatchedJob } from '../../protocol/application/background-jobs.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { LabWarning } from '../../report/warning.ts'
import { formatDuration } from '../../util/units.ts'
import type { LabBlock, LabRun } from '../language/lab-file/lab-file-types.ts'

export function scriptWarnings({ parts }: LabRun): LabWarning[] {
  const blocks = parts.filter((part): part is LabBlock => part.kind === 'lab')
  const hasCommand = blocks.some(({ steps }) => steps.some(({ command }) => command.name !== 'nothing'))
  return hasCommand ? blocks.flatMap(lateCommands) : [{ code: 'empty-lab', message: 'this lab has no command. Write each one after "> "' }]
}

export function applicationWarnings({ driver }: Mode, settings: Settings): LabWarning[] {
  const commands = driver === undefined ? [] : (appSpecOf(settings)?.commands ?? [])
  if (!commands.some(({ line }) => line !== null && hasUnwatchedJob(line))) return []
  const message =
    'the application starts a process with "&", and the lab would not see its crash. Name each command: start: { web: node server.js, worker: node worker.js }'
  return [{ code: 'unwatched-process', message }]
}

/** Finds each `at` whose time the waits before it have already passed. */
function lateCommands({ steps }: LabBlock): LabWarning[] {
  const warnings: LabWarning[] = []
  let earliestMs = 0
  for (const { command, line } of steps) {
    if (command.name === 'at' && command.ms < earliestMs) {
      const message = `"${command.text}" runs late: the commands before it take ${formatDuration(earliestMs)} or more. "at" counts from the start of the block`
      warnings.push({ code: 'late-command', message, line })
    }
    if (command.background) continue
    if (command.name === 'reset') earliestMs = 0
    if (command.name === 'wait') earliestMs += command.ms
    if (command.name === 'at') earliestMs = Math.max(earliestMs, command.ms)
  }
  return warnings
}
