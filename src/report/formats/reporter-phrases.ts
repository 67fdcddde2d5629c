/** Text fragments shared by the reporters: durations, stalls, incidents and failure details. */

import type { Verdict } from '../../checkers/checker.ts'
import { formatHistoryTime } from '../../checkers/explain/value-format.ts'
import { formatCycle } from '../../checkers/explain/verdict-format.ts'
import type { LabEvent } from '../../events/event-types.ts'
import { plural } from '../../util/plural.ts'
import { caveatOf } from '../caveats.ts'
import type { CaseResult, CheckResult, CommandResult, Dilation, HealthSpan, HostLoss, Incident, Stall, SuiteResult } from '../result.ts'
import { significantStalls } from '../stalls.ts'
import { causeLines } from './explanation-text.ts'
import { answerForReport } from './failed-answer.ts'

const LAST_EVENTS = 10

/** Formats as `250ms`, `3.0s` or `2m 5s`. Rounds before splitting into minutes, so that `60s` never appears. */
export function formatReportDuration(ms: number): string {
  if (Math.round(ms) < 1000) return `${Math.round(ms)}ms`
  const tenths = Math.round(ms / 100)
  if (tenths < 600) return `${(tenths / 10).toFixed(1)}s`
  const seconds = Math.round(ms / 1000)
  return `${Math.floor(seconds / 60)}m ${seconds % 60}s`
}

/** Formats how long each health state lasted, in order: `healthy 3.0s | degraded 6.1s | unhealthy 4.2s`. */
export function formatHealthTimeline(healthTimeline: readonly HealthSpan[]): string {
  return healthTimeline.map((one) => `${one.state} ${(one.ms / 1000).toFixed(1)}s`).join(' | ')
}

export function eventLine(event: LabEvent): string {
  return `# +${formatHistoryTime(event.time)} ${event.text ?? event.type}`
}

/**
 * Formats up to `max` of the latest events that have a text. Host stalls are listed elsewhere, and would crowd out the other events here.
 */
export function eventLines(events: readonly LabEvent[], max: number): readonly string[] {
  return events
    .filter(({ type, text }) => text !== undefined && type !== 'stall')
    .slice(-max)
    .map((event) => (event.type === 'exit' ? withoutLog(eventLine(event)) : eventLine(event)))
}

/** Removes the end of a process's log from the text of its exit. The incident shows that log. */
export function withoutLog(text: string): string {
  return text.replace(/(?:[.;] [^.;\n]*:)?\n.*/s, '')
}

/** Formats a check's verdict. A violation that the lab expected is labelled so, since a success mark beside `invalid` would confuse. */
export function formatCheckVerdict({ verdict, passed, excused }: Pick<CheckResult, 'verdict' | 'passed' | 'excused'>): string {
  if (excused) return `${verdict}, as is expected with the injected faults`
  return passed && verdict === 'invalid' ? 'invalid, as this lab expects' : verdict
}

/** Like `formatCheckVerdict`, with what a pass leaves open. */
export function formatVerdictWithCaveat(check: CheckResult): string {
  const caveat = caveatOf(check)
  return `${formatCheckVerdict(check)}${caveat === undefined ? '' : `, but ${caveat}`}`
}

export function describeStall({ ms, stopped }: Stall): string {
  return stopped === true ? `the lab was stopped for ${formatReportDuration(ms)}` : `the machine stalled ${Math.round(ms)} ms`
}

export function stallLine(stall: Stall): string {
  return `${describeStall(stall)} (${stall.where}, +${formatHistoryTime(stall.time)})`
}

export function dilationLine({ waitedMs, pace, reachedFloor }: Dilation): string {
  const floor = reachedFloor ? '; at times it could not slow down enough' : ''
  return `lab time waited ${formatReportDuration(waitedMs)} for the busy machine, and ran at ${pace} of real time${floor}`
}

/** The maximum number of host stalls to list; a busy host can produce hundreds. */
const MAX_STALLS = 3

export function stallLines(stalls: readonly Stall[]): readonly string[] {
  const significant = significantStalls(stalls)
  const longest = [...significant].sort((a, b) => b.ms - a.ms).slice(0, MAX_STALLS)
  const others = significant.length - longest.length
  const lines = significant.filter((stall) => longest.includes(stall)).map(stallLine)
  return others === 0 ? lines : [...lines, `and ${plural(others, 'more stall')}, all shorter`]
}

export function incidentTitle({ kind }: Incident): string {
  if (kind === 'log') return 'no log has a fatal line'
  return kind === 'death' ? 'no node dies by itself' : 'no worse than the faults allow'
}

export function incidentLine({ time, kind, text, lastFault }: Incident): string {
  if (lastFault !== undefined) return `after "${lastFault}" (+${formatHistoryTime(time)}), ${text}`
  const summary = kind === 'death' ? withoutLog(text) : text
  const cause = kind === 'death' ? ', and no command of the lab explains it' : ''
  return `${summary} (+${formatHistoryTime(time)})${cause}${text.slice(summary.length)}`
}

/** Returns a title, reason and line number for a suite that was interrupted or timed out, or null if it ran to the end. */
export function describeEarlyEnd(suite: SuiteResult): { readonly title: string; readonly why: string; readonly line: number } | null {
  const at = commandAtEarlyEnd(suite)
  const line = at?.line ?? 1
  const where = at === null ? '' : `: ${at.text}`
  switch (suite.cut) {
    case 'none':
      return null
    case 'interrupted':
      return { title: 'not interrupted', why: `the run was interrupted${where}`, line }
    case 'time-limit':
      return { title: 'within the time limit', why: `the lab reached its time limit${where}`, line }
  }
}

export function commandAtEarlyEnd({ cases }: Pick<SuiteResult, 'cases'>): { readonly line: number; readonly text: string } | null {
  const running = cases.flatMap(({ file, status, commands }) => {
    const command = status === 'passed' || status === 'skipped' ? abortedCommand(commands) : null
    return command === null ? [] : [{ line: command.line, text: `${file}:${command.line}  ${command.command} was running` }]
  })
  return running.at(-1) ?? null
}

/**
 * Returns the command that was running when a block was aborted, which is the last one that did not pass. Any earlier command that did not
 * pass was running in the background.
 */
export function abortedCommand(commands: readonly CommandResult[]): CommandResult | null {
  return commands.findLast(({ passed }) => !passed) ?? null
}

export function hostLossLine(losses: readonly HostLoss[]): string | null {
  if (losses.length === 0) return null
  const sum = losses.reduce((all, { datagrams }) => all + datagrams, 0)
  return `this machine dropped ${sum} datagrams that no injected fault explains (${losses.map((one) => `${one.where} ${one.datagrams}`).join(', ')})`
}

/**
 * Returns the command that made the block fail. That is not always the first failed command in the list: an earlier one may have run in the
 * background and failed only later.
 */
export function failedCommand({ commands, failedIndex }: CaseResult): CommandResult | null {
  return (failedIndex === undefined ? commands.find(({ passed }) => !passed) : commands[failedIndex]) ?? null
}

/** Returns the check whose violation made the block fail, through `check` or `expect`. A block keeps the event of its last check. */
export function failedCheck(result: CaseResult): { readonly name: string; readonly verdict: Verdict } | null {
  const event = result.status === 'failed' ? result.events.findLast(({ type }) => type === 'check') : undefined
  const { name = '', verdict } = (event ?? {}) as { readonly name?: string; readonly verdict?: Verdict }
  const command = failedCommand(result)
  return verdict?.verdict === 'invalid' && command !== null && foundViolation(command, name) ? { name, verdict } : null
}

function foundViolation({ verdicts = [] }: CommandResult, check: string): boolean {
  return verdicts.some(({ name, verdict }) => name === check && verdict === 'invalid')
}

/** Returns the file and line of the command that failed, or of the block itself if no command failed. */
export function failureLocation(result: CaseResult): { readonly file: string; readonly line: number } {
  return { file: result.file, line: failedCommand(result)?.line ?? result.line }
}

export function failureSummary(result: CaseResult): string {
  if (result.why !== null) return result.why
  const command = failedCommand(result)
  return command === null ? result.status : `${command.command}: ${answerForReport(command)}`
}

export function failureLines(result: CaseResult, suite: Pick<SuiteResult, 'reproduce'>): readonly string[] {
  const command = failedCommand(result)
  const lines: string[] = []
  if (command !== null) {
    lines.push(`command   ${command.command}`)
    // That a step should answer `ok` goes without saying, and an explanation needs the room.
    if (command.expected !== null || result.cause === undefined) lines.push(...hangingIndent('expected  ', command.expected ?? 'ok'))
    lines.push(...hangingIndent('actual    ', answerForReport(command)))
    // The answer of `check` has the edges already, and that of `expect` is one line.
    const verdict = command.actual.includes('\n') ? undefined : failedCheck(result)?.verdict
    if (verdict !== undefined) lines.push(...formatCycle(verdict).map((line) => `        ${line}`))
  }
  const why = command === null ? result.why : whyBeyondAnswer(result.why, command)
  if (why !== null) lines.push(...hangingIndent('why       ', why))
  const responsible = failedCheck(result)?.verdict.responsible
  if (responsible !== undefined) lines.push(`cause     ${responsible.name}. ${responsible.effect}`)
  lines.push(...stallLines(result.stalls))
  const events = eventLines(result.events, LAST_EVENTS)
  if (result.cause !== undefined) lines.push(...causeLines(result.cause))
  else if (events.length > 0) lines.push('last events', ...events.map((event) => `  ${event}`))
  lines.push(`again     ${suite.reproduce}`)
  return lines
}

/** Returns what a block's reason adds to the answer that is printed above it; null if nothing. */
function whyBeyondAnswer(why: string | null, { command, actual, failure }: CommandResult): string | null {
  if (why === null || why.endsWith(actual)) return null
  // The reason may word the status and the code differently.
  const sentence = failure?.reason
  if (!sentence || !why.startsWith(`${command}: `) || !why.includes(sentence)) return why
  return why.slice(why.lastIndexOf(sentence) + sentence.length).replace(/^; /, '') || null
}

function hangingIndent(label: string, text: string): readonly string[] {
  return text.split('\n').map((line, at) => (at === 0 ? label : ' '.repeat(label.length)) + line)
}
