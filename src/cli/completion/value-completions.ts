/** Lists the values that a flag or an argument can take. */
import { dirname, relative } from 'node:path'
import type { Argument, Command, Option } from 'commander'
import { CONSISTENCY_MODELS } from '../../checkers/transactions/consistency-models.ts'
import type { Setting } from '../../lab/language/setting-parser.ts'
import { NEMESIS_FAULTS } from '../../lab/maelstrom/test-options.ts'
import { bundledLabName, failoversFolder, labsFolder } from '../../lab/suites/bundled-labs.ts'
import { findMarkdownFiles, stripMarkdownExtension } from '../../lab/suites/markdown-files.ts'
import { modeTable } from '../../modes/mode-table.ts'
import type { Mode } from '../../protocol/mode.ts'
import { choicesOf } from '../flags/setting-flags.ts'

export interface Completions {
  readonly candidates: readonly { readonly word: string; readonly help?: string }[]
  readonly includesFiles?: boolean
}

export interface Position {
  readonly command: Command
  readonly mode: Mode
  readonly settings: readonly Setting[]
  /** The part of the word that is typed. */
  readonly current: string
}

const PATH_PLACEHOLDER = /<(?:file|folder|path|lab|exercise|command)\b/
/** The names of the arguments that take a run, which may be `latest`. */
const RUN_NAMES = ['run', 'history', 'words']

export async function optionValues(option: Option, { command, mode, settings, current }: Position): Promise<Completions> {
  if (option.argChoices !== undefined) return oneOf(option.argChoices)
  const listed = current.slice(0, current.lastIndexOf(',') + 1)
  switch (option.name()) {
    case 'mode': {
      const needsSimulator = ['sim', 'debug', 'explore'].includes(command.name())
      const modes = modeTable.filter(({ kind }) => !needsSimulator || kind !== 'external')
      return withPrefix(listed, { candidates: modes.map(({ name, summary }) => ({ word: name, help: summary })), includesFiles: true })
    }
    case 'set': {
      const setting = settings.find(({ name }) => current.startsWith(`${name}=`))
      if (setting !== undefined) return withPrefix(listed || `${setting.name}=`, oneOf(choicesOf(setting)))
      return { candidates: settings.map(({ name, help }) => ({ word: `${name}=`, help })) }
    }
    case 'bug':
      return oneOf(['none', ...mode.bugs.map(({ name }) => name)])
    case 'model':
      return oneOf((await import('../../checkers/history-files/checkers-by-model.ts')).historyModelNames)
    case 'consistency':
    case 'consistency-models':
      return withPrefix(listed, oneOf(CONSISTENCY_MODELS))
    case 'nemesis':
      return withPrefix(listed, oneOf(NEMESIS_FAULTS))
    case 'resume':
      return fileOr(['latest'])
  }
  const setting = settings.find(({ name }) => name === option.name())
  if (setting?.isPath === true || PATH_PLACEHOLDER.test(option.flags)) return fileOr([])
  return oneOf(setting === undefined ? [] : choicesOf(setting))
}

export async function argumentValues(argument: Argument, { command, current }: Position): Promise<Completions> {
  if (argument.argChoices !== undefined) return oneOf(argument.argChoices)
  switch (command.name()) {
    case 'run': {
      const labs = [...labNamesIn(labsFolder()), ...labNamesIn(failoversFolder())]
      const names = [...new Set([...labs.map((name) => dirname(name)), ...labs])].filter((name) => name !== '.')
      // Before the first letter, the names of all labs would hide the user's own files.
      return fileOr(current === '' ? names.filter((name) => !name.includes('/')) : names)
    }
    case 'play':
      return fileOr(labNamesIn(labsFolder()))
    case 'learn':
      return oneOf(['all'])
    case 'bench':
      return oneOf((await import('../../bench/bench-command.ts')).BENCH_NAMES)
    default:
      return fileOr(RUN_NAMES.includes(argument.name()) ? ['latest'] : [])
  }
}

export function withPrefix(prefix: string, completions: Completions): Completions {
  return { ...completions, candidates: completions.candidates.map((one) => ({ ...one, word: prefix + one.word })) }
}

function oneOf(words: readonly string[]): Completions {
  return { candidates: words.map((word) => ({ word })) }
}

function fileOr(words: readonly string[]): Completions {
  return { ...oneOf(words), includesFiles: true }
}

function labNamesIn(folder: string): string[] {
  const files = findMarkdownFiles(folder).filter((file) => !file.endsWith('/README.md'))
  return files.map((file) => bundledLabName(file) ?? stripMarkdownExtension(relative(dirname(folder), file)))
}
