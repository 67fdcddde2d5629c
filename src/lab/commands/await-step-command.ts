/** Executes `await log` and `await traffic`, which time a fault by a step of the servers. */

import type { ServerLogLine, ServerProgress } from '../../drivers/driver.ts'
import type { AwaitStepCommand } from '../../language/command-ast.ts'
import { assert } from '../../protocol/assert.ts'
import type { ReadonlyTrail, TimedEntry } from '../../util/event-trail.ts'
import { containsGlob } from '../../util/glob.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { plural } from '../../util/plural.ts'
import { quotation } from '../../util/quotation.ts'
import { quote } from '../../util/quoted-text.ts'
import { ellipsize, printable } from '../../util/text-width.ts'
import { formatDuration } from '../../util/units.ts'
import { type CommandScope, resolveNodes, resolveOneNode } from '../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'

const MAX_QUOTED_CHARACTERS = 200

type Named<Name> = Extract<AwaitStepCommand, { name: Name }>

export async function executeAwaitLog(scope: CommandScope, { servers, pattern, withinMs }: Named<'await-log'>): Promise<CommandOutcome> {
  const { run } = scope
  const origin = run.record.stepOrigin.current
  const { atNs, description } = origin
  const { ids } = await resolveNodes(scope, servers)
  const logs = ids.map((id) => progressOf(run).logOf(id))
  const found = await firstEntry(scope, logs, atNs, withinMs, ({ text }) => containsGlob(pattern, text))
  if (found !== null) return ok(`${found.node} logged: ${shown(run, found)}`)
  const lines = logs.flatMap((log) => log.since(atNs)).sort((a, b) => a.atNs - b.atNs)
  const last = lines.at(-1)
  const instead = last === undefined ? 'nothing was logged' : `${plural(lines.length, 'line')} came, the last being: ${shown(run, last)}`
  const missed = `${ids.join(' ')} logged no line with ${quote(pattern)} within ${formatDuration(withinMs)}`
  const stopped = run.processViews().flatMap(({ id, state }) => (ids.includes(id) && state !== 'live' ? `${id} is ${state}` : []))
  const failed = origin.failure === undefined ? [] : [`The action failed: ${origin.failure}`]
  return fail('timeout', [missed, ...stopped, `Since ${description}, ${instead}`, ...failed].join('. '))
}

export async function executeAwaitTraffic(scope: CommandScope, command: Named<'await-traffic'>): Promise<CommandOutcome> {
  const { run } = scope
  const { between, turns, withinMs } = command
  const origin = run.record.stepOrigin.current
  const { atNs, description } = origin
  const first = await resolveOneNode(scope, between[0], 'each side of await traffic')
  const second = await resolveOneNode(scope, between[1], 'each side of await traffic')
  if (first === second) throw new Refusal(`await traffic takes two different servers, but both sides are ${first}`)
  let seen = 0
  const found = await firstEntry(scope, [progressOf(run).turnsBetween(first, second)], atNs, withinMs, () => ++seen === turns)
  // Heartbeats have turns too, so only the action's own answer shows that it has done nothing.
  if (origin.failure !== undefined) return fail('exit', `${description} has failed, so the turns are not its own: ${origin.failure}`)
  const traffic = `the traffic between ${first} and ${second}`
  if (found !== null) return ok(`${traffic} has had ${plural(turns, 'turn')}`)
  return fail('timeout', `${traffic} had only ${seen} of ${turns} turns within ${formatDuration(withinMs)}, counted since ${description}`)
}

export function progressOf({ driver: { progress } }: Run): ServerProgress {
  assert(progress !== undefined, 'only real servers have steps to wait for')
  return progress
}

/** Resolves to the first entry from `fromNs` on that is wanted, or to null after the time limit. `isWanted` sees each entry once. */
async function firstEntry<Entry extends TimedEntry>(
  { run, session, signal }: CommandScope,
  trails: readonly ReadonlyTrail<Entry>[],
  fromNs: number,
  withinMs: number,
  isWanted: (entry: Entry) => boolean,
): Promise<Entry | null> {
  let found = trails.flatMap((trail) => trail.since(fromNs)).find(isWanted)
  if (found !== undefined) return found
  const arrival = new AbortController()
  const onEntry = (entry: Entry): void => {
    if (found !== undefined || !isWanted(entry)) return
    found = entry
    arrival.abort()
  }
  const removers = trails.map((trail) => trail.listen(onEntry))
  using waiting = new LinkedAbortSignal(signal, run.ending, arrival.signal)
  await run.clock.delay(withinMs * session.patience, waiting.signal)
  for (const remove of removers) remove()
  return found ?? null
}

function shown({ driver: { secrets } }: Run, { text }: ServerLogLine): string {
  return quotation(ellipsize(printable((secrets?.mask(text) ?? text).trim()), MAX_QUOTED_CHARACTERS))
}
