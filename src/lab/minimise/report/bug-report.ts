/** Writes the Markdown text about a finding that a user pastes into an issue tracker. All that others wrote stands in code blocks. */

import { join } from 'node:path'
import { formatVerdict } from '../../../checkers/explain/verdict-format.ts'
import { checkers } from '../../../checkers/registry.ts'
import type { LabEvent, MemberHosts } from '../../../events/event-types.ts'
import { formatRuleState } from '../../../events/rule-state.ts'
import { packageVersion } from '../../../package.ts'
import { APP_SETTINGS } from '../../../protocol/application/app-spec.ts'
import type { RuleStateRow } from '../../../protocol/display-types.ts'
import { fatalLineOf } from '../../../protocol/fatal-line.ts'
import { alignColumns } from '../../../util/aligned-columns.ts'
import { shellQuote } from '../../../util/io/command-hint.ts'
import { plural } from '../../../util/plural.ts'
import { type Recording, readLines } from '../recording/recording.ts'
import { isLogged, type Violation } from '../violation.ts'
import type { Finding } from './finding.ts'
import { REPORT_FOLDER, type ReportFolder } from './report-folder.ts'
import { type BugReportInput, block, type Mask, maskerOf } from './report-text.ts'
import type { ReportedLab } from './reported-lab.ts'
import { TOLD_EVENTS, timeLineSections } from './time-line.ts'

/** The settings of real servers that say nothing about how the servers behave. */
const LAB_SETTINGS = ['bin', 'keep-data', ...APP_SETTINGS.map(({ name }) => name)]
/** What a reader who does not know the tool must be told about a command of the lab. */
const COMMAND_MEANINGS = {
  partition: 'Its `partition` holds back all bytes between the two sides, and closes no connection. `heal` ends it.',
  cut: 'Its `cut` holds back all bytes on the named links, until `heal`.',
  kill: 'Its `kill` is a SIGKILL.',
  sleep: 'Its `sleep` is a SIGSTOP, and `wake` a SIGCONT.',
  link: 'Its `link` delays or impairs the traffic between the two sides.',
  disconnect: 'Its `disconnect` resets the connections between the two sides, and refuses new ones until `heal`.',
  act: 'Its `act` runs one of the `actions` of the service file. The lab does not wait for a command that ends in `&`.',
  leave: 'Its `leave` and `join` run those commands of the service file. The node loses its data between them.',
  powercut: "Its `powercut` is a SIGKILL, after which it removes from the server's files data that were not synced to the disk.",
}

const NEEDS_MASKED_LINES =
  'The folder needs the masked lines: without them, the lab may fail for another reason. Write them again with passwords of your own. In the service file, `{password}` gives a new one for each run, which programs get as `SPLITBRAIN_PASSWORD`.'

/** Call it while the folder of the lab's example still exists. */
export async function bugReport(input: BugReportInput, finding: Finding, attached: ReportFolder | null): Promise<string> {
  const { recording, lab } = input
  const { result } = lab
  const folder = result.folder ?? ''
  const mask = maskerOf(input, folder, attached?.credentials)
  const events = await readLines<LabEvent>(join(folder, 'events.jsonl'), ({ type }) => type === 'started' || TOLD_EVENTS.includes(type))
  const paragraphs = [
    ...introduction(finding, lab, mask),
    '## System',
    block(systemLines(recording, lab, result.serverVersion), mask),
    ...repeatSection(input, attached, mask),
    ...trialsSection(lab),
    ...logSection('## The log at the failure', lab.violation, events, mask),
    ...proofSection(finding, mask),
    ...stateSection(events, mask),
    ...errorsSection(lab, mask),
    ...addressSection(events, mask),
    ...(await timeLineSections(folder, finding.witness, events, mask)),
    ...(await othersSection(input, maskerOf(input, input.runFolder, attached?.credentials))),
  ]
  return `${paragraphs.join('\n\n')}\n`
}

function introduction({ check, why, cause }: Finding, { script }: ReportedLab, mask: Mask): string[] {
  const demand = checkers.get(check)?.help
  return [
    '# A failure that Splitbrain found',
    block([`${check}: ${why}`, ...(cause === undefined ? [] : [`Cause: ${cause}`])], mask),
    'Splitbrain is a test tool. It starts a cluster, sends it requests, injects faults, and checks the answers.',
    ...(demand === undefined ? [] : [`What this check expects: ${demand}.`]),
    ...Object.entries(COMMAND_MEANINGS).flatMap(([name, text]) => (script.steps.some(({ command }) => command.name === name) ? text : [])),
  ]
}

function repeatSection({ recording, lab, labText }: BugReportInput, attached: ReportFolder | null, mask: Mask): string[] {
  const command = `splitbrain run ${shellQuote(attached?.labFile ?? lab.file)}${lab.flags}`
  const howTo =
    attached === null
      ? [`Save this lab as \`${lab.file}\` in the project's folder, and run \`${command}\`.`]
      : folderParagraphs(attached, command, mask)
  return [
    '## How to repeat it',
    ...howTo,
    'In the lab, `n1` is a node, `c1` a client, `l1` a client of the `load`, and `rest` the other nodes. `as=` names the client that sends a request, and `via=` the node that it asks. A `*` accepts any answer; the checks at the end decide.',
    `A run takes about ${Math.ceil(lab.result.ms / 1000)} s, and exits with 1 if it finds a failure. Compare that with the one above. It exits with 3 if a program is missing.`,
    block([(attached?.labText ?? labText).trimEnd()], mask, 'markdown'),
    ...(recording.reproduce === null
      ? []
      : [
          lab.isShrunk ? 'The lab was shrunk from a longer run of this command.' : 'The lab has the commands of one run of this command.',
          block([recording.reproduce], mask, 'sh'),
        ]),
    ...(attached === null
      ? []
      : ['The lab names this service file, which says how the server is started.', block([attached.serviceText.trimEnd()], mask, 'yaml')]),
  ]
}

function folderParagraphs({ files, leftOut, setup, install }: ReportFolder, command: string, mask: Mask): string[] {
  const rows = [...files.map(({ path, note = '' }) => [path, note]), ...leftOut.map(({ path, why }) => [path, `not included: ${why}`])]
  return [
    `Install the server, Node and Splitbrain, and run this command in the folder \`${REPORT_FOLDER}\`, which comes with this text. Splitbrain is not in npm's registry: ask the sender of this report for the address of its repository. In a clone of that, run \`npm ci\`, and then write \`node CLONE/bin/splitbrain.js\` for \`splitbrain\`.`,
    ...(install.length === 0 ? [] : ['The service file installs the server with the first line.']),
    block([...install, [...setup, command].join(' && ')], mask, 'sh'),
    'The folder has the files that the service file and the lab name, and those that they name.',
    block(
      alignColumns(rows, () => false),
      mask,
    ),
    ...(files.some(({ isMasked }) => isMasked) ? [NEEDS_MASKED_LINES] : []),
  ]
}

function trialsSection(lab: ReportedLab): string[] {
  const rows = lab.trials.map(([name, text]) => `- ${name}: ${text}`)
  const run = lab.result.simulated === undefined ? 'run on real processes' : 'simulated run'
  return ['## How often it fails', rows.join('\n'), `The evidence is from ${lab.isShrunk ? `one ${run} of this lab` : 'the original run'}.`]
}

function logSection(heading: string, violation: Violation, events: readonly LabEvent[], mask: Mask): string[] {
  const same = events.flatMap((event) => fatalLineOf(event) ?? []).filter(({ signature }) => signature === violation.kind)
  // The last event of a line has the most of what followed it.
  const fatal = same.findLast(({ line }) => line === same[0]?.line)
  return fatal === undefined || !isLogged(violation) ? [] : [heading, block([fatal.excerpt], mask)]
}

async function othersSection({ others, runFolder }: BugReportInput, mask: Mask): Promise<string[]> {
  if (others.length === 0) return []
  const events = await readLines<LabEvent>(join(runFolder, 'events.jsonl'), (event) => fatalLineOf(event) !== undefined)
  const describe = (other: Violation): string[] => [
    block([`${other.check}: ${other.why}`], mask),
    ...logSection('Its log:', other, events, mask),
  ]
  return ['## What else the original run had', ...others.flatMap(describe)]
}

function proofSection({ verdict }: Finding, mask: Mask): string[] {
  if (verdict === undefined || verdict.witness.length === 0) return []
  return [
    '## The operations that prove it',
    'The node is the one that answered, or else the one that was asked.',
    block(formatVerdict(verdict, { namesNodes: true }).slice(1), mask),
  ]
}

function stateSection(events: readonly LabEvent[], mask: Mask): string[] {
  const broken = events.find(({ type, state }) => type === 'broken' && Array.isArray(state) && state.length > 0)
  if (broken === undefined) return []
  const rows = formatRuleState(broken.state as readonly RuleStateRow[])
  return ['## The state that broke the rule', block([`${broken.rule}: ${broken.why}`, '', ...rows], mask)]
}

function addressSection(events: readonly LabEvent[], mask: Mask): string[] {
  const hosts = events.find(({ type }) => type === 'started')?.hosts as Readonly<Record<string, MemberHosts>> | undefined
  if (hosts === undefined) return []
  const rows = [['node', 'listens on', 'is reached at'], ...Object.entries(hosts).map(([id, { real, front }]) => [id, real, front])]
  return [
    '## Addresses',
    'A proxy, which injects the network faults, stands before each node.',
    block(
      alignColumns(rows, () => false),
      mask,
    ),
  ]
}

function errorsSection({ result }: ReportedLab, mask: Mask): string[] {
  const errors = (result.clientErrors ?? []).map(({ count, text }) => `${count} × ${text}`)
  return errors.length === 0 ? [] : ["## The clients' errors", block(errors, mask)]
}

function systemLines({ mode, settings }: Recording, { script }: ReportedLab, serverVersion: string | undefined): string[] {
  // A default of the lab or of a service file need not be the server's, so the reader cannot know it.
  const own = mode.faults?.transport === 'tcp' ? mode.settings.map(({ name }) => name).filter((name) => !LAB_SETTINGS.includes(name)) : []
  const stated = { ...Object.fromEntries(own.map((name) => [name, settings[name]])), ...script.settings }
  const changed = Object.entries(stated).map(([name, value]) => `${name}=${value}`)
  const version = serverVersion ?? 'unknown'
  return [
    `system      ${mode.name}, ${plural(Number(settings.nodes), 'node')}`,
    ...(mode.driver === undefined ? [] : [`version     ${version}`]),
    `settings    ${changed.join('\n            ')}`,
    `tested by   splitbrain ${packageVersion()}, Node ${process.version}, ${process.platform} ${process.arch}`,
  ]
}
