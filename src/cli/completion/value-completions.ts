/** Lists the values that a flag or an argument can take. */
import { dirname, relative } from 'node:path'
import type { Argument, Option } from 'commander'
import { CONSISTENCY_MODELS } from '../../checkers/transactions/consistency-models.ts'
import { NEMESIS_FAULTS } from '../../maelstrom/test-options.ts'
import { modeTable } from '../../modes/mode-table.ts'
import { bundledLabName, failoversFolder, labsFolder } from '../../runner/bundled-labs.ts'
import { lessonNames } from '../../runner/lesson-index.ts'
import { findMarkdownFiles, stripMarkdownExtension } from '../../runner/markdown-files.ts'
import { choicesOf } from '../flags/setting-flags.ts'
import { type Completions, fileOr, listedIn, modeNames, oneOf, type Position, settingAssignments, withPrefix } from './completions.ts'
import { matrixValues, setValues, tagValues } from './run-completions.ts'

const PATH_PLACEHOLDER = /<(?:file|folder|path|lab|exercise|command)\b/
/** The names of the arguments that take a run, which may be `latest`. */
const RUN_NAMES = ['run', 'history', 'words']

export async function optionValues(option: Option, position: Position): Promise<Completions> {
  const { command, mode, settings, current } = position
  if (option.argChoices !== undefined) return oneOf(option.argChoices)
  const listed = listedIn(current)
  switch (option.name()) {
    case 'mode': {
      const needsSimulator = ['sim', 'debug', 'explore'].includes(command.name())
      const modes = modeTable.filter(({ kind }) => !needsSimulator || kind !== 'external')
      return { ...modeNames(modes, current), includesFiles: true }
    }
    case 'set':
      return command.name() === 'run' ? setValues(position) : settingAssignments(settings, current)
    case 'matrix':
      return matrixValues(position)
    case 'tag':
      return tagValues(position)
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
    case 'learn': {
      const themes = ['all', ...lessonNames().flatMap((name) => (name.includes('/') ? [dirname(name)] : []))]
      const { COURSE_TERMS } = await import('../../course/glossary/course-terms.ts')
      // Before the first letter, the many terms would hide the themes.
      return oneOf(current === '' ? themes : [...themes, ...COURSE_TERMS.map(({ word }) => word)])
    }
    case 'bench':
      return oneOf((await import('../../bench/bench-command.ts')).BENCH_NAMES)
    default:
      return fileOr(RUN_NAMES.includes(argument.name()) ? ['latest'] : [])
  }
}

function labNamesIn(folder: string): string[] {
  const files = findMarkdownFiles(folder).filter((file) => !file.endsWith('/README.md'))
  return files.map((file) => bundledLabName(file) ?? stripMarkdownExtension(relative(dirname(folder), file)))
}
