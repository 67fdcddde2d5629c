/** Writes the Markdown text about a shrunk lab that a user pastes into an issue tracker. All that others wrote stands in code blocks. */
import { readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { parseDocument, visit } from 'yaml'
import { formatVerdict } from '../../../checkers/explain/verdict-format.ts'
import { credentialsOfRun } from '../../../drivers/run-credentials.ts'
import type { LabEvent } from '../../../events/event-types.ts'
import { readTextFile } from '../../../lab/suites/encoding-aware-file.ts'
import { packageVersion } from '../../../package.ts'
import { APP_SETTINGS } from '../../../protocol/application/app-spec.ts'
import { loginSecretsOf } from '../../../protocol/application/credential-search.ts'
import type { Variables } from '../../../protocol/application/credentials.ts'
import type { CheckResult } from '../../../report/result.ts'
import { attempt } from '../../../util/attempt.ts'
import { printableOutput } from '../../../util/io/program-output.ts'
import { plural } from '../../../util/plural.ts'
import { Secrets } from '../../../util/secrets.ts'
import { printCommand } from '../../language/command-parts.ts'
import { type Recording, readLines } from '../recording/recording.ts'
import type { FailedReplay } from '../replayer.ts'
import type { TriedLab } from '../trials.ts'
import { type LogExcerpt, logExcerpts, type Period } from './log-excerpts.ts'
import { runFlagsOf, trialRows } from './trial-phrases.ts'

/** The time before the first fault or operation that matters, and after the last, from which logs are quoted. */
const MARGIN_NS = 500_000_000
/** GitHub takes 65,536 characters for an issue. These bounds keep the logs of a usual cluster well below that. */
const MAX_LOG_LINES = 150
const MIN_LINES_OF_LOG = 10
const MAX_EVENT_LINES = 40
const MAX_LINE_CHARACTERS = 300
const TOLD_EVENTS = ['fault', 'undone', 'node', 'exit', 'broken', 'always']
/** The settings of real servers that say nothing about how the servers behave. */
const LAB_SETTINGS = ['bin', 'keep-data', ...APP_SETTINGS.map(({ name }) => name)]
/** What a reader who does not know the tool must be told about a command of the lab. */
const COMMAND_MEANINGS = {
  kill: 'Its `kill` is a SIGKILL.',
  sleep: 'Its `sleep` is a SIGSTOP, and `wake` a SIGCONT.',
  powercut: "Its `powercut` is a SIGKILL, after which it removes from the server's files data that were not synced to the disk.",
}

export interface BugReportInput {
  readonly recording: Recording
  readonly lab: TriedLab
  readonly labText: string
  readonly project: string
  readonly inherited: Variables
}

type Mask = (text: string) => string

/** Call it while the folder of the lab's example still exists. */
export async function bugReport(input: BugReportInput): Promise<string> {
  const { recording, lab } = input
  const { result } = lab.example
  const folder = result.folder ?? ''
  const mask = maskerOf(input, folder)
  const events = await readLines<LabEvent>(join(folder, 'events.jsonl'), ({ type }) => type === 'started' || TOLD_EVENTS.includes(type))
  const period = periodOf(lab.example, events)
  const paragraphs = [
    ...introduction(lab, mask),
    '## System',
    block(systemLines(recording, lab, result.serverVersion), mask),
    ...repeatSection(input, mask),
    ...trialsSection(lab),
    ...proofSection(lab.example, mask),
    ...errorsSection(lab.example, mask),
    ...eventsSection(toldEvents(events, period), mask),
    ...logSections(await logExcerpts(folder, period), mask),
  ]
  return `${paragraphs.join('\n\n')}\n`
}

function introduction({ example, failing }: TriedLab, mask: Mask): string[] {
  const { check, why } = example.violation
  const responsible = verdictOf(example)?.responsible
  const cause = responsible === undefined ? [] : [`Cause: ${responsible.effect}`]
  return [
    '# A failure that Splitbrain found',
    block([`${check}: ${why}`, ...cause], mask),
    'Splitbrain is a test tool. It starts a cluster, sends it requests, injects faults, and checks the answers.',
    ...Object.entries(COMMAND_MEANINGS).flatMap(([name, text]) =>
      failing.script.steps.some(({ command }) => command.name === name) ? text : [],
    ),
  ]
}

function repeatSection({ recording, lab, labText }: BugReportInput, mask: Mask): string[] {
  const ofLab = [
    '## How to repeat it',
    `Save this lab as \`minimal.md\` in the project's folder, and run \`splitbrain run minimal.md${runFlagsOf(lab)}\`. A \`*\` accepts any answer; the checks at the end decide.`,
    block([labText.trimEnd()], mask, 'markdown'),
    ...(recording.reproduce === null
      ? []
      : ['The lab was shrunk from a longer run of this command.', block([recording.reproduce], mask, 'sh')]),
  ]
  const service = serviceFileOf(recording)
  if (service === undefined) return ofLab
  const about =
    'The lab names this service file, which says how the server is started. The client and any scripts that it names are not included.'
  return [...ofLab, about, block([service.trimEnd()], mask, 'yaml')]
}

function trialsSection(lab: TriedLab): string[] {
  const rows = trialRows(lab).map(([name, text]) => `- ${name}: ${text}`)
  const run = lab.example.result.simulated === undefined ? 'run on real processes' : 'simulated run'
  return ['## How often it fails', rows.join('\n'), `What follows is from one ${run} of this lab.`]
}

function proofSection(example: FailedReplay, mask: Mask): string[] {
  const verdict = verdictOf(example)
  if (verdict === undefined || verdict.witness.length === 0) return []
  return ['## The operations that prove it', block(formatVerdict(verdict).slice(1), mask)]
}

function errorsSection({ result }: FailedReplay, mask: Mask): string[] {
  const errors = (result.clientErrors ?? []).map(({ count, text }) => `${count} × ${text}`)
  return errors.length === 0 ? [] : ["## The clients' errors", block(errors, mask)]
}

function eventsSection(told: string, mask: Mask): string[] {
  return told === '' ? [] : ['## Events around the violation', shortenedBlock(told, mask, MAX_EVENT_LINES)]
}

function logSections(logs: readonly LogExcerpt[], mask: Mask): string[] {
  const maxLines = Math.max(MIN_LINES_OF_LOG, Math.floor(MAX_LOG_LINES / logs.length))
  return logs.flatMap(({ id, text }) => [`## Log of ${id}`, shortenedBlock(text, mask, maxLines)])
}

function verdictOf({ result, violation }: FailedReplay): CheckResult | undefined {
  return result.checks.find(({ name }) => name === violation.check)
}

function serviceFileOf({ mode: { driver, source } }: Recording): string | undefined {
  if (driver !== 'service' || source === undefined) return undefined
  return attempt(() => withoutComments(readTextFile(source.path).text))
}

/** Only the values of a service file are searched for credentials, so a password in a comment would have no mask. */
function withoutComments(yaml: string): string {
  // The failsafe schema keeps a value such as `007` as it is written.
  const document = parseDocument(yaml, { schema: 'failsafe' })
  const noComments = { comment: null, commentBefore: null }
  Object.assign(document, noComments)
  visit(document, { Node: (_key, node) => void Object.assign(node, noComments) })
  return document.toString({ lineWidth: 0 })
}

function systemLines({ mode, settings }: Recording, { failing }: TriedLab, serverVersion: string | undefined): string[] {
  // A default of the lab or of a service file need not be the server's, so the reader cannot know it.
  const own = mode.faults?.transport === 'tcp' ? mode.settings.map(({ name }) => name).filter((name) => !LAB_SETTINGS.includes(name)) : []
  const stated = { ...Object.fromEntries(own.map((name) => [name, settings[name]])), ...failing.script.settings }
  const changed = Object.entries(stated).map(([name, value]) => `${name}=${value}`)
  const version = serverVersion ?? 'unknown'
  return [
    `system      ${mode.name}, ${plural(Number(settings.nodes), 'node')}`,
    ...(mode.driver === undefined ? [] : [`version     ${version}`]),
    `settings    ${changed.join('\n            ')}`,
    `tested by   splitbrain ${packageVersion()}, Node ${process.version}, ${process.platform} ${process.arch}`,
  ]
}

/** Returns the time from the first fault or operation of the proof until the violation. */
function periodOf({ violation }: FailedReplay, events: readonly LabEvent[]): Period {
  const ofWitness = violation.witness.map(({ time }) => time)
  const noticed = events.find(({ type, reason }) => type === 'broken' || type === 'always' || reason === 'crashed')
  const toNs = ofWitness.at(-1) ?? noticed?.time ?? events.at(-1)?.time ?? 0
  const fromNs = Math.min(ofWitness[0] ?? toNs, events.find(({ type }) => type === 'fault')?.time ?? toNs)
  return { fromNs: fromNs - MARGIN_NS, toNs: toNs + MARGIN_NS }
}

function toldEvents(events: readonly LabEvent[], { fromNs, toNs }: Period): string {
  const lines = events.flatMap(({ time, type, text, command }) => {
    const told = text ?? command
    return type === 'started' || told === undefined || time < fromNs || time > toNs
      ? []
      : `${(time / 1e6).toFixed(1).padStart(8)} ms  ${told}`
  })
  return lines.join('\n')
}

/** The returned function also hides the local paths, which name the user. */
function maskerOf({ recording, lab, project, inherited }: BugReportInput, folder: string): Mask {
  const credentials = credentialsOfRun(inherited, recording)
  for (const { command } of lab.failing.script.steps) credentials.addFromCommand(printCommand(command))
  const password = attempt(() => readFileSync(join(folder, 'password'), 'utf8').trim()) || null
  const secrets = new Secrets(password, loginSecretsOf(recording.settings), credentials.index)
  const places = [
    [folder, 'RUN'],
    [project, '.'],
    [homedir(), '~'],
  ]
  const named = places.filter(([path = '']) => path.length > 1)
  return (text) => named.reduce((masked, [path = '', name = '']) => withoutPath(masked, path, name), printableOutput(text, secrets))
}

/** Replaces the path where it is whole: `/app` is no part of `/application`. */
function withoutPath(text: string, path: string, name: string): string {
  const isInName = (at: number): boolean => /\w/.test(text[at] ?? '')
  return text.replaceAll(path, (found, at: number) => (isInName(at - 1) || isInName(at + found.length) ? found : name))
}

function block(lines: readonly string[], mask: Mask, language = 'text'): string {
  return codeBlock(mask(lines.join('\n')), language)
}

function shortenedBlock(text: string, mask: Mask, maxLines: number): string {
  const lines = mask(text).trimEnd().split('\n')
  return codeBlock(shortened(lines, maxLines).join('\n'), 'text')
}

/** Keeps the first and the last lines. Call it after masking, so that no secret is cut. */
function shortened(lines: readonly string[], maxLines: number): string[] {
  const half = Math.floor(maxLines / 2)
  const kept =
    lines.length <= maxLines ? lines : [...lines.slice(0, half), `… ${lines.length - 2 * half} more lines`, ...lines.slice(-half)]
  return kept.map((line) => (line.length > MAX_LINE_CHARACTERS ? `${line.slice(0, MAX_LINE_CHARACTERS)}…` : line))
}

/** The fence is longer than any run of backticks in the text, so the text cannot end its block (CommonMark, section 4.5). */
function codeBlock(text: string, language: string): string {
  const longest = (text.match(/`+/g) ?? []).reduce((most, { length }) => Math.max(most, length), 2)
  const fence = '`'.repeat(longest + 1)
  return `${fence}${language}\n${text}\n${fence}`
}
