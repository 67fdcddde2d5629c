/** Executes `recover`: undoes all faults, waits for health, and reports what it did. */

import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import { recoveryTimeOf } from '../../../protocol/recovery-time.ts'
import { NO_CLOCK_FAULT, NO_DISK_FAULT } from '../../../runtime/process/ipc-messages.ts'
import { abortableDelay, type CommandAuthor, type CommandScope } from '../../context/command-context.ts'
import { describeClockFaults, describeDiskFaults } from '../../run/active-faults.ts'
import { type CommandOutcome, fail, ok, outcomeOfError } from '../../run/command-outcome.ts'
import { cannotVoteText, deadEndOf, nodesWithLostDisk } from '../../run/dead-end.ts'
import type { Run } from '../../run/run.ts'
import { endOpenTransactions } from '../transactions/open-transactions.ts'
import { faultRecord, NOTHING_BROKEN } from './fault-records.ts'

const RECOVER_TIMEOUT_MS = 20_000
/** How long to wait for the cluster to become healthy if the protocol does not guarantee recovery from the current state. */
const EXCUSED_TIMEOUT_MS = 5_000
/** How long to wait for a node that is halting on a disk error to exit, even on a busy host. */
export const HALT_TIMEOUT_MS = 3_000

/** Undoes every fault, then waits until the cluster is healthy again, or as healthy as lost disks allow. */
export async function executeRecover({ run, session, signal, author }: CommandScope): Promise<CommandOutcome> {
  const { chaos } = run.injected
  const faults = activeFaultsOf(run)
  // Stop all sources of new faults first.
  const cancelledFaults = session.cancelScheduledFaults()
  const stoppedSources = [
    ...(session.stopRepeating() > 0 ? ['stopped repeating'] : []),
    ...(cancelledFaults > 0 ? [`cancelled ${cancelledFaults} scheduled fault${cancelledFaults === 1 ? '' : 's'}`] : []),
    ...(chaos === null ? [] : ['stopped chaos']),
  ]
  await run.injected.stopChaos()
  await run.sceneTracker.sampleCopiesInPartition()
  await undoFaults(run, faults)
  const dead = inState(run, 'dead')
  const refusals = await restartAll(run, dead)
  const operatorActions = (await run.driver.repair?.()) ?? []
  const actions = [...stoppedSources, ...describeRepairs({ ...faults, dead }, inState(run, 'dead')), ...operatorActions]
  const summary = (end: string): string => (actions.length === 0 ? end : `${actions.join(', ')}; ${end}`)
  // A process that has just restarted may not have reported yet whether it can vote, and a monitor's last report may precede a `promote`.
  const helpers = run.mode.health.findDeadEnd === undefined ? [] : run.cluster.helperViews().map(({ id }) => id)
  await Promise.all(processesOf(run).map((id) => (run.cluster.lostDisk(id) || helpers.includes(id) ? run.cluster.refresh(id) : null)))
  const { concern } = run.summary()
  const backlogMs = concern.kind === 'none' ? 0 : (concern.endsInMs ?? 0)
  const timeoutMs = (outageExcuseOf(run) === null ? healthWaitMs(run, author) + backlogMs : EXCUSED_TIMEOUT_MS) * session.patience
  const endNs = run.clock.nowNs() + timeoutMs * 1e6
  // A node that lost its disk stays out only if the mode cannot re-admit it. If the mode can, keep waiting for full health.
  const staysLost = run.mode.health.hasRecoveredFromDiskLoss === undefined && nodesWithLostDisk(run).length > 0
  const isAsConfigured = (): boolean => concern.kind !== 'none' && concern.isConfigured === true && run.health.haveAllAnswered
  const hasSettled = (): boolean => run.health.healthy || isAsConfigured() || ((staysLost || refusals.length > 0) && isAsPredicted(run))
  while (deadEndOf(run) === null && !hasSettled() && run.clock.nowNs() < endNs && !signal.aborted) await abortableDelay(50, signal)
  const deadEnd = deadEndOf(run)
  const { state, why } = run.health.observed
  // Transactions end last, because an abort or a held commit needs servers that answer.
  const clients = await endOpenTransactions(run)
  if (clients.length > 0) actions.push(`ended the transaction${clients.length === 1 ? '' : 's'} of ${clients.join(' ')}`)
  if (deadEnd !== null) return fail(deadEnd.code, summary([...refusals, deadEnd.why].join('; ')))
  if (refusals.length > 0) return fail('halted', summary(refusals.join('; ')))
  if (state === 'healthy') return ok(actions.length === 0 ? NOTHING_BROKEN : summary('healthy'))
  if (isAsConfigured()) return ok(summary(`${state} because of its settings: ${why}`))
  if (staysLost && state === 'degraded') return ok(summary(cannotVoteText(nodesWithLostDisk(run))))
  return fail(state, summary(`still ${state} after ${timeoutMs / 1000} s: ${why}`))
}

/** The lab's own `recover` gives a verdict, so it allows a user's system its whole recovery time, even if that is only the default. */
function healthWaitMs({ mode, settings, cluster }: Run, author: CommandAuthor): number {
  const { ms, statedMs } = recoveryTimeOf(mode, settings, cluster.ids.length)
  const isUsersSystem = mode.source !== undefined || mode.driver !== undefined
  return Math.max(RECOVER_TIMEOUT_MS, author === 'lab' && isUsersSystem ? ms : statedMs)
}

/** Returns the mode's reason why a continuing outage is acceptable, or null. Always null while any process is down. */
export function outageExcuseOf(run: Run): string | null {
  if (run.mode.health.excuseOutage === undefined || run.processViews().some(({ state }) => state !== 'live')) return null
  return run.mode.health.excuseOutage(processesOf(run).some((id) => run.cluster.lostDisk(id)))
}

/** Whether the cluster is as healthy as it can be while some nodes cannot return. */
function isAsPredicted({ health }: Run): boolean {
  const { state } = health.observed
  return state === 'degraded' || (state === 'unhealthy' && health.predicted.state === 'unhealthy')
}

function processesOf(run: Run): readonly EndpointId[] {
  return run.processViews().map(({ id }) => id)
}

function inState(run: Run, wanted: NodeView['state']): readonly string[] {
  return run.processViews().flatMap(({ id, state }) => (state === wanted ? [id] : []))
}

interface ActiveFaults {
  readonly dead: readonly string[]
  readonly asleep: readonly string[]
  readonly clocks: readonly string[]
  readonly disks: readonly string[]
  readonly liars: readonly string[]
  readonly network: boolean
}

function activeFaultsOf(run: Run): ActiveFaults {
  const { cluster, plan } = run
  return {
    dead: inState(run, 'dead'),
    asleep: inState(run, 'asleep'),
    clocks: processesOf(run).filter((id) => describeClockFaults(cluster.clockOf(id)).length > 0),
    disks: processesOf(run).filter((id) => describeDiskFaults(cluster.diskOf(id)).length > 0),
    liars: run.views().flatMap(({ id, lie }) => (lie === undefined ? [] : [id])),
    network: plan.describe().length > 0,
  }
}

/** Describes the repairs that `recover` made. It does not list the faults ("n1 dead"), which would suggest that they are still active. */
function describeRepairs({ dead, asleep, clocks, disks, liars, network }: ActiveFaults, stillDead: readonly string[]): readonly string[] {
  const restarted = dead.filter((id) => !stillDead.includes(id))
  return [
    ...(restarted.length > 0 ? [`restarted ${restarted.join(' ')}`] : []),
    ...(asleep.length > 0 ? [`woke ${asleep.join(' ')}`] : []),
    ...(network ? ['healed the network'] : []),
    ...(clocks.length > 0 ? [`corrected the clocks of ${clocks.join(' ')}`] : []),
    ...(disks.length > 0 ? [`repaired the disks of ${disks.join(' ')}`] : []),
    ...(liars.length > 0 ? [`made ${liars.join(' ')} honest`] : []),
  ]
}

/** Undoes every fault, except that it does not restart killed processes. */
async function undoFaults(run: Run, { disks, liars }: ActiveFaults): Promise<void> {
  for (const id of liars) run.setLie(id, null)
  run.cluster.setClock(processesOf(run), NO_CLOCK_FAULT)
  run.cluster.setDisk(processesOf(run), NO_DISK_FAULT)
  // A fault that has begun may still wait for its node, as a `kill` behind a `restart` does.
  await run.turns.runExclusive(processesOf(run), async () => {})
  await run.cluster.wake(inState(run, 'asleep'))
  run.injected.undoStack.clear()
  run.plan.heal()
  run.plan.clearLinks()
  run.plan.clearHolds()
  await run.applyNetwork(faultRecord('recover'))
  // Wait for each node that has had a disk fault to answer or exit, since it may be halting on a disk error right now.
  const mayHalt = processesOf(run).filter((id) => disks.includes(id) || run.injected.damaged.has(id))
  await Promise.all(mayHalt.map((id) => run.cluster.inspect(id, { what: 'status' }, HALT_TIMEOUT_MS)))
}

/** Restarts the dead nodes. Returns the error of each that could not start, for example because its disk is corrupt. */
async function restartAll(run: Run, dead: readonly EndpointId[]): Promise<readonly string[]> {
  const starts = await Promise.allSettled(dead.map((id) => run.cluster.restart([id])))
  run.recordFault(faultRecord('recover'))
  return starts.flatMap((start) => (start.status === 'rejected' ? [outcomeOfError(start.reason).text ?? ''] : []))
}
