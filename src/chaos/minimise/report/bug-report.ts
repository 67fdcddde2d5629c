/**
 * Writes the Markdown text about a finding that a user pastes into an issue tracker, and the files that have what it leaves out. All that
 * others wrote stands in code blocks.
 */

import { checkers } from '../../../checkers/registry.ts'
import { collectEvents } from '../../../events/stored/event-reader.ts'
import { errorsSection, headlineSection, proofSection, stackSection, stateSection, systemSection } from './evidence-sections.ts'
import { failureSiteOf, type RunRecord } from './failure-site.ts'
import type { Finding } from './finding.ts'
import { readLogs } from './node-logs.ts'
import { LINES_OF_OTHERS, otherFindings } from './other-findings.ts'
import { actionsIn, hasWord } from './recorded-actions.ts'
import { commandSection, filesSection, labSection } from './repeat-section.ts'
import type { ReportFolder } from './report-folder.ts'
import { filledLines, MAX_LINE_CHARACTERS, render, type Section } from './report-section.ts'
import { applicationCopiesOf, type BugReportInput, maskerOf } from './report-text.ts'
import { allEntries, formatEntries, TOLD_EVENTS, timeLineOf } from './time-line.ts'
import { TimeLineExcerpt } from './time-line-excerpt.ts'

/** Two printed pages. */
const MAX_REPORT_LINES = 150
/** The most lines in the block of each section. The time line gets what these leave. */
const MAX_LINES = { headline: 5, system: 11, proof: 20, errors: 3, others: 2, command: 4, lab: 40, files: 9 }
const DETAILS_FILE = 'evidence-details.md'
const TIME_LINE_FILE = 'evidence-time-line.txt'
const READ_EVENTS = new Set([...TOLD_EVENTS, 'started', 'cluster', 'check', 'answer', 'scheduled'])

/** What a reader who does not know the tool must be told about a command of the lab. */
const COMMAND_MEANINGS = {
  partition: 'Its `partition` holds back all bytes between the two sides, and closes no connection. `heal` ends it.',
  isolate: 'Its `isolate` cuts all network links of a node, until `heal`.',
  cut: 'Its `cut` holds back all bytes on the named links, until `heal`.',
  kill: 'Its `kill` is a SIGKILL.',
  sleep: 'Its `sleep` is a SIGSTOP, and `wake` a SIGCONT.',
  link: 'Its `link` delays or impairs the traffic between the two sides.',
  disconnect: 'Its `disconnect` resets the connections between the two sides, and refuses new ones until `heal`.',
  act: 'Its `act` runs one of the `actions` of the service file. The lab does not wait for a command that ends in `&`.',
  await: 'Its `await log` waits until a node logs a line with this text.',
  restart: 'Its `restart` is a SIGKILL and a new start.',
  recover: 'Its `recover` ends all faults.',
  leave: 'Its `leave` and `join` run those commands of the service file. The node loses its data between them.',
  powercut: "Its `powercut` is a SIGKILL, after which it removes from the server's files data that were not synced to the disk.",
}

/** The same for the values of `as=`. A command with one of these does not have its usual meaning. */
const MANNER_MEANINGS = {
  graceful: 'With `as=graceful`, it stops a server by its stop signal, usually SIGTERM, and waits for the exit.',
  rolling:
    'Its `restart as=rolling` stops one server after another by its stop signal, usually SIGTERM, starts it, and waits until it serves.',
}

export interface BugReport {
  readonly text: string
  /** All files of its folder. */
  readonly files: ReportFolder['files']
}

/** Call it while the folder of the lab's example still exists. */
export async function bugReport(input: BugReportInput, finding: Finding, attached: ReportFolder | null): Promise<BugReport> {
  const { lab } = input
  const folder = lab.result.folder ?? ''
  const mask = maskerOf(input, folder, attached?.credentials)
  const record = await readRecord(folder)
  const site = failureSiteOf(lab.violation, finding, record)
  const logs = await readLogs(folder, site.momentsNs, mask, applicationCopiesOf(input))
  const timeLine = await timeLineOf(folder, record, finding.witness, logs, mask, applicationCopiesOf(input))
  const labText = mask(attached?.labText ?? input.labText)

  const headline = headlineSection(finding, site, mask)
  const system = systemSection(input, site, record.events, mask)
  const proofs = [proofSection(finding, mask), stateSection(record.events, mask)]
  const errors = errorsSection(lab, mask)
  const original = input.others.length === 0 || folder === input.runFolder ? record : await readRecord(input.runFolder)
  const others = await otherFindings(input, original, maskerOf(input, input.runFolder, attached?.credentials))
  const command = commandSection(input, attached, mask)

  const evidence = [
    { path: TIME_LINE_FILE, content: textOf(formatEntries(allEntries(timeLine))), note: 'all faults, actions and lines of the logs' },
    ...logs.map(({ id, lines }) => ({ path: `evidence-${id}.log`, content: textOf(lines.map(({ text }) => text)) })),
  ]
  const details = { path: DETAILS_FILE, content: '', note: 'the other sections of this text, in full' }
  const ofLab = attached?.files ?? [{ path: lab.file, content: labText, note: 'the lab, with masks for its secrets and local paths' }]
  const files = filesSection([details, ...ofLab, ...evidence], attached?.leftOut ?? [], mask)
  const whole = [headline, system, stackSection(site.fatal, true, mask), ...proofs, errors, ...others.details, command, files]

  const opening = [
    ...['# A failure that Splitbrain found', ''],
    ...render(headline, MAX_LINES.headline),
    ...[...introduction(finding, input), ''],
    ...render(system, MAX_LINES.system),
    ...renderProofs([stackSection(site.fatal, false, mask), ...proofs]),
  ]
  const [ofCommand, ofFiles] = [render(command, MAX_LINES.command), render(files, MAX_LINES.files)]
  const words = [finding.verdict?.key ?? [], namedActions(finding, record)].flat()
  const excerpt = new TimeLineExcerpt({ timeLine, site, words, fatalLine: site.fatal && mask(site.fatal.line) })

  // The last line is empty, and is not written.
  let room = MAX_REPORT_LINES + 1 - opening.length - ofCommand.length - ofFiles.length
  const ifItFits = (lines: string[]): string[] => {
    if (room - lines.length < excerpt.leastLines) return []
    room -= lines.length
    return lines
  }
  const withLogs = ifItFits(render(others.withLogs, LINES_OF_OTHERS))
  const ofOthers = withLogs.length > 0 ? withLogs : ifItFits(render(others.headlines, MAX_LINES.others))
  const shortLab = ifItFits(renderIfShort(labSection(labText)))
  const ofErrors = ifItFits(render(errors, MAX_LINES.errors))
  return {
    text: [...opening, ...excerpt.lines(room), ...ofErrors, ...ofOthers, ...ofCommand, ...shortLab, ...ofFiles].join('\n'),
    // A file of the project comes last, so that it replaces one of ours with the same name.
    files: [{ ...details, content: whole.flatMap((section) => render(section)).join('\n') }, ...evidence, ...ofLab],
  }
}

async function readRecord(folder: string): Promise<RunRecord> {
  const ids = new Set<string>()
  const events = await collectEvents(folder, (event) => {
    if (event.type === 'faces' && Array.isArray(event.ids)) for (const id of event.ids) ids.add(id)
    return READ_EVENTS.has(event.type) || event.isOfOperator === true
  })
  return { events, ids: [...ids], actions: actionsIn(events, [...ids]) }
}

function namedActions({ why }: Finding, { actions }: RunRecord): string[] {
  return [...new Set(actions.flatMap(({ name }) => name ?? []))].filter((name) => hasWord(why, name))
}

function introduction({ check }: Finding, { lab: { script } }: BugReportInput): string[] {
  const demand = checkers.get(check)?.help
  const used = script.steps.map(({ command: { name, options } }) => (Object.hasOwn(MANNER_MEANINGS, options.as ?? '') ? options.as : name))
  const sentences = [
    'Splitbrain is a test tool. It starts a cluster, sends it requests, injects faults, and checks the answers.',
    ...Object.entries({ ...COMMAND_MEANINGS, ...MANNER_MEANINGS }).flatMap(([word, text]) => (used.includes(word) ? text : [])),
    ...(demand === undefined ? [] : [`What this check expects: ${demand}.`]),
  ]
  return filledLines(sentences.join(' ').split(' '))
}

/** A finding seldom has more than one kind of proof. If it has, they share the lines. */
function renderProofs(sections: readonly Section[]): string[] {
  const present = sections.filter(({ lines }) => lines.length > 0)
  return present.flatMap((section) => render(section, Math.floor(MAX_LINES.proof / present.length)))
}

/** A lab that is cut would not run, so the report has all of it or nothing. */
function renderIfShort(lab: Section): string[] {
  const isShort = lab.lines.length <= MAX_LINES.lab && lab.lines.every(({ length }) => length <= MAX_LINE_CHARACTERS)
  return isShort ? render(lab) : []
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('')
}
