/** The texts of `splitbrain --help` and `splitbrain help --all`. */
import type { Command } from 'commander'
import { type ModeEntry, modeTable } from '../modes/mode-table.ts'

const TERM_COLUMNS = 21

function row(term: string, description: string): string {
  return `  ${term.padEnd(TERM_COLUMNS)} ${description}`
}

function modeRows(kind: ModeEntry['kind']): string {
  const modes = modeTable.filter((entry) => entry.kind === kind)
  return modes.map(({ name, summary }) => row(`--mode ${name}`, summary)).join('\n')
}

const HEAD = `Usage: splitbrain [options]            open the live lab
       splitbrain <command> [options]

Run a real cluster on this machine, inject faults, and check its guarantees.`

/** As many as fit on a screen of 24 rows, with the note on how to call the program and the shell's prompt. */
const COMMON_COMMANDS = ['learn', 'play', 'run', 'chaos', 'sim', 'check', 'new', 'report']

function commandRows(commands: readonly Command[]): string {
  return commands.map((command) => row(`splitbrain ${command.name()}`, command.description())).join('\n')
}

export function shortRootHelp({ commands }: Command): string {
  const common = COMMON_COMMANDS.flatMap((name) => commands.filter((command) => command.name() === name))
  const coreModes = modeTable.filter(({ kind }) => kind === 'core').map(({ name }) => name)
  return `${HEAD}

${commandRows(common)}

${row('--mode <name>', `${coreModes.join(', ')}, and more`)}
${row('--nodes <count>', 'the number of nodes')}

New here? Run splitbrain learn. In the lab, type help.
All commands, modes and examples: splitbrain help --all
The options of a command: splitbrain <command> --help
`
}

export function fullRootHelp({ commands }: Command): string {
  return `${HEAD}

Commands:
${commandRows(commands)}

Options of the live lab:
  --mode <name>         the protocol or server to run (see below)
  --nodes <count>       the number of nodes
  --set <name=value>    change a setting of the mode
  --resume latest       resume the last cluster, with its data
  --help-flags          list all options and settings

Modes:
${modeRows('core')}

Systems from research papers:
${modeRows('bundled')}

Real servers, and your own systems:
${modeRows('external')}
  --mode ./mine.ts      your own protocol, in TypeScript or JavaScript
  --mode ./nats.yaml    any TCP service, described in a small file

Examples:
  splitbrain --nodes 3 --preset paper
  splitbrain play election/first-leader
  splitbrain run smoke
  splitbrain chaos --mode dynamo
  splitbrain sim --seeds 1..100
  printf 'put city Oslo\\nget city\\n' | splitbrain

New here? Run splitbrain learn. In the lab, type help.
For the options of a command, run splitbrain <command> --help.
`
}
