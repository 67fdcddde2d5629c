/** `--theme light`: the colours, for who does not want the terminal to be asked. */
import { type Command, Option } from 'commander'
import { type Theme, themes } from '../ui/look.ts'

export interface ThemeFlag {
  readonly theme?: Theme
}

export function addThemeFlag(command: Command): void {
  command.addOption(new Option('--theme <name>', 'colours for a light or dark background; auto asks the terminal (auto)').choices(themes))
}
