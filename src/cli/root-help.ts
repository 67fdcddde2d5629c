/** The text of `splitbrain --help`. */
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

export function rootHelp({ commands }: Command): string {
  return `Usage: splitbrain [options]            open the live lab
       splitbrain <command> [options]

Run a real cluster on this machine, inject faults, and check its guarantees.

Commands:
${commands.map((command) => row(`splitbrain ${command.name()}`, command.description())).join('\n')}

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
