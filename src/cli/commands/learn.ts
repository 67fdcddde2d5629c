/** `splitbrain learn`: lists the lessons with the user's progress, and suggests the next one. */
import { learnAbout } from '../../course/lessons/learn-command.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine } from '../context.ts'

export function learnCommand({ env, stdout }: CliContext, topic: readonly string[] = [], isSimulated = false): number {
  const found = learnAbout(env, topic.length === 0 ? null : topic.join(' '), isSimulated ? 'shell-simulated' : 'shell')
  if ('why' in found) throw new UsageError(found.why)
  for (const text of found.lines) printLine(stdout, text)
  return 0
}
