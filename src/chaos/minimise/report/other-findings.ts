/** The sections of a bug report on the further findings of the original run, each with what its nodes logged. */
import type { Violation } from '../violation.ts'
import { stackSection } from './evidence-sections.ts'
import { failureSiteOf, type RunRecord } from './failure-site.ts'
import { findingOf } from './finding.ts'
import { linesBeforeFailure, logsToQuote } from './log-excerpts.ts'
import { readLogs } from './node-logs.ts'
import type { Section } from './report-section.ts'
import { applicationCopiesOf, type BugReportInput, type Mask, maskedLines } from './report-text.ts'

/** For each node of a finding. */
const LINES_OF_LOG = { report: 3, details: 30 }
/** The lines that all further findings share in the report. */
export const LINES_OF_OTHERS = 12
const HEADING = 'What else the original run had'

export interface OtherFindings {
  readonly headlines: Section
  /** The headlines, each with a few lines of the logs. */
  readonly withLogs: Section
  readonly details: readonly Section[]
}

/** `record` is that of the original run. */
export async function otherFindings(input: BugReportInput, record: RunRecord, mask: Mask): Promise<OtherFindings> {
  const all = await Array.fromAsync(input.others, (other) => evidenceFor(other, input, record, mask))
  return {
    headlines: { heading: HEADING, lines: all.flatMap(({ headline }) => headline) },
    withLogs: { heading: HEADING, lines: all.flatMap(({ headline, brief }) => [...headline, ...brief.map((line) => `  ${line}`)]) },
    details: all.flatMap(({ details }) => details),
  }
}

interface Evidence {
  readonly headline: readonly string[]
  readonly brief: readonly string[]
  readonly details: readonly Section[]
}

async function evidenceFor(violation: Violation, input: BugReportInput, record: RunRecord, mask: Mask): Promise<Evidence> {
  const finding = findingOf({ result: { checks: input.recording.result?.checks ?? [] }, violation })
  const site = failureSiteOf(violation, finding, record)
  const logs = logsToQuote(await readLogs(input.runFolder, site.momentsNs, mask, applicationCopiesOf(input)), site)
  const fatalLine = site.fatal && mask(site.fatal.line)
  const lastLines = (count: number): string[] =>
    logs.flatMap((log) => {
      const lines = linesBeforeFailure(log, fatalLine).slice(0, count)
      return lines.sort((a, b) => a.at - b.at).map(({ text }) => `${log.id}  ${text}`)
    })
  const headline = maskedLines([`${violation.check}: ${violation.why}`], mask)
  const share = Math.floor((LINES_OF_OTHERS / input.others.length - headline.length) / logs.length)
  return {
    headline,
    brief: lastLines(Math.max(0, Math.min(LINES_OF_LOG.report, share))),
    details: [
      { heading: 'Another failure of the original run', lines: [...headline, ...lastLines(LINES_OF_LOG.details)] },
      { ...stackSection(site.fatal, true, mask), heading: 'The log at that failure' },
    ],
  }
}
