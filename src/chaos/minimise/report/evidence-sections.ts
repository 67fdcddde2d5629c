/** The sections of a bug report that state the failure and prove it. Each is whole here; the report shortens them. */

import { APP_SETTINGS } from '../../../application/app-spec.ts'
import { formatVerdict } from '../../../checkers/explain/verdict-format.ts'
import type { LabEvent, MemberHosts } from '../../../events/event-types.ts'
import { formatRuleState } from '../../../events/rule-state.ts'
import { printCommand, withOptions } from '../../../language/command-parts.ts'
import { packageVersion } from '../../../package.ts'
import type { RuleStateRow } from '../../../protocol/display-types.ts'
import type { FatalLine } from '../../../protocol/fatal-line.ts'
import { PASS_ENV } from '../../../protocol/program-environment.ts'
import { sharedSetting } from '../../../report/sharing/foreign-commands.ts'
import { plural } from '../../../util/plural.ts'
import { type FailureSite, formatSeconds } from './failure-site.ts'
import { faultsInForce } from './faults-in-force.ts'
import type { Finding } from './finding.ts'
import { stackOf } from './log-excerpts.ts'
import { filledLines, type Section } from './report-section.ts'
import { type BugReportInput, type Mask, maskedLines } from './report-text.ts'
import type { ReportedLab } from './reported-lab.ts'

/** The settings of real servers that say nothing about how the servers behave. */
const LAB_SETTINGS = ['bin', 'keep-data', PASS_ENV, ...APP_SETTINGS.map(({ name }) => name)]
const LABEL_WIDTH = 12
const LIST_WIDTH = 200

export function headlineSection({ check, why, cause }: Finding, { onset }: FailureSite, mask: Mask): Section {
  const lines = maskedLines(
    [`${check}: ${why}`, ...(cause === undefined ? [] : [`Cause: ${cause}`]), ...(onset === undefined ? [] : [onset])],
    mask,
  )
  return { lines: lines.flatMap((line) => filledLines(line.split(' '))), keepsEnd: true }
}

/** The rows that a reader needs most come first. */
export function systemSection({ recording, lab }: BugReportInput, site: FailureSite, events: readonly LabEvent[], mask: Mask): Section {
  const { mode, settings } = recording
  // A default of the lab or of a service file need not be the server's, so the reader cannot know it.
  const own = mode.faults?.transport === 'tcp' ? mode.settings.map(({ name }) => name).filter((name) => !LAB_SETTINGS.includes(name)) : []
  const stated = { ...Object.fromEntries(own.map((name) => [name, settings[name]])), ...lab.script.settings }
  const hosts = (events.find(({ type }) => type === 'started')?.hosts ?? {}) as Readonly<Record<string, MemberHosts>>
  const isOfApplication = (name: string): boolean => mode.driver !== undefined && name.startsWith('app')
  const run = lab.result.simulated === undefined ? 'run on real processes' : 'simulated run'
  const rows: (readonly [label: string, parts: readonly string[]])[] = [
    ['system', [`${mode.name}, ${plural(Number(settings.nodes), 'node')}`]],
    ['version', mode.driver === undefined ? [] : [lab.result.serverVersion ?? 'unknown']],
    ['tested by', [`splitbrain ${packageVersion()}, Node ${process.version}, ${process.platform} ${process.arch}`]],
    ['evidence', [lab.isShrunk ? `from one ${run} of the shrunk lab` : 'from the original run']],
    ...lab.trials.map(([name, text]) => [name, [text]] as const),
    ['trigger', triggersOf(lab)],
    ['faults', faultsRow(events, site.momentsNs[0])],
    [
      'settings',
      Object.entries(stated).map(([name, value]) => `${name}=${isOfApplication(name) ? sharedSetting(name, value ?? '') : value}`),
    ],
    ['addresses', Object.entries(hosts).map(([id, { real, front }]) => `${id} ${real} (proxy ${front})`)],
  ]
  const lines = rows.flatMap(([label, parts]) =>
    filledLines(maskedLines(parts, mask), LIST_WIDTH, '; ').map((line, at) => (at === 0 ? label : '').padEnd(LABEL_WIDTH) + line),
  )
  return { heading: 'System', lines }
}

/** Returns each wait for a step of the servers, with the faults that follow it at once. */
function triggersOf({ script: { steps } }: ReportedLab): string[] {
  return steps.flatMap((step, at) => {
    const later = steps.slice(at + 1)
    const end = later.findIndex(({ role }) => role !== 'fault')
    const faults = (end === -1 ? later : later.slice(0, end)).map(({ command }) => printCommand(command))
    return step.role === 'wait' && faults.length > 0
      ? `${faults.join(', ')} after ${printCommand(withOptions(step.command, { within: undefined }))}`
      : []
  })
}

function faultsRow(events: readonly LabEvent[], atNs: number): string[] {
  const faults = faultsInForce(events, atNs)
  if (faults === null) return []
  const [first = 'none', ...rest] = faults
  return [`in force at ${formatSeconds(atNs)}: ${first}`, ...rest]
}

export function stackSection(fatal: FatalLine | undefined, isWhole: boolean, mask: Mask): Section {
  // The excerpt is masked before lines are removed, since a secret may have several.
  const masked = fatal && { ...fatal, line: mask(fatal.line), excerpt: mask(fatal.excerpt) }
  const lines = masked === undefined ? [] : isWhole ? masked.excerpt.split('\n') : stackOf(masked)
  return { heading: 'The log at the failure', lines }
}

export function proofSection({ verdict }: Finding, mask: Mask): Section {
  const lines = verdict === undefined || verdict.witness.length === 0 ? [] : formatVerdict(verdict, { namesNodes: true }).slice(1)
  return {
    heading: 'The operations that prove it',
    about: 'The node is the one that answered, or else the one that was asked.',
    lines: maskedLines(lines, mask),
    keepsEnd: true,
  }
}

export function stateSection(events: readonly LabEvent[], mask: Mask): Section {
  const broken = events.find(({ type, state }) => type === 'broken' && Array.isArray(state) && state.length > 0)
  const lines =
    broken === undefined ? [] : [`${broken.rule}: ${broken.why}`, '', ...formatRuleState(broken.state as readonly RuleStateRow[])]
  return { heading: 'The state that broke the rule', lines: maskedLines(lines, mask) }
}

export function errorsSection({ result }: ReportedLab, mask: Mask): Section {
  const errors = (result.clientErrors ?? []).map(({ count, text }) => `${count} × ${text}`)
  return { heading: "The clients' errors", lines: maskedLines(errors, mask) }
}
