/** Executes `restart S as=rolling`: stops and starts one server after another, and waits for each to serve. */

import type { StopOutcome } from '../../../cluster/node-handle.ts'
import type { RollingRestart } from '../../../language/command-ast.ts'
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { outOfServiceNodes, recoveryTimeOf } from '../../../protocol/recovery-time.ts'
import { formatDuration } from '../../../util/units.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { type CommandOutcome, fail, ok, outcomeOfError, unknown } from '../../run/command-outcome.ts'
import { faultRecord } from './fault-records.ts'
import { stopGracefully, withStopNote } from './graceful-stop.ts'

/** Like an operator, it leaves the remaining servers alone once one has failed. `notes` ends the answer of a success. */
export async function restartInTurn(
  scope: CommandScope,
  command: RollingRestart,
  targets: readonly EndpointId[],
  notes: string,
): Promise<CommandOutcome> {
  const stops: StopOutcome[] = []
  for (const [at, id] of targets.entries()) {
    const failure = await restartOne(scope, command, id, stops).catch(outcomeOfError)
    if (failure === null) continue
    const rest = targets.slice(at + 1)
    // The failure comes last, since it may end with a server's log.
    const left = rest.length === 0 ? '' : `did not restart ${rest.join(' ')}, since `
    return withStopNote(scope, { ...failure, text: `${left}${failure.text}` }, stops)
  }
  return withStopNote(scope, ok(`restarted ${targets.join(' ')} one by one${notes}`), stops)
}

/** Resolves to null once the server serves again. It adds its stop to `stops`. */
async function restartOne(
  scope: CommandScope,
  command: RollingRestart,
  id: EndpointId,
  stops: StopOutcome[],
): Promise<CommandOutcome | null> {
  const { run, signal } = scope
  const { cluster, driver, mode, settings } = run
  assert(driver.awaitService !== undefined, 'the parser allows a rolling restart only of real servers')
  await run.turns.runExclusive([id], async () => {
    stops.push(...(await stopGracefully(scope, [id], command.graceful)))
    await cluster.restart([id], async () => run.health.onProcessStopped())
    run.recordFault(faultRecord('restart', [id]))
  })
  const timeoutMs = command.rolling.timeoutMs ?? recoveryTimeOf(mode, settings, cluster.ids.length).ms
  const why = outOfServiceNodes(mode, settings).includes(id) ? null : await driver.awaitService(id, timeoutMs, signal)
  if (signal.aborted) return unknown('interrupted', `the rolling restart was cancelled at ${id}`)
  return why === null ? null : fail('not-serving', `${id} did not serve within ${formatDuration(timeoutMs)} of its restart: ${why}`)
}
