/** Happened-before queries on recorded events, for `before`, `order`, `lamport` and `sent`. */
import { type CausalOrderExplanation, explainCausalOrder } from '../../events/causality/happened-before.ts'
import type { StampedEvent } from '../../events/causality/stamped-events.ts'
import { lamportOf } from '../../protocol/logical-timestamps.ts'
import type { CommandScope } from '../context/command-context.ts'
import { Refusal } from '../run/command-outcome.ts'

/** Explains the happened-before order of two events, each given as the user wrote it: a name (`n1:42`) or a variable (`$a`). */
export async function orderOfEvents(scope: CommandScope, first: string, second: string): Promise<CausalOrderExplanation> {
  await scope.run.sceneTracker.catchUp()
  const { book } = scope.run.sceneTracker
  return explainCausalOrder(eventOf(scope, first), eventOf(scope, second), book.all())
}

export async function lamportTime(scope: CommandScope, event: string): Promise<number> {
  await scope.run.sceneTracker.catchUp()
  return lamportOf(eventOf(scope, event).stamp)
}

export async function lastSentMessage({ run }: CommandScope, id: string): Promise<string | null> {
  await run.sceneTracker.catchUp()
  return run.sceneTracker.book.newestOf(id)?.name ?? null
}

function eventOf({ run, session }: CommandScope, reference: string): StampedEvent {
  const named = reference.startsWith('$') ? session.variables.get(reference.slice(1)) : reference
  const name = typeof named === 'string' ? named : null
  if (name === null)
    throw new Refusal(`${reference} does not hold an event. To store one, such as the newest message of c1, type: let a = sent(c1)`)
  const found = run.sceneTracker.book.find(name)
  if (found !== null) return found
  throw new Refusal(`no event ${name} is recorded. To find a name, open view 2 of the screen for messages, or view 5 for other events`)
}
