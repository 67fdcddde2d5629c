/** The flags that shrink a failed lab. */
import { type Command, Option } from 'commander'
import { parseTime } from './explore-flags.ts'

export interface MinimiseFlags {
  readonly minimise?: true
  readonly minimiseTime?: number
}

export function minimiseTimeOption(): Option {
  return new Option(
    '--minimise-time <limit>',
    'stop shrinking after this time; 1m by default, and at least 5m with real servers',
  ).argParser(parseTime)
}

export function addMinimiseFlags(command: Command): void {
  command.option('--minimise', 'shrink the first failure to a short lab that breaks the same check; chaos shrinks each distinct one')
  command.addOption(minimiseTimeOption().implies({ minimise: true }))
}
