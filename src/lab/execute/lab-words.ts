/** help, reset, save, run: what is done with the lab itself. */
import { existsSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { reasonOf } from '../../host/failure.ts'
import { findMode } from '../../modes/registry.ts'
import { blame, incidentLine } from '../../report/format.ts'
import { exit, exitOfRun, statusOfCheck, unexplained, wordOfExit } from '../../report/outcome.ts'
import type { SuiteResult } from '../../report/result.ts'
import { quoted, toType } from '../../to-type.ts'
import { type Done, fail, ok, Refusal, refused, unknown, value } from '../answer.ts'
import type { Dashboard } from '../attach/dashboard.ts'
import type { Lab } from '../lab.ts'
import { formatAnswer } from '../language/answers.ts'
import type { LabCommand, ParsedCommand, SettingChange } from '../language/ast.ts'
import { helpFor } from '../language/help.ts'
import { type Session as SavedSession, saveLab } from '../language/save.ts'
import { commandWord } from '../language/which-command.ts'
import { optionsFrom } from '../options-from.ts'
import type { RunOptions } from '../run-options.ts'
import type { Scope } from '../scope.ts'
import { labContext } from '../suites/lab-files.ts'
import { UsageError } from '../usage-error.ts'

type ResetCommand = Extract<ParsedCommand, { name: 'reset' }>

export function executeHelp(lab: Lab, topic: string | null): Done {
  const help = helpFor(topic, lab.language)
  const watched = topic === null && lab.dashboard !== null ? ['', ...watchedBy(lab.dashboard)] : []
  if (help.ok) return value([...help.lines, ...watched].join('\n'))
  return refused(`${help.message}${help.nearest === undefined ? '' : `. Did you mean ${help.nearest}?`}`)
}

/** The command on a line of its own, to be copied whole. */
function watchedBy({ command, words }: Dashboard): readonly string[] {
  return command === null ? [`dashboard: ${words}`] : ['dashboard, in another terminal:', command]
}

/** Reads the lessons only when somebody asks. */
export async function executeLearn(theme: string | null): Promise<Done> {
  const { learnAbout } = await import('../play/learn.ts')
  const learnt = learnAbout(process.env, theme)
  return 'why' in learnt ? refused(learnt.why) : value(learnt.lines.join('\n'))
}

/** Settings in force stay, also those that `set` changed; those named change; a new mode starts from its own defaults. */
export async function executeReset(lab: Lab, command: ResetCommand): Promise<Done> {
  await lab.reset(() => optionsAfter(lab, command))
  return ok(`${lab.run.cluster.ids.length} fresh nodes, seed ${lab.run.options.seed}`)
}

function optionsAfter(lab: Lab, command: ResetCommand): RunOptions {
  const { options, changed } = lab.run
  const { baseDir, patience, holdFolder, files } = options
  const mode = command.mode === null ? options.mode : findMode(command.mode)
  if (mode === null) throw new Refusal(`there is no mode ${command.mode}`)
  const kept =
    mode === options.mode ? [...options.given, ...changed] : options.given.filter(({ name }) => name === 'nodes' || name === 'sync')
  const given: SettingChange[] = [...kept, { name: 'seed', value: String(options.seed) }, ...command.settings]
  if (command.nodes !== null) given.push({ name: 'nodes', value: String(command.nodes) })
  return { ...usable(() => optionsFrom(mode, given)), baseDir, patience, holdFolder, files }
}

/** Each word was right alone; together, with what is in force, they may not be. */
function usable<T>(make: () => T): T {
  try {
    return make()
  } catch (error) {
    throw error instanceof UsageError ? new Refusal(error.message) : error
  }
}

export async function executeSave(lab: Lab, command: Extract<LabCommand, { name: 'save' }>): Promise<Done> {
  const file = resolve(command.file)
  if (existsSync(file) && !command.force) throw new Refusal(`${command.file} exists; save ${command.file} force overwrites it`)
  const written = lab.handout === null ? saveLab(sessionToSave(lab), labContext) : { ok: true as const, text: lab.handout() }
  if (!written.ok) throw new Refusal(written.why)
  try {
    writeFileSync(file, written.text)
  } catch (error) {
    return fail('file', `cannot write ${command.file}: ${reasonOf(error)}`)
  }
  const { goesOnFrom } = lab.run.options
  const start = goesOnFrom === undefined ? '' : `, on a new cluster: what ${goesOnFrom.name} left is not in it`
  return ok(`wrote ${command.file}; ${toType(`splitbrain run ${quoted(command.file)}`)} plays it again${start}`)
}

/** What is still pending is saved as a command whose answer is not known. */
function sessionToSave({ run, session, setup }: Lab): SavedSession {
  const nowMs = run.clock.nowNs() / 1e6
  return {
    title: `A session of ${new Date().toISOString().slice(0, 10)}`,
    ...setup,
    measured: session.measured,
    transcript: session.transcript.map(({ text, startNs, endNs, answer }) => ({
      text,
      startMs: startNs / 1e6,
      endMs: endNs === null ? nowMs : endNs / 1e6,
      status: answer?.status ?? 'unknown',
      answer: answer === null ? [] : formatAnswer(answer, commandWord(text)),
    })),
  }
}

/** Runs a lab file on a cluster of its own; the one at the prompt stays as it is. */
export async function executeRunFile(scope: Scope, command: Extract<LabCommand, { name: 'run' }>): Promise<Done> {
  const { runLabs } = await import('../suites/run-labs.ts')
  const { events, options } = scope.run
  const result = await runLabs(
    {
      paths: [command.file],
      stdin: null,
      tags: [],
      jobs: 1,
      repeat: 1,
      untilFail: false,
      bail: false,
      patience: scope.session.patience,
      seed: null,
      update: false,
      within: options.files,
    },
    (event) => {
      if (event.type === 'case-end')
        events.emit('lab', `${event.result.status} ${event.result.heading}${event.result.why === null ? '' : `: ${event.result.why}`}`)
    },
    scope.signal,
  )
  const code = exitOfRun(result)
  if (code === exit.passed) return ok(`${command.file} passed`)
  const [why = wordOfExit(code), ...more] = [...result.suites.flatMap(reasonsAgainst), ...(result.unwritten ?? [])]
  const told = `${command.file}: ${why}${more.length === 0 ? '' : `; and ${more.length} more`}`
  return code === exit.unknown ? unknown('lab', told) : fail('lab', told)
}

/** Whatever keeps a lab from passing, a line each: blocks, the checks at its end, and what went wrong by itself. */
function reasonsAgainst(suite: SuiteResult): readonly string[] {
  return [
    ...suite.cases.filter(({ status }) => status !== 'passed' && status !== 'skipped').map(blame),
    ...suite.checks.filter((check) => statusOfCheck(check) !== 'passed').map(({ name, verdict, why }) => `${name} is ${verdict}: ${why}`),
    ...unexplained(suite).map(incidentLine),
  ]
}
