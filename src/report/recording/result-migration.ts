/**
 * Adds to a stored result the fields that earlier releases did not write. A new field does not raise the format, so each step adds only
 * what a result lacks. Some steps read sentences of those releases, which can no longer change.
 */

import type { AnswerFailure } from '../../util/answer-failure.ts'
import { minSamplesFor } from '../../util/percentile.ts'
import { closingVerdicts } from '../closing-verdicts.ts'
import { DEFAULT_TABLE_LATENCIES, type Latency, type PeriodFigures } from '../figures.ts'
import type { CaseResult, CommandResult, NamedVerdict, Stall, SuiteResult } from '../result.ts'
import type { StoredFigures } from './stored-figures.ts'

export function migrateSuite<Suite extends SuiteResult & StoredFigures>(suite: Suite): Suite {
  const { cases, stalls } = suite
  return {
    ...withFigures(withHistoryVerdicts(suite)),
    cases: cases.map(migrateCase),
    stalls: stalls.map(withLabTime),
  }
}

/** The releases that did not measure availability did not judge the whole history either. Their final checks stood for that. */
function withHistoryVerdicts<Suite extends SuiteResult & StoredFigures>(suite: Suite): Suite {
  const { requests, checks } = suite
  if (requests === undefined || requests.measuredMs !== undefined) return suite
  const final = checks.map(({ name, verdict }) => ({ name, verdict }))
  return { historyVerdicts: [...closingVerdicts(suite), ...final], ...suite }
}

/** The table had no periods. It counted the requests that were sent, timed reads and writes together, and counted no stale or lost data. */
function withFigures<Suite extends SuiteResult & StoredFigures>(suite: Suite): Suite {
  const { requests, figures, cases } = suite
  if (requests === undefined || figures !== undefined) return suite
  const { total, served, p50Ms, p99Ms } = requests
  const all: Record<string, Latency> = {}
  if (p50Ms !== null && served >= minSamplesFor(0.5)) all.p50 = { ms: p50Ms }
  if (p99Ms !== null && served >= minSamplesFor(0.99)) all.p99 = { ms: p99Ms }
  const whole: PeriodFigures = {
    name: null,
    isPartial: cases.some(({ status }) => status !== 'passed'),
    due: null,
    sent: total,
    served,
    latency: { read: {}, write: {}, all },
    staleReads: { count: null, atLeast: 0 },
    lostWrites: { count: null, atLeast: 0 },
    zones: [],
  }
  return { ...suite, figures: { whole, periods: [], latencies: DEFAULT_TABLE_LATENCIES } }
}

function migrateCase(block: CaseResult): CaseResult {
  const checks = block.events.flatMap(({ type, name }) => (type === 'check' && typeof name === 'string' ? [name] : []))
  const commands = block.commands.map((command) => withVerdicts(withFailure(command), checks))
  return withFailedIndex({ ...block, commands, stalls: block.stalls.map(withLabTime) })
}

/** The reason of a failed block began with the text of the command that failed it. */
function withFailedIndex(block: CaseResult): CaseResult {
  if (block.failedIndex !== undefined) return block
  const failedIndex = block.commands.findIndex(({ passed, command }) => !passed && block.why?.startsWith(`${command}: `))
  return failedIndex < 0 ? block : { ...block, failedIndex }
}

/** The status, the code and the reason of an unsuccessful answer were only in its first line. */
function withFailure(command: CommandResult): CommandResult {
  if (command.failure !== undefined) return command
  const [, status, code, reason] = /^(fail|unknown|refused)(?: ([\w -]+))?: ([^\n]*)/.exec(command.actual) ?? []
  return { ...command, failure: reason === undefined ? null : { status: status as AnswerFailure['status'], code, reason } }
}

/** A command that did not pass named a violated check only in its answer. */
function withVerdicts(command: CommandResult, checks: readonly string[]): CommandResult {
  const { passed, verdicts, actual } = command
  if (passed || verdicts !== undefined) return command
  const violated = [...new Set(checks)].filter((name) => actual.includes(`${name} is invalid`) || actual.includes(`${name}: invalid`))
  return violated.length === 0 ? command : { ...command, verdicts: violated.map((name): NamedVerdict => ({ name, verdict: 'invalid' })) }
}

/** Lab time did not wait for a busy machine, so a stall took as much of it as of the host's time. */
function withLabTime(stall: Stall): Stall {
  return { ...stall, labMs: stall.labMs ?? stall.ms }
}
