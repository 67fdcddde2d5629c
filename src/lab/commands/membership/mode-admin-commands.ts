/** Executes a mode's administrative commands, such as `promote n2`. A client sends them, so a partition can block them. */

import type { DataOptions } from '../../../language/command-ast.ts'
import { MAX_NODES } from '../../../language/setting-parser.ts'
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { CommandOfKind } from '../../../protocol/mode.ts'
import type { JsonObject } from '../../../util/exact-json.ts'
import { formatDuration } from '../../../util/units.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../../run/command-outcome.ts'
import { addNode, retireNode } from '../../run/membership/node-lifecycle.ts'
import type { Run } from '../../run/run.ts'
import { failureOutcome, invokeOperation } from '../data-commands.ts'
import { errorReasonOf } from './membership-helpers.ts'

/**
 * Timeout of a command that adds servers. It is as long as that of `join`, since the servers must elect a leader and receive their data.
 */
const NEW_SERVERS_TIMEOUT_MS = 30_000

export async function executeAdministration(
  scope: CommandScope,
  spec: CommandOfKind<'administration'>,
  args: JsonObject,
  options: DataOptions,
): Promise<CommandOutcome> {
  const { run } = scope
  const [first = '', second = null] = Object.values(args).map(String)
  const why = spec.validate?.(args) ?? null
  if (why !== null) return fail('refused', why)
  const started = await startServers(run, spec.nodesToStart?.(first, run.cluster.ids, run.settings) ?? [])
  const effectiveOptions = started.length === 0 ? options : { timeoutMs: NEW_SERVERS_TIMEOUT_MS, ...options }
  const { result, timeoutMs } = await invokeOperation(scope, effectiveOptions, {
    f: spec.name,
    key: first,
    value: second,
    about: 'cluster',
  })
  if (spec.explainsTimeout === true && result.code === 'timeout')
    return (result.outcome === 'info' ? unknown : fail)(
      'timeout',
      `the command did not finish within ${formatDuration(timeoutMs)}: ${errorReasonOf(result)}`,
    )
  const startedText = started.length === 0 ? '' : `; started ${abbreviateIds(started)}`
  const advice = started.length === 0 ? '' : '; to make sure, type the command again'
  const subject = first === '' ? (result.node ?? '') : first
  const note = result.note === undefined ? '' : `; ${result.note}`
  return (
    failureOutcome(run.mode, result, timeoutMs, `; it may still happen${startedText}${advice}`) ??
    ok(`${spec.formatSuccess(subject, second ?? '')}${startedText}${note}`)
  )
}

/** Starts the `wanted` servers that are not yet running: either all of them start, or none does. Resolves to the ids that it started. */
async function startServers(run: Run, wanted: readonly EndpointId[]): Promise<readonly EndpointId[]> {
  if (wanted.length === 0) return []
  return run.turns.runExclusive(wanted, async () => {
    const missing = wanted.filter((id) => !run.cluster.ids.includes(id))
    const total = run.cluster.ids.length + missing.length
    if (total > MAX_NODES) throw new Refusal(`that would make ${total} servers, but a cluster can have at most ${MAX_NODES}`)
    try {
      for (const id of missing) await addNode(run, id)
    } catch (error) {
      for (const id of missing) if (run.cluster.ids.includes(id)) await retireNode(run, id)
      throw error
    }
    return missing
  })
}
