/** Finds what is wrong with a lab as a test although it parses, so that `run` can refuse it before any cluster starts. */
import { appSpecOf } from '../application/app-spec.ts'
import { hasUnwatchedJob } from '../application/background-jobs.ts'
import { whyConstantAsWritten } from '../lab/expect/warnings/constant-comparison.ts'
import { alternativesOf, isAnyLines } from '../language/answers/expected-line.ts'
import { withNestedCommands } from '../language/command-ast-queries.ts'
import type { LabProblem, LabRun, LabStep } from '../language/lab-file/lab-file-types.ts'
import type { Mode } from '../protocol/mode.ts'
import { specialiseMode } from '../protocol/specialise-mode.ts'
import { whyChangesConfiguration } from './configuration-changes.ts'

export type Mistake = Pick<LabProblem, 'line' | 'message'>

const UNWATCHED_PROCESS =
  'the application starts a process with "&", and the lab would not see its crash. Name each command: start: { web: node server.js, worker: node worker.js }'

export function mistakesOf(labRun: LabRun, mode: Mode): readonly Mistake[] {
  const steps = labRun.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
  if (steps.length === 0) return [{ line: 1, message: 'this lab has no command. Write each one after "> "' }]
  const commands = mode.driver === undefined ? [] : (appSpecOf(labRun.settings)?.commands ?? [])
  const isUnwatched = commands.some(({ line }) => line !== null && hasUnwatchedJob(line))
  return [
    ...(isUnwatched ? [{ line: 1, message: UNWATCHED_PROCESS }] : []),
    ...configurationChanges(labRun, mode, steps),
    ...constantComparisons(specialiseMode(mode, labRun.settings), steps),
    ...steps.flatMap(untestedAnswer),
  ]
}

function configurationChanges(labRun: LabRun, mode: Mode, steps: readonly LabStep[]): Mistake[] {
  return steps.flatMap(({ line, command }) =>
    withNestedCommands(command)
      .flatMap((nested) => whyChangesConfiguration(labRun, { mode, settings: labRun.settings }, nested) ?? [])
      .map((message) => ({ line, message })),
  )
}

/** After a `reset` that changes the cluster the subjects may be others, so the running lab examines those comparisons. */
function constantComparisons(mode: Mode, steps: readonly LabStep[]): Mistake[] {
  const mistakes: Mistake[] = []
  const variables: string[] = []
  for (const { line, command: outer } of steps)
    for (const command of withNestedCommands(outer)) {
      if (command.name === 'reset' && (command.mode !== null || command.settings.length > 0)) return mistakes
      if (command.name === 'let') variables.push(command.variable)
      if (command.name !== 'expect' && command.name !== 'always') continue
      const why = whyConstantAsWritten(command.expectation, mode, variables)
      if (why !== null) mistakes.push({ line, message: `"${command.expectation.text}" cannot fail: ${why}` })
    }
  return mistakes
}

function untestedAnswer({ line, command, expected }: LabStep): Mistake[] {
  if (!expected.some((text) => !isAnyLines(text) && alternativesOf(text).includes('*'))) return []
  return [
    { line, message: `the answer of "${command.text}" is not tested, because the alternative * matches anything. Remove one of them` },
  ]
}
