/** Executes the commands that act on the lab session: `help`, `learn`, `reset`, `save` and `run`. */

import { existsSync, realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { checkCanStart } from '../../drivers/registry.ts'
import type { ParsedCommand, SessionCommand, SettingChange } from '../../language/command-ast.ts'
import { ALL_COMMANDS, helpFor } from '../../language/help-text.ts'
import type { SaveResult } from '../../language/lab-file/session-export.ts'
import { allSettings, checkSetting } from '../../language/setting-parser.ts'
import { isZoneSetting } from '../../language/zone-settings.ts'
import { loadMode, ModeLoadError } from '../../modes/load-mode.ts'
import { exitCodeLabel, exitOfRun } from '../../report/exit-codes.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import type { SuiteResult } from '../../report/result.ts'
import { suiteFailures } from '../../report/suite-failures.ts'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { guardOutputs, OutputRefused } from '../../util/io/output-guard.ts'
import { outputKinds } from '../../util/io/output-kinds.ts'
import { isInside } from '../../util/io/path-containment.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { DashboardEndpoint } from '../attach/dashboard-socket.ts'
import type { CommandScope } from '../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, refused, report, unknown } from '../run/command-outcome.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { defaultChanges, optionsFromSettings } from '../run/options-from-settings.ts'
import type { RunOptions } from '../run/run-options.ts'
import { runChecksBeforeSave } from './checks-before-save.ts'
import type { LabPort } from './lab-interface.ts'
import { labTextOf, savableSession } from './saved-session.ts'

type ResetCommand = Extract<ParsedCommand, { name: 'reset' }>

export function executeHelp(lab: LabPort, topic: string | null): CommandOutcome {
  const help = helpFor(topic, lab.language)
  const dashboardLines = topic === ALL_COMMANDS && lab.dashboard !== null ? ['', ...dashboardHelpLines(lab.dashboard)] : []
  if (help.ok) return report([...help.lines, ...dashboardLines])
  if (help.nearest === undefined) return refused(help.message)
  return { ...refused(`${help.message}. Did you mean ${help.nearest}?`), correction: `help ${help.nearest}` }
}

/** Returns the help text on opening the dashboard. The shell command is on its own line, so that it is easy to copy. */
function dashboardHelpLines({ command, words }: DashboardEndpoint): readonly string[] {
  return command === null ? [`dashboard: ${words}`] : ['dashboard, in another terminal:', command]
}

export async function executeLearn({ services: { course } }: LabPort, theme: string | null): Promise<CommandOutcome> {
  if (course === undefined) return refused('lessons are not available here. Run "splitbrain learn" in a shell')
  const overview = await course.learn(theme)
  if ('why' in overview) return refused(overview.why)
  return { ...report(overview.lines), ...(overview.menu && { menu: overview.menu }) }
}

/** Executes `reset`. Settings that the command does not name keep their current values, unless the mode changes. */
export async function executeReset(lab: LabPort, command: ResetCommand, line?: number): Promise<CommandOutcome> {
  await lab.reset(() => optionsAfterReset(lab, command), 'kept', line)
  return ok(`${lab.run.cluster.ids.length} fresh nodes, seed ${lab.run.options.seed}`)
}

/** Builds the options for `reset`. Reloads a user's protocol to pick up edits; if that fails, the cluster stays as it is. */
async function optionsAfterReset(lab: LabPort, command: ResetCommand): Promise<RunOptions> {
  const { options } = lab.run
  const changed = lab.run.record.settingChanges
  const { baseDir, patience, realTime, holdFolder, files, labDir, labCommands, defaults } = options
  const { source } = options.mode
  const wanted = command.mode ?? source?.path
  const mode =
    wanted === undefined
      ? options.mode
      : await loadMode(wanted).catch((error) => Promise.reject(error instanceof ModeLoadError ? new Refusal(error.message) : error))
  const refusal = labComputer().whyNot(mode)
  if (refusal !== null) throw new Refusal(`${refusal}. Open it on real processes`)
  const isSame = source === undefined ? mode.source === undefined && mode.name === options.mode.name : mode.source?.path === source.path
  // If the mode is unchanged, keep its settings. For a user's protocol, drop any setting or bug variant that an edit has removed.
  const retained = isSame
    ? [...options.given, ...changed].filter(({ name, value }) => source === undefined || checkSetting(allSettings(mode), name, value).ok)
    : options.given.filter(({ name }) => name === 'sync' || isZoneSetting(name) || (name === 'nodes' && mode.source === undefined))
  const given: SettingChange[] = [...retained, { name: 'seed', value: String(options.seed) }, ...command.settings]
  if (command.nodes !== null) given.push({ name: 'nodes', value: String(command.nodes) })
  const next = refuseOnUsageError(() => optionsFromSettings(mode, [...defaultChanges(mode, defaults), ...given], labDir))
  await checkCanStart(next).catch((error) => Promise.reject(error instanceof EnvironmentFailure ? new Refusal(error.message) : error))
  const { speed } = lab.run.clock
  const kept = { labDir, labCommands, baseDir, patience, realTime, holdFolder, files, defaults }
  return { ...next, ...kept, ...(speed < 1 && mode.driver === undefined && { speed }) }
}

/** Runs `make`, and turns a UsageError (such as new settings that conflict with current ones) into a refusal of the command. */
function refuseOnUsageError<T>(make: () => T): T {
  try {
    return make()
  } catch (error) {
    throw error instanceof UsageError || error instanceof OutputRefused ? new Refusal(error.message) : error
  }
}

export async function executeSave(
  lab: LabPort,
  scope: CommandScope,
  command: Extract<SessionCommand, { name: 'save' }>,
): Promise<CommandOutcome> {
  const { labDir = '.' } = scope.run.options
  const isOfLabFile = scope.scripted === true
  const file = isOfLabFile ? newFileIn(labDir, command.file) : resolve(command.file)
  const shown = isOfLabFile ? relative('', file) : command.file
  if (existsSync(file) && !command.force)
    throw new Refusal(`${command.file} already exists. To overwrite it, type: save ${command.file} force`)
  const protocol = { paths: [lab.run.options.mode.source?.path ?? []].flat(), role: 'the protocol of this lab' }
  refuseOnUsageError(() => guardOutputs([{ option: 'save', path: file, kind: outputKinds.forced }], protocol))
  const savable = savableSession(lab)
  const { idle = [], violated = [] } = lab.handout === null ? await runChecksBeforeSave(scope) : {}
  const written: SaveResult = lab.handout === null ? await labTextOf(savable, file, idle) : { ok: true as const, text: lab.handout(file) }
  if (!written.ok) throw new Refusal(written.why)
  try {
    writeFileAtomically(file, written.text, { mustBeNew: isOfLabFile || !command.force })
  } catch (error) {
    return fail('file', `cannot write ${command.file}: ${systemReasonOf(error)}`)
  }
  const { resumeFrom: goesOnFrom } = lab.run.options
  const omitted = written.caveat === undefined ? '' : `. ${written.caveat}`
  const start = goesOnFrom === undefined ? '' : `, on a new cluster without the data of the resumed run ${goesOnFrom.name}`
  const advice = 'To state the violation in the lab, type "check" and save again'
  const fails = violated.length === 0 ? '' : `. The session violates ${violated.join(' and ')}, so the lab fails. ${advice}`
  // An attack is saved to be tried on real processes.
  const flags = lab.run.options.isChallenge ? '' : simulationFlags(labComputer().simulation())
  const again = commandHint(`splitbrain run ${shellQuote(shown)}${flags}`)
  return ok(`wrote ${shown}; ${again} plays it again${start}${omitted}${fails}`)
}

/** Resolves the file of a `save` in a lab file. The lab may be a stranger's, so it can only add a file to its own folder. */
function newFileIn(labDir: string, name: string): string {
  const file = resolve(labDir, name)
  const realFolder = attempt(() => realpathSync(dirname(file)))
  if (!isInside(resolve(labDir), file) || (realFolder !== undefined && !isInside(realpathSync(labDir), realFolder)))
    throw new Refusal(`${name} is outside the lab's folder, and a lab file cannot save there. Name a file in that folder`)
  if (existsSync(file)) throw new Refusal(`${name} already exists, and a lab file cannot replace a file. Delete it, or name another`)
  return file
}

/** Runs a lab file on a separate cluster, and leaves the session's cluster untouched. */
export async function executeRunFile(
  { services: { course, runLabFile } }: LabPort,
  scope: CommandScope,
  command: Extract<SessionCommand, { name: 'run' }>,
): Promise<CommandOutcome> {
  if (runLabFile === undefined) return refused('this lab cannot run lab files')
  const { events, options } = scope.run
  const result = await runLabFile(
    { file: command.file, patience: scope.session.patience, realTime: options.realTime, within: options.files, course },
    (event) => {
      if (event.type === 'case-end')
        events.emit('lab', `${event.result.status} ${event.result.heading}${event.result.why === null ? '' : `: ${event.result.why}`}`)
    },
    scope.signal,
  )
  const code = exitOfRun(result)
  const skipped = result.suites.flatMap(({ mode, skipped: why }) => (why === undefined ? [] : [`; skipped in ${mode} mode: ${why}`]))
  if (code === exit.passed) return ok(`${command.file} passed${skipped.join('')}`)
  const [why = exitCodeLabel(code), ...more] = [...result.suites.flatMap(failureReasons), ...(result.unwritten ?? [])]
  const summary = `${command.file}: ${why}${more.length === 0 ? '' : `; and ${more.length} more`}`
  return code === exit.unknown ? unknown('lab', summary) : fail('lab', summary)
}

function failureReasons(suite: SuiteResult): readonly string[] {
  return [
    ...suiteFailures(suite).map(({ message }) => message),
    ...(suite.skipped === undefined ? [] : [suite.skipped]),
    ...(suite.warnings ?? []).map(({ message }) => message),
  ]
}
