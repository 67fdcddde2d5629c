/** `splitbrain help TOPIC` for the topics of the lab's own `help`, such as `kill`. */
import { checkCatalog } from '../../checkers/catalog.ts'
import { bundledCourse } from '../../course/bundled-course.ts'
import { hasCommand } from '../../language/commands/command-table.ts'
import { helpFor } from '../../language/help-text.ts'
import { modes } from '../../modes/core-modes.ts'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { flagValue } from '../flags/flag-value.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { suggestWord } from '../spelling-suggestions.ts'

/**
 * Returns null for an unknown topic, unless it resembles one of the lab's and none of `subcommands`. Without `--mode`, a command that the
 * default mode lacks is explained in a mode that has it.
 */
export async function labHelpText(topic: string, argv: readonly string[], subcommands: readonly string[]): Promise<string | null> {
  const named = flagValue('--mode', argv)
  const chosen = await modeFromFlag(named ?? DEFAULT_MODE)
  const owner = [chosen, ...(named === null ? modes.values() : [])].find((mode) => hasCommand(mode, topic))
  const context = {
    mode: owner ?? chosen,
    modes: [...modes.values()],
    checkers: [...checkCatalog.values()],
    courseTerms: bundledCourse.terms,
  }
  const help = helpFor(topic, context)
  if (!help.ok) {
    if (help.nearest === undefined || suggestWord(topic, subcommands) !== null) return null
    throw new UsageError(`no help on "${topic}". Did you mean ${commandHint(`splitbrain help ${help.nearest}`)}?`)
  }
  const start = commandHint(owner === chosen && named === null ? 'splitbrain' : `splitbrain --mode ${named ?? owner?.name}`)
  return [...help.lines, ...(owner === undefined ? [] : ['', `Type this command in the lab. To open the lab, run: ${start}`])].join('\n')
}
