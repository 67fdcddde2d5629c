/** Declares which files each subcommand reads and writes. Before a command starts, its outputs are put to the guard. */
import { dirname, join } from 'node:path'
import type { Command } from 'commander'
import { FOLDER_SCHEDULE, STEPS_FILE } from '../../events/saved-steps.ts'
import type { Inputs, Output } from '../../util/io/output-guard.ts'
import { type OutputKind, outputKinds } from '../../util/io/output-kinds.ts'

type OutputsOf = (value: string) => readonly Omit<Output, 'option'>[]

interface CommandFiles {
  /** By flag. */
  readonly outputs: Readonly<Record<string, OutputsOf>>
  /** The outputs that hold no verdict on this command, and so stay as they are if it fails. */
  readonly keeps?: readonly string[]
  /** The flags that name a file to read. Every argument counts as an input too. */
  readonly inputs: readonly string[]
  /** The flags with which the command writes no output. */
  readonly dryRuns?: readonly string[]
  /** The file that is read if an input is a folder. */
  readonly inFolder?: string
  readonly inputRole?: string
}

const file =
  (kind: OutputKind): OutputsOf =>
  (path) => [{ path, kind }]

const fileOrStdout =
  (kind: OutputKind): OutputsOf =>
  (path) =>
    path === '-' ? [] : [{ path, kind }]

/** The names of the pages depend on the labs, so the command puts those to the guard itself. */
const reportFolder: OutputsOf = (folder) => [
  { path: folder, kind: outputKinds.folder },
  { path: join(folder, 'result.json'), kind: outputKinds.json },
  { path: join(folder, 'junit.xml'), kind: outputKinds.junit },
]

/** `checkOutFolder` accepts only a folder that a simulation wrote. A user may have put a schedule or a page of their own there since. */
const savedRunFolder: OutputsOf = (folder) => [
  { path: join(folder, FOLDER_SCHEDULE), kind: outputKinds.schedule },
  { path: join(folder, 'report.html'), kind: outputKinds.page },
  ...['result.json', 'events.jsonl', 'history.jsonl', STEPS_FILE].map((name) => ({ path: join(folder, name), kind: outputKinds.savedRun })),
]

const RUN_OUTPUTS = { '--json': fileOrStdout(outputKinds.json), '--junit': fileOrStdout(outputKinds.junit), '--report': reportFolder }

export const COMMAND_FILES: Readonly<Record<string, CommandFiles>> = {
  run: {
    outputs: RUN_OUTPUTS,
    inputs: ['--mode', '--bin', '--app-file'],
    dryRuns: ['--list', '--check'],
  },
  chaos: { outputs: RUN_OUTPUTS, inputs: ['--mode', '--bin'] },
  join: {
    outputs: { '--report': reportFolder, '--csv': fileOrStdout(outputKinds.marks) },
    keeps: ['--csv'],
    inputs: [],
    inFolder: 'result.json',
  },
  report: { outputs: { '--out': file(outputKinds.page) }, inputs: [] },
  page: { outputs: { '--out': file(outputKinds.browserLab) }, keeps: ['--out'], inputs: [] },
  check: { outputs: { '--report': file(outputKinds.page) }, inputs: [] },
  clocks: { outputs: { '--shiviz': file(outputKinds.shiviz) }, keeps: ['--shiviz'], inputs: [] },
  mark: {
    outputs: {
      '--csv': fileOrStdout(outputKinds.marks),
      '--totals': fileOrStdout(outputKinds.totals),
      '--gradescope': file(outputKinds.gradescope),
      '--classroom50': (path) => [
        { path, kind: outputKinds.classroom50 },
        { path: releaseBodyBeside(path), kind: outputKinds.releaseBody },
      ],
    },
    keeps: ['--csv', '--totals'],
    inputs: ['--key', '--blank'],
    dryRuns: ['--blank'],
    inputRole: 'a submission or the answer key',
  },
  sim: {
    outputs: { '--json': fileOrStdout(outputKinds.json), '--save': file(outputKinds.schedule), '--out': savedRunFolder },
    keeps: ['--save', '--out'],
    inputs: ['--mode', '--schedule', '--key'],
    inFolder: FOLDER_SCHEDULE,
  },
  explore: {
    outputs: { '--json': fileOrStdout(outputKinds.json), '--save': file(outputKinds.schedule), '--out': savedRunFolder },
    keeps: ['--save', '--out'],
    inputs: ['--mode', '--from'],
    inFolder: FOLDER_SCHEDULE,
  },
}

export function releaseBodyBeside(result: string): string {
  return join(dirname(result), 'release-body.md')
}

export function pageIn(reportFolder: string, name: string): Output {
  return { option: '--report', path: join(reportFolder, name), kind: outputKinds.page }
}

export interface NamedFiles {
  readonly outputs: readonly Output[]
  readonly inputs: Inputs
  /** The outputs that will hold the command's verdict. */
  readonly results: readonly Output[]
}

/** Finds the files in the words after a subcommand. Unlike commander it never rejects, so it also reads a line with a mistake. */
export function filesNamedBy(command: Command, words: readonly string[]): NamedFiles {
  const { flags, operands } = splitWords(command, words)
  const { outputs = {}, keeps = [], inputs = [], dryRuns = [], inFolder, inputRole } = COMMAND_FILES[command.name()] ?? {}
  const paths = [...operands, ...inputs.flatMap((flag) => flags.get(flag) ?? [])].filter((path) => path !== '-')
  const named = [...flags].flatMap(([option, value]) => (outputs[option]?.(value) ?? []).map((output) => ({ option, ...output })))
  const isDryRun = [...dryRuns, '--help', '-h'].some((flag) => flags.has(flag))
  return {
    outputs: named,
    inputs: { paths: inFolder === undefined ? paths : paths.flatMap((path) => [path, join(path, inFolder)]), role: inputRole },
    results: isDryRun ? [] : named.filter(({ option }) => !keeps.includes(option)),
  }
}

/** Maps each flag to its last value, which is empty for a flag that takes none. */
export function splitWords({ options }: Command, words: readonly string[]): { flags: Map<string, string>; operands: string[] } {
  const flags = new Map<string, string>()
  const operands: string[] = []
  const rest = [...words]
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [name = '', attached] = word.split(/=(.*)/s)
    if (!/^-./.test(word)) operands.push(word)
    else if (options.some(({ long, short, required }) => required && (long === name || short === name))) {
      const value = attached ?? rest.shift()
      if (value !== undefined) flags.set(name, value)
    } else flags.set(name, '')
  }
  return { flags, operands: [...operands, ...rest] }
}
