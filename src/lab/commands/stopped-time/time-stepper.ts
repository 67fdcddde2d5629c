/**
 * Advances stopped time as a discrete-event simulator does, but over real processes: it jumps to the next deadline of the relay or a process,
 * waits until all have done what is due, and repeats that while only routine things happen.
 */
import type { EndpointId, NextWork } from '../../../protocol/machine.ts'
import { afterSocketReads } from '../../../util/io/udp-socket.ts'
import type { CommandScope } from '../../context/command-context.ts'
import type { Run } from '../../run/run.ts'
import type { MessageChange } from '../../run/sampling/pending-messages.ts'

/** The lab time after which a step gives up. It is above the default timeouts of nodes and clients. */
export const MAX_STEP_MS = 5_000
/** The timers of clients and of the lab are not asked for, so they fire at most this late. */
const MAX_JUMP_MS = { withClients: 20, idle: 100 }
/** A jump ends just after its deadline, because the nodes round their clocks down to microseconds. */
const ROUNDING_MS = 0.002
/** The host time for which a process that stays busy is awaited. */
const MAX_SETTLE_MS = 2_000

export interface StepResult {
  readonly elapsedMs: number
  /** The timers that made their process report an event, or send a message that is not routine. */
  readonly timers: readonly { readonly id: EndpointId; readonly name: string | null }[]
  readonly changes: readonly MessageChange[]
  readonly hasEndedOperation: boolean
  /** The processes that had not finished their work when the wait for them ended. */
  readonly busy: readonly EndpointId[]
}

interface SettledCluster {
  readonly nextDeliveryMs: number
  readonly processes: ReadonlyMap<EndpointId, NextWork>
  readonly busy: readonly EndpointId[]
}

/** Takes one step. It ends early if the command is aborted or time runs again. */
export async function stepTime({ run, session, signal }: CommandScope): Promise<StepResult> {
  const { clock } = run
  const { pending } = run.sceneTracker.departures
  let cluster = await settle(run)
  const startMs = clock.nowMs()
  const endMs = startMs + MAX_STEP_MS
  const operations = [...session.pending].filter(({ client }) => client !== null)
  const changes: MessageChange[] = []
  let timers: StepResult['timers'] = []
  let hasEndedOperation = false
  pending.onChange = (change) => changes.push(change)
  try {
    while (clock.nowMs() < endMs && clock.isStopping && !signal.aborted && !run.ending.aborted) {
      const before = cluster
      const deadlines = [...before.processes.values()].flatMap(({ dueMs }) => dueMs ?? [])
      const future = [before.nextDeliveryMs, ...deadlines].filter((ms) => ms + ROUNDING_MS > clock.nowMs())
      const hasClients = run.load.running || [...session.pending].some(({ client }) => client !== null)
      const maxJumpMs = hasClients ? MAX_JUMP_MS.withClients : MAX_JUMP_MS.idle
      clock.jumpTo(Math.min(endMs, clock.nowMs() + maxJumpMs, ...future) + ROUNDING_MS)
      cluster = await settle(run)
      timers = notableTimers(before, cluster, changes, clock.nowMs())
      hasEndedOperation = operations.some((operation) => !session.pending.has(operation))
      if (changes.length > 0 || timers.length > 0 || hasEndedOperation || cluster.busy.length > 0) break
    }
  } finally {
    pending.onChange = null
  }
  return { elapsedMs: clock.nowMs() - startMs, timers, changes, hasEndedOperation, busy: cluster.busy }
}

function notableTimers(
  before: SettledCluster,
  after: SettledCluster,
  changes: readonly MessageChange[],
  nowMs: number,
): StepResult['timers'] {
  return [...before.processes].flatMap(([id, { dueMs, timer, events }]) => {
    if (dueMs === null || dueMs > nowMs) return []
    // If a message arrived at the same moment, the effects are taken to be its own.
    if (changes.some(({ kind, message }) => kind === 'arrived' && message.to === id)) return []
    const hasSent = changes.some(({ kind, message }) => kind === 'sent' && message.from === id)
    const hasReported = (after.processes.get(id)?.events ?? 0) > events
    return hasSent || hasReported ? [{ id, name: timer }] : []
  })
}

/** Waits until nothing more happens at the present lab time: no process is busy, and none sent a packet while they were asked. */
export async function settle(run: Run): Promise<SettledCluster> {
  const { departures } = run.sceneTracker
  const limitMs = run.clock.dilatedMs() + MAX_SETTLE_MS * run.options.patience
  let report = await departures.poll()
  for (;;) {
    const packets = report?.packets
    const [processes] = await Promise.all([nextWorkOf(run), afterSocketReads()])
    report = await departures.poll()
    // A live process that did not answer is stalled or in a long handler, and may still send.
    const busy = run.processViews().flatMap(({ id, state }) => (state === 'live' && processes.get(id)?.isBusy !== false ? [id] : []))
    const isQuiet = report?.packets === packets && busy.length === 0
    if (isQuiet || !run.clock.isStopping || run.clock.dilatedMs() > limitMs)
      return { nextDeliveryMs: report?.nextMs ?? Number.POSITIVE_INFINITY, processes, busy }
  }
}

async function nextWorkOf(run: Run): Promise<Map<EndpointId, NextWork>> {
  const answers = run.processViews().map(async ({ id }) => {
    const work = (await run.inspect(id, { what: 'next-work' })) as NextWork | null
    return work === null ? [] : [[id, work] as const]
  })
  return new Map((await Promise.all(answers)).flat())
}
