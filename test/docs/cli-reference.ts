/** Generates the reference of the command line from the commander program. */
import { Command, type Option } from 'commander'
import { BENCH_NAMES } from '../../src/bench/bench-command.ts'
import type { CliContext } from '../../src/cli/context.ts'
import { addMaelstromTestFlags } from '../../src/cli/maelstrom/test-flags.ts'
import { buildProgram } from '../../src/cli/program.ts'
import type { Mode } from '../../src/protocol/mode.ts'
import { exit } from '../../src/util/exit-code-table.ts'
import { code, list, paragraphs, sentence, text } from './markdown.ts'

const EXIT_MEANINGS: Record<keyof typeof exit, string> = {
  passed: 'passed or valid. For `mark`: marking worked, whatever the points',
  failed:
    'a lab failed, a rule was violated, or a protocol threw. For `sim` also: `--coverage` missed a situation, or a deliberate bug escaped',
  usage: 'a wrong flag, or a file that cannot be read or has an error, such as a misspelt command',
  environment: 'the machine failed (ports, processes, a full disk), every lab was skipped, or a student is not marked',
  unknown:
    'undecided: a check [left something out](../guides/histories.md#when-a-check-is-unknown), a strict run had a [warning](../getting-started/verdicts.md#warnings-and-strict-runs), time or memory ran out, `join` did not get the result of every `--shard`, or over 5 % of the seeds gave the checks nothing to judge (`thin`)',
  timeLimit: 'a lab reached its `limit`',
  interrupted: 'interrupted',
}

export function cliReference(defaultMode: Mode): string {
  // Only the actions use the context, and none runs here.
  const { program } = buildProgram({ context: {} as CliContext, start: { mode: defaultMode }, benchNames: BENCH_NAMES, done: () => {} })
  // The page of settings lists these flags.
  const settingFlags = defaultMode.settings.map(({ name }) => `--${name}`)
  const labSettingFlags = [...settingFlags, '--sync', '--preset', '--bug', '--bug-on']
  program.description('opens the lab')
  const maelstrom = program.commands.find((command) => command.name() === 'maelstrom') ?? new Command()
  const maelstromTest = addMaelstromTestFlags(maelstrom.command('test').description(maelstrom.description()))
  /** For each option with its meaning, the heading of the section that explains it. */
  const explained = new Map<string, string>()
  const section = (name: string, command: Command, omitted?: readonly string[]): string => sectionOf(name, command, explained, omitted)
  const exitRows = Object.entries(exit).map(([name, value]) => `| ${value} | ${EXIT_MEANINGS[name as keyof typeof exit]} |`)
  return paragraphs([
    '## Exit codes',
    ['| code | meaning |', '|---|---|', ...exitRows].join('\n'),
    "`maelstrom test` has [Maelstrom's codes](../guides/maelstrom.md#the-command-maelstrom-test).",
    section('splitbrain', program, labSettingFlags),
    ...program.commands.map((command) =>
      command === maelstrom ? section('maelstrom test', maelstromTest) : section(command.name(), command, settingFlags),
    ),
  ])
}

function sectionOf(name: string, command: Command, explained: Map<string, string>, omitted: readonly string[] = []): string {
  const help = command.createHelp()
  const options = help.visibleOptions(command).filter(({ long = '' }) => long !== '--help' && !omitted.includes(long))
  const keyOf = (option: Option): string => `${option.flags} ${help.optionDescription(option)}`
  const own = options.filter((option) => !explained.has(keyOf(option)))
  const shared = [...new Set(explained.values())].flatMap((heading) => {
    const flags = options.filter((option) => explained.get(keyOf(option)) === heading).map(({ long = '' }) => code(long))
    return flags.length === 0 ? [] : `${flags.join(', ')}: as for [${heading}](#${heading.replaceAll(' ', '-')})`
  })
  for (const option of own) explained.set(keyOf(option), name)
  const args = command.registeredArguments.map((arg) => {
    const term = `${arg.name()}${arg.variadic ? '...' : ''}`
    return [arg.required ? `<${term}>` : `[${term}]`, help.argumentDescription(arg)] as const
  })
  const rows = [...args, ...own.map((option) => [option.flags, help.optionDescription(option)] as const)]
  return paragraphs([
    `## ${name}`,
    sentence(command.description()),
    list([
      ...rows.map(([term, meaning]) => (meaning === '' ? code(term) : `${code(term)}: ${text(meaning.replaceAll('"', ''))}`)),
      ...shared,
    ]),
  ])
}
