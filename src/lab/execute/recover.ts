/** recover: everything back, and what it took in words. */
import { SOUND_DISK, STEADY_CLOCK } from '../../host/ipc.ts'
import type { EndpointId } from '../../machine/contract.ts'
import type { NodeView } from '../../modes/mode.ts'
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
  const lost = processesOf(run).filter((id) => run.lostForGood(id))
  const told = (end: string): string => (did.length === 0 ? end : `${did.join(', ')}; ${end}`)
  const voteless = `${lost.join(' ')} lost the disk and cannot vote`
  if (isBeyondRepair(run, lost)) return fail('lost', told(`${voteless}, so no majority is left: the data are gone, and only reset helps`))
  const endNs = run.clock.nowNs() + RECOVER_MS * session.patience * 1e6
  // Where the others take in anew what lost its disk, there is something to wait for.
  const lastingly = run.mode.remembers === undefined ? lost : []
  const asGoodAsItGets = (): boolean => run.health.healthy || (lastingly.length + refusals.length > 0 && isAsPredicted(run))
  while (!asGoodAsItGets() && run.clock.nowNs() < endNs && !signal.aborted) await pause(50, signal)
  const { state, why } = run.health.observed
  if (refusals.length > 0) return fail('halted', told(refusals.join('; ')))
  if (state === 'healthy') return ok(did.length === 0 ? 'nothing is broken' : told('healthy'))
  if (lost.length > 0 && state === 'degraded') return ok(told(voteless))
  return fail(state, told(`still ${state} after ${(RECOVER_MS * session.patience) / 1000} s: ${why}`))
}

/** Whether the cluster could not go on without these though all else were whole: then there is nothing to wait for. */
function isBeyondRepair(run: Run, lost: readonly string[]): boolean {
  if (lost.length === 0) return false
  const { mode, cluster, settings } = run
  const up = (id: string): boolean => !lost.includes(id)
  const view = {
    members: cluster.ids,
    settings,
    nodes: run.views(),
    helpersDown: [],
    up,
    open: () => true,
    linked: () => true,
    bent: false,
  }
  return mode.predict(view).state === 'unhealthy'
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
