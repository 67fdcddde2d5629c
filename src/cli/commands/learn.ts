/** `splitbrain learn`: the lessons by theme, how far one is, and which to take next. */
import { learnAbout, learnLines } from '../../lab/play/learn.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { type Context, line } from '../context.ts'

export function learnCommand({ env, stdout }: Context, topic: readonly string[] = []): number {
  const found = topic.length === 0 ? { lines: learnLines(env) } : learnAbout(env, topic.join(' '), 'shell')
  if ('why' in found) throw new UsageError(found.why)
  for (const text of found.lines) line(stdout, text)
  return 0
}
