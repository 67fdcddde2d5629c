/** Completes the flags of `splitbrain run` whose values depend on the labs and modes that the command line names. */
import { existsSync } from 'node:fs'
import { allSettings, type Setting } from '../../language/setting-parser.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { MODE_NAMES, modeTable } from '../../modes/mode-table.ts'
import { labsFolder } from '../../runner/bundled-labs.ts'
import { splitWords } from '../output/command-files.ts'
import { type Completions, modeNames, oneOf, type Position, settingAssignments, withPrefix } from './completions.ts'
import { declaredIn } from './lab-headers.ts'

/** The paths may follow the flag. Until one is typed, the tags are those of `./labs` and of the bundled labs. */
export function tagValues({ command, before }: Position): Completions {
  const { operands } = splitWords(command, before)
  return oneOf(declaredIn(operands.length > 0 ? operands : [...['./labs'].filter(existsSync), labsFolder()], 'tags'))
}

export async function setValues(position: Position): Promise<Completions> {
  return settingAssignments(await settingsOf(modesNamedAt(position)), position.current)
}

/** A row of a matrix is an optional list of modes, and then assignments. Semicolons separate the rows. */
export async function matrixValues(position: Position): Promise<Completions> {
  const { current } = position
  const words = (current.split(';').at(-1) ?? '').trimStart().split(/\s+/)
  const word = words.pop() ?? ''
  const ofRow = builtInAmong((words[0] ?? '').split(','))
  const settings = await settingsOf(ofRow.length > 0 ? ofRow : modesNamedAt(position))
  const takesMode = words.length === 0 && !word.includes('=')
  const modes = takesMode ? modeNames(modeTable, word).candidates : []
  // Before the first letter, the many settings would hide the modes.
  const assignments = takesMode && word === '' ? [] : settingAssignments(settings, word).candidates
  return withPrefix(current.slice(0, current.length - word.length), { candidates: [...modes, ...assignments] })
}

/** The built-in modes that the flags name, or else the labs. Before either is typed, the core modes. */
function modesNamedAt({ command, before }: Position): readonly string[] {
  const { flags, operands } = splitWords(command, before)
  const ofFlags = builtInAmong(`${flags.get('--mode') ?? ''} ${flags.get('--matrix') ?? ''}`.split(/[\s,;"']+/))
  const named = ofFlags.length > 0 ? ofFlags : builtInAmong(declaredIn(operands, 'mode'))
  return named.length > 0 ? named : modeTable.filter(({ kind }) => kind === 'core').map(({ name }) => name)
}

/** The tab key must not run the user's code, so a protocol's file is left out. */
function builtInAmong(names: readonly string[]): string[] {
  return names.filter((name) => MODE_NAMES.includes(name))
}

async function settingsOf(modes: readonly string[]): Promise<Setting[]> {
  return (await Promise.all(modes.map((name) => loadMode(name)))).flatMap((mode) => allSettings(mode))
}
