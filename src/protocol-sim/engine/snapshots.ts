/** Creates and copies the changeable records of the fast engine. The fields are listed, because V8 spreads these objects on a slow path. */
import type { SimClock } from '../../sim/world/clock.ts'
import type { InternedState } from '../../user-protocol/interned/state.ts'
import { type ClusterState, NEVER, NONE, type Process } from './types.ts'

export function newProcess(index: number, state: InternedState, clock: SimClock): Process {
  return {
    index,
    isUp: false,
    state,
    synced: state,
    writes: NONE,
    timers: NONE,
    invocation: null,
    giveUpUs: NEVER,
    deadlineUs: NEVER,
    batch: NONE,
    clock,
    incarnation: 0,
    wipedIncarnation: 0,
    drawn: 0,
    seq: 0,
    lie: null,
    hasLied: false,
  }
}

export function copyProcess(process: Process): Process {
  return {
    index: process.index,
    isUp: process.isUp,
    state: process.state,
    synced: process.synced,
    writes: process.writes,
    timers: process.timers,
    invocation: process.invocation,
    giveUpUs: process.giveUpUs,
    deadlineUs: process.deadlineUs,
    batch: process.batch,
    clock: process.clock,
    incarnation: process.incarnation,
    wipedIncarnation: process.wipedIncarnation,
    drawn: process.drawn,
    seq: process.seq,
    lie: process.lie,
    hasLied: process.hasLied,
  }
}

export function copyCluster(cluster: ClusterState): ClusterState {
  const { processes, nowUs, stepCount, lastStep, lastPacket, lastEvent, lastMark, violated, hasUncheckedWipe } = cluster
  return { processes: processes.slice(), nowUs, stepCount, lastStep, lastPacket, lastEvent, lastMark, violated, hasUncheckedWipe }
}
