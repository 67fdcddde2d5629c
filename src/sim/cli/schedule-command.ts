/** `splitbrain sim --schedule`: replays a schedule file, and prints its steps and its verdict. */

import { NOT_FULLY_SHRUNK } from '../../events/saved-steps.ts'
import { formatStall } from '../../events/stall-text.ts'
import { BRACKETS_LEGEND, formatSteps, hang } from '../../events/step-text.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { explainStall } from '../liveness/stall-explanation.ts'
import { runWithPauses } from '../runner/interruptible.ts'
import type { WarningRule } from '../runner/seed-scope.ts'
import { formatDeparture, runRegressionTest, type SavedRun } from '../schedule/regression-test.ts'
import { describeSchedule, MAX_OUTCOMES } from '../schedule/saved-schedule.ts'
import { printSummary } from './print-summary.ts'
import { type SaveArgs, saveScheduleRun } from './save-run.ts'

export async function runScheduleCommand(args: SavedRun & SaveArgs & WarningRule & { readonly file: string }): Promise<number> {
  const { file, schedule, print } = args
  const result = runRegressionTest(args)
  const made = { ...schedule, choices: result.run.choices }
  const hidden = schedule.choices.length - MAX_OUTCOMES
  const departure = formatDeparture(result).flatMap((line) => hang(line.startsWith(' ') ? '  ' : '', line.trim(), 9))
  const warning = args.shrinkingStopped === true ? [NOT_FULLY_SHRUNK] : []
  const stall = result.violation?.isStall ? await runWithPauses(explainStall({ ...args, schedule: made })) : null
  for (const line of warning) print(line)
  // The steps of the replay are in the words of the file.
  const shown = describeSchedule({ ...args, schedule: { ...made, choices: made.choices.slice(0, result.steps.at(-1)?.number) } })
  const all = [...shown.starts, ...shown.steps]
  const steps = result.violation === null ? all : await printSummary(args, made, all)
  const lines = [
    ...[
      BRACKETS_LEGEND,
      '',
      ...formatSteps(steps, { foldsRetries: true }),
      ...(hidden > 0 ? [`(up to ${hidden} later steps are not shown)`] : []),
      '',
    ],
    ...(departure.length > 0 ? [...departure, ''] : []),
    ...(result.run.test.refusals?.notes ?? []).flatMap((note) => hang('note: ', note, 6)),
    ...hang(result.status.padEnd(9), result.why, 9),
    ...formatStall(stall),
    ...warning,
    `step by step: ${commandHint(`splitbrain debug ${shellQuote(file)}`)}`,
  ]
  for (const line of lines) print(line)
  await saveScheduleRun(args, made, `splitbrain sim --schedule ${shellQuote(file)}`)
  return args.applyWarnings(exit[result.status], result, 'part')
}
