/**
 * A command whose record also has its execution. The language may not import the running lab, so the command's file declares the members
 * of the lab that it uses, and the compiler compares them with the real ones in `lab/commands/self-contained-commands.ts`.
 */
import type { Answer } from '../answer-types.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import type { CommandDefinition, CommandEntry } from './command-definition.ts'
import type { CommandGroup } from './command-spec.ts'

type Outcome = Omit<Answer, 'ms'>

export interface SelfContainedCommand<Lab> extends CommandDefinition {
  readonly execute: (lab: Lab, args: unknown) => Outcome | Promise<Outcome>
}

interface SelfContainedRecord<Lab, Args> extends Omit<CommandEntry, 'parse'> {
  readonly group: CommandGroup
  /** Returns the arguments as plain data. A command without arguments needs none. */
  readonly parse?: (cursor: ArgumentCursor) => Args
  readonly execute: (lab: Lab, args: Args) => Outcome | Promise<Outcome>
}

export function selfContained<Lab, Args>({ parse, execute, ...record }: SelfContainedRecord<Lab, Args>): SelfContainedCommand<Lab> {
  return {
    args: [],
    options: [],
    ...record,
    parse: (cursor) => ({ name: 'self-contained', word: record.name, args: parse?.(cursor) }),
    execute: (lab, args) => execute(lab, args as Args),
  }
}
