/** recover: everything back, and what it took in words. */
import { SOUND_DISK, STEADY_CLOCK } from '../../host/ipc.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { councilDeadEnd } from '../../modes/council/dead-end.ts'
import type { DeadEnd, FaultView, NodeView } from '../../modes/mode.ts'
import { answerTo, type Done, fail, ok } from '../answer.ts'
import { clockFaults, diskFaults } from '../run/faults-in-force.ts'
import type { Run } from '../run/run.ts'
import { pause, type Scope } from '../scope.ts'

const RECOVER_MS = 20_000
/** A node that halts is gone within this time, on a busy machine too. */
const HALTING_MS = 3_000

/** Undoes every fault, then waits until the cluster is healthy again, or as healthy as lost disks allow. */
export async function executeRecover({ run, session, signal }: Scope): Promise<Done> {
  const { chaos } = run
  const broken = brokenIn(run)
  // What goes on making faults would undo the undoing.
  const toCome = session.callOffFaults()
  const ended = [
    ...(session.stopRepeating() > 0 ? ['stopped repeating'] : []),
    ...(toCome > 0 ? [`called off ${toCome} fault${toCome === 1 ? '' : 's'} to come`] : []),
    ...(chaos === null ? [] : ['stopped chaos']),
  ]
  run.chaos = null
  await chaos?.stop()
  await undoFaults(run, broken)
  const dead = inState(run, 'dead')
  const refusals = await restartAll(run, dead)
  const did = [...ended, ...undone({ ...broken, dead }, inState(run, 'dead'))]
  const told = (end: string): string => (did.length === 0 ? end : `${did.join(', ')}; ${end}`)
  // A process that has just started may not have reported yet whether it counts.
  await Promise.all(processesOf(run).map((id) => (run.cluster.lostDisk(id) ? run.cluster.refresh(id) : null)))
  const endNs = run.clock.nowNs() + RECOVER_MS * session.patience * 1e6
  // Where the others take in anew what lost its disk, there is something to wait for.
  const staysLost = run.mode.remembers === undefined && lostIn(run).length > 0
  const asGoodAsItGets = (): boolean => run.health.healthy || ((staysLost || refusals.length > 0) && isAsPredicted(run))
  for (;;) {
    const deadEnd = deadEndOf(run)
    if (deadEnd !== null) return fail(deadEnd.code, told([...refusals, deadEnd.why].join('; ')))
    if (asGoodAsItGets() || run.clock.nowNs() >= endNs || signal.aborted) break
    await pause(50, signal)
  }
  const { state, why } = run.health.observed
  if (refusals.length > 0) return fail('halted', told(refusals.join('; ')))
  if (state === 'healthy') return ok(did.length === 0 ? 'nothing is broken' : told('healthy'))
  if (staysLost && state === 'degraded') return ok(told(voteless(lostIn(run))))
  return fail(state, told(`still ${state} after ${(RECOVER_MS * session.patience) / 1000} s: ${why}`))
}

function lostIn(run: Run): readonly EndpointId[] {
  return processesOf(run).filter((id) => run.lostForGood(id))
}

function voteless(lost: readonly EndpointId[]): string {
  return `${lost.join(' ')} lost the disk and cannot vote`
}

/** What lost disks leave broken though all else is whole: then there is nothing to wait for. */
function deadEndOf(run: Run): DeadEnd | null {
  const { mode, cluster, settings } = run
  const lost = lostIn(run)
  const helpers = cluster.helperViews()
  const view: FaultView = {
    members: cluster.ids,
    settings,
    nodes: run.views(),
    helpersDown: [],
    up: (id) => !lost.includes(id),
    open: () => true,
    linked: () => true,
    bent: false,
  }
  if (mode.deadEnd !== undefined) return mode.deadEnd(view, helpers) ?? councilDeadEnd(helpers)
  if (lost.length === 0 || mode.predict(view).state !== 'unhealthy') return councilDeadEnd(helpers)
  return { code: 'lost', why: `${voteless(lost)}, so no majority is left: the data are gone, and only reset helps` }
}

/** With nodes that cannot come back: what the others can still do, they do. */
function isAsPredicted({ health }: Run): boolean {
  const { state } = health.observed
  return state === 'degraded' || (state === 'unhealthy' && health.predicted.state === 'unhealthy')
}

/** Nodes, and what stands beside them. */
function processesOf(run: Run): readonly EndpointId[] {
  return run.processViews().map(({ id }) => id)
}

function inState(run: Run, wanted: NodeView['state']): readonly string[] {
  return run.processViews().flatMap(({ id, state }) => (state === wanted ? [id] : []))
}

/** Names of nodes, by what is wrong with them. */
interface Broken {
  readonly dead: readonly string[]
  readonly asleep: readonly string[]
  readonly clocks: readonly string[]
  readonly disks: readonly string[]
  readonly network: boolean
}

function brokenIn(run: Run): Broken {
  const { cluster, plan } = run
  return {
    dead: inState(run, 'dead'),
    asleep: inState(run, 'asleep'),
    clocks: processesOf(run).filter((id) => clockFaults(cluster.clockOf(id)).length > 0),
    disks: processesOf(run).filter((id) => diskFaults(cluster.diskOf(id)).length > 0),
    network: plan.describe().length > 0,
  }
}

/** What was done and not what had been: "n1 dead" in an answer reads as if it still were. */
function undone({ dead, asleep, clocks, disks, network }: Broken, stillDead: readonly string[]): readonly string[] {
  const restarted = dead.filter((id) => !stillDead.includes(id))
  return [
    ...(restarted.length > 0 ? [`restarted ${restarted.join(' ')}`] : []),
    ...(asleep.length > 0 ? [`woke ${asleep.join(' ')}`] : []),
    ...(network ? ['healed the network'] : []),
    ...(clocks.length > 0 ? [`set the clocks of ${clocks.join(' ')} right`] : []),
    ...(disks.length > 0 ? [`made the disks of ${disks.join(' ')} sound`] : []),
  ]
}

/** All but the deaths. */
async function undoFaults(run: Run, { disks }: Broken): Promise<void> {
  run.cluster.setClock(processesOf(run), STEADY_CLOCK)
  run.cluster.setDisk(processesOf(run), SOUND_DISK)
  await run.cluster.wake(inState(run, 'asleep'))
  run.plan.heal()
  run.plan.clearLinks()
  run.plan.released()
  await run.applyNetwork('recover')
  // A node may be halting just now because of its disk. After this question it has a sound disk, or it is dead.
  await Promise.all(disks.map((id) => run.cluster.inspect(id, { what: 'status' }, HALTING_MS)))
}

/** Answers what it could not bring back: a node whose disk is damaged refuses to start, and says why. */
async function restartAll(run: Run, dead: readonly EndpointId[]): Promise<readonly string[]> {
  const starts = await Promise.allSettled(dead.map((id) => run.cluster.restart([id])))
  run.faulted('recover')
  return starts.flatMap((start) => (start.status === 'rejected' ? [answerTo(start.reason).text ?? ''] : []))
}
