/**
 * Makes lab time wait for the machine. It renews the time lease (`util/time-lease.ts`) only up to shortly after the earliest heartbeat that
 * is due, so time slows down as soon as a node, the relay, the load or this thread is late.
 */
import type { AwaitedProcess } from '../../../drivers/driver.ts'
import type { LeaseGrantor } from '../../../util/io/dilated-clock.ts'
import type { Heartbeat } from '../../../util/io/lease-file.ts'
import { cpuMsOf } from '../../../util/io/procfs.ts'
import { MIN_PACE } from '../../../util/time-lease.ts'
import { HandlerAllowance } from './handler-allowance.ts'

const RENEW_EVERY_MS = 25
/** How far time may run past a heartbeat that is due. It is above an idle machine's jitter, and a third of Raft's election timeout. */
const SLACK_MS = 100
/** The time that a process gets for its first heartbeat after a start or a pause. */
const GRACE_MS = 200
/** After this much host time at the lowest pace, the lab says so. A stall of this length takes 250 ms of lab time. */
const FLOOR_MS = 3_000
/** The host time for which one silent process can hold up the lab. After that, it counts as paused until its next heartbeat. */
const MAX_WAIT_MS = 5_000

export interface PacerOptions {
  readonly clock: LeaseGrantor
  awaited(): readonly AwaitedProcess[]
  /** Whether time must keep the host's pace now. */
  isRealTime(): boolean
  /** Called once each time that the pace stays at its floor. `late` is null if this thread was the one that stalled. */
  onFloor(late: string | null): void
}

/** Returns a function that stops the pacer. */
export function startPacer({ clock, awaited, isRealTime, onFloor }: PacerOptions): () => void {
  let wasAtFloor = false
  const handlers = new HandlerAllowance()
  const renew = (): void => {
    const nowMs = clock.nowNs() / 1e6
    const ownDueMs = nowMs + RENEW_EVERY_MS
    if (isRealTime()) {
      clock.keepRealTime(ownDueMs + SLACK_MS)
      return
    }
    const heartbeatOf = clock.readHeartbeats()
    let earliest: { readonly name: string | null; readonly dueMs: number } = { name: null, dueMs: ownDueMs }
    for (const each of awaited()) {
      const dueMs = dueMsOf(each, heartbeatOf(each.name), handlers, nowMs)
      const isGivenUp = nowMs - dueMs > SLACK_MS + MAX_WAIT_MS * MIN_PACE
      if (dueMs < earliest.dueMs && !isGivenUp) earliest = { name: each.name, dueMs }
    }
    const isAtFloor = clock.heldMs >= FLOOR_MS
    clock.renew(earliest.dueMs + SLACK_MS)
    if (isAtFloor && !wasAtFloor) onFloor(earliest.dueMs < nowMs ? earliest.name : null)
    wasAtFloor = isAtFloor
  }
  renew()
  const timer = setInterval(renew, RENEW_EVERY_MS)
  return () => {
    clearInterval(timer)
    clock.keepRealTime()
  }
}

/** Time does not wait for a user's handlers, nor for the computing of a user's node. So these delay the next heartbeat. */
function dueMsOf(awaited: AwaitedProcess, heartbeat: Heartbeat | undefined, handlers: HandlerAllowance, nowMs: number): number {
  const { pid, sinceMs } = awaited
  const dueMs = Math.max(heartbeat?.dueMs ?? 0, sinceMs + GRACE_MS)
  if (heartbeat === undefined) return dueMs
  const handlerMs = handlers.sample(awaited, heartbeat, nowMs)
  if (dueMs >= nowMs || pid === undefined || heartbeat.cpuMs === null) return dueMs + handlerMs
  return dueMs + Math.max(handlerMs, (cpuMsOf(pid) ?? 0) - heartbeat.cpuMs)
}
