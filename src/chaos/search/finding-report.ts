/** Writes the Markdown text about a finding of the search that a user pastes into an issue tracker. */

import { formatRuleState } from '../../events/rule-state.ts'
import { MAX_SAVED_STEPS } from '../../events/saved-steps.ts'
import type { Step } from '../../events/step-types.ts'
import { packageVersion } from '../../package.ts'
import { assert } from '../../protocol/assert.ts'
import { printableOutput } from '../../secrets/program-output.ts'
import { Secrets } from '../../secrets/secrets.ts'
import { ruleMeaning } from '../../sim/invariants/rule-meanings.ts'
import { withFewestRequests } from '../../sim/schedule/idle-recovery.ts'
import { type ScheduleInMode, scheduleFileText } from '../../sim/schedule/saved-schedule.ts'
import { sourceLines } from '../../sim/schedule/source-lines.ts'
import { type Conflict, findConflict } from '../../sim/summary/conflict.ts'
import type { TraceSummary } from '../../sim/summary/trace-summary.ts'
import { plural } from '../../util/plural.ts'
import { block, type Mask, withoutPaths } from '../minimise/report/report-text.ts'

const SCHEDULE_NAME = 'finding.schedule'
/** GitHub takes 65,536 characters for an issue. */
const MAX_SCHEDULE_CHARACTERS = 30_000
const MAX_HANDLERS = 6

export interface FindingReportInput {
  readonly failing: ScheduleInMode
  readonly summary: TraceSummary | null
  /** The folder to which the paths of the report are relative. */
  readonly project: string
  /** The command that finds the failure again. */
  readonly again: string
}

export function findingReport({ failing, summary, project, again }: FindingReportInput): string {
  const conflict = findConflict(withFewestRequests(failing))
  assert(conflict !== null, 'a shrunk schedule violates a rule')
  const { mode, bug = 'none' } = failing
  const { invariant, why } = conflict.violation
  const secrets = new Secrets()
  const mask: Mask = (text) => withoutPaths(printableOutput(text, secrets), { [project]: '.' })
  const meaning = ruleMeaning(mode, invariant)
  const system = [
    `system      ${mode.name}${bug === 'none' ? '' : `, with the deliberate bug ${bug}`}`,
    `tested by   splitbrain ${packageVersion()}, Node ${process.version}`,
  ]
  const paragraphs = [
    '# A failure that Splitbrain found',
    block([`${invariant}: ${why}`, ...(meaning === null ? [] : [meaning])], mask),
    'Splitbrain is a test tool. Its simulator runs the code of a protocol, chooses the order of messages, timers and faults, and checks the rules after each step.',
    '## System',
    block(system, mask),
    ...(summary === null ? [] : ['## Summary', block(summary.lines, mask)]),
    ...(conflict.ruleState.length === 0 ? [] : ['## The state that broke the rule', block(formatRuleState(conflict.ruleState), mask)]),
    ...sourceSection(failing, conflict, summary, mask),
    ...repeatSection(failing, project, mask),
    'The steps were shrunk from a longer run of this command.',
    block([again], mask, 'sh'),
  ]
  return `${paragraphs.join('\n\n')}\n`
}

/** The last handlers come first, since the mistake is seldom far from the violation. */
function sourceSection({ mode }: ScheduleInMode, { steps }: Conflict, summary: TraceSummary | null, mask: Mask): string[] {
  const named: readonly Step[] =
    summary === null ? steps.slice(-1) : [...steps.filter(({ number }) => summary.steps.includes(number)), ...summary.recovery]
  const calls = named.flatMap(({ handlers }) => handlers).filter(({ source }) => source !== undefined)
  const distinct = new Map(calls.toReversed().map((call) => [call.source, call]))
  const excerpts = [...distinct.values()].slice(0, MAX_HANDLERS).map((call) => block(sourceLines(call, mode), mask))
  return excerpts.length === 0
    ? []
    : ['## Source', 'These handlers ran, the last one first. The mistake may also be in a function that they call.', ...excerpts]
}

function repeatSection(failing: ScheduleInMode, project: string, mask: Mask): string[] {
  const { length } = failing.schedule.choices
  const text = length > MAX_SAVED_STEPS ? null : scheduleFileText(failing, project)
  const commands = `\`splitbrain run ${SCHEDULE_NAME}\` exits with 1 while the rule is broken, and \`splitbrain debug ${SCHEDULE_NAME}\` steps through it.`
  if (text === null || text.length > MAX_SCHEDULE_CHARACTERS)
    return [
      '## How to repeat it',
      `The schedule has ${plural(length, 'step')}, and is too long for this text. It is the file \`run.schedule\` beside it.`,
    ]
  return [
    '## How to repeat it',
    `Save this schedule as \`${SCHEDULE_NAME}\` in the project's folder, which must have the protocol's files. ${commands} A line with \`>\` says what the step above it did.`,
    block([text.trimEnd()], mask),
  ]
}
