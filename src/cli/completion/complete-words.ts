/** Completes the last word of a command line, from the definitions that parse it. */
import type { Command, Option } from 'commander'
import { allSettings } from '../../language/setting-parser.ts'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { MODE_NAMES } from '../../modes/mode-table.ts'
import { exit } from '../../util/exit-code-table.ts'
import type { CliContext } from '../context.ts'
import { flagValue } from '../flags/flag-value.ts'
import { addMaelstromCommands } from '../maelstrom/test-flags.ts'
import { splitWords } from '../output/command-files.ts'
import { buildProgram } from '../program.ts'
import { type Completions, type Position, withPrefix } from './completions.ts'
import { argumentValues, optionValues } from './value-completions.ts'

/** Answers in the format that `shell-scripts.ts` describes. */
export async function completeWords(context: CliContext, words: readonly string[]): Promise<number> {
  // Bash and fish pass a quote that is still open.
  const current = (words.at(-1) ?? '').replace(/^(["'])(?!.*\1)/, '')
  const before = words.slice(0, -1)
  // Only a built-in mode is loaded, because the tab key must not run the user's code.
  const modeName = flagValue('--mode', before) ?? DEFAULT_MODE
  const mode = MODE_NAMES.includes(modeName) ? await loadMode(modeName) : { ...(await loadMode(DEFAULT_MODE)), settings: [], bugs: [] }
  const { program, settingFlags } = buildProgram({ context, start: { mode }, done: () => {} })
  let command = program
  for (let next = subcommand(command, before[0]); next !== undefined; next = subcommand(command, before[0])) {
    command = next
    before.shift()
    if (command.name() === 'maelstrom') addMaelstromCommands(command)
  }
  const settings = settingFlags.get(command.name())?.settings ?? allSettings(mode)
  const { candidates, includesFiles } = await completionsAt({ command, mode, settings, before, current })
  const matching = candidates.filter(({ word }) => word.startsWith(current))
  const distinct = matching.filter(({ word }, at) => matching.findIndex((other) => other.word === word) === at)
  const lines = distinct.map(({ word, help = '' }) => `${word}\t${help}\n`)
  context.stdout.write(`${includesFiles === true ? 'files' : 'words'}\n${lines.join('')}`)
  return exit.passed
}

function subcommand({ commands }: Command, name: string | undefined): Command | undefined {
  return commands.find((command) => command.name() === name)
}

async function completionsAt(position: Position): Promise<Completions> {
  const { command, before, current } = position
  const help = command.createHelp()
  if (!before.includes('--')) {
    const open = optionWithValue(command, before.at(-1) ?? '')
    if (open !== undefined) return optionValues(open, position)
    const [flag = '', value] = current.split(/=(.*)/s)
    const attached = optionWithValue(command, flag)
    if (attached !== undefined && value !== undefined)
      return withPrefix(`${flag}=`, await optionValues(attached, { ...position, current: value }))
  }
  const flags = {
    candidates: help.visibleOptions(command).map(({ long, flags, description }) => ({ word: long ?? flags, help: description })),
  }
  if (current.startsWith('-') && !before.includes('--')) return flags
  if (command.commands.length > 0 && before.every((word) => word === 'help'))
    return { candidates: help.visibleCommands(command).map((one) => ({ word: one.name(), help: one.description() })) }
  const { registeredArguments } = command
  const argument = registeredArguments[splitWords(command, before).operands.length] ?? registeredArguments.find(({ variadic }) => variadic)
  return argument === undefined ? flags : argumentValues(argument, position)
}

function optionWithValue({ options }: Command, flag: string): Option | undefined {
  return options.find(({ long, short, required }) => required && (long === flag || short === flag))
}
