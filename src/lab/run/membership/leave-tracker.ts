/** Tracks nodes that are leaving the ring: reports what each waits for, and stops its process once its data is handed off. */

import type { EndpointId } from '../../../protocol/machine.ts'
import type { LeaveProgress, NodeView } from '../../../protocol/mode.ts'
import type { CancelTimer } from '../../../util/io/run-clock.ts'
import type { RunPort } from '../run-interface.ts'
import { retireNode } from './node-lifecycle.ts'

const POLL_MS = 200
/** The user is told what a leaving node is waiting for once that has stayed the same for this many polls. */
const POLLS_BEFORE_REPORT = 10
/** A member that has not started to leave after this many polls is considered unreachable. */
const POLLS_BEFORE_SILENT = 50

/** How a `leave` ended, judging by node statuses. `silent`: the node never began to leave. `back`: it is rejoining. */
export type LeaveOutcome = 'left' | 'silent' | 'dead' | 'removed' | 'back'

interface LeavingNode {
  /** Callbacks of the commands that wait for this node. Empty if all were cancelled or timed out. */
  readonly waiters: Set<(end: LeaveOutcome) => void>
  silentPolls: number
  waitingFor: string
  unchangedPolls: number
}

export class LeaveTracker {
  readonly #run: RunPort
  readonly #leavers = new Map<EndpointId, LeavingNode>()
  #stopPolling: CancelTimer | null = null

  constructor(run: RunPort) {
    this.#run = run
  }

  /** Waits for a node to leave. The promise `ended` may never resolve. Calling `stop` ends the wait, but does not cancel the leave. */
  watch(node: EndpointId): { readonly ended: Promise<LeaveOutcome>; stop(): void } {
    const leaver = this.#leavers.getOrInsertComputed(node, () => ({
      waiters: new Set(),
      silentPolls: 0,
      waitingFor: '',
      unchangedPolls: 0,
    }))
    leaver.silentPolls = 0
    this.#stopPolling ??= this.#run.clock.every(POLL_MS, () => this.#poll())
    let end: (end: LeaveOutcome) => void = () => {}
    const ended = new Promise<LeaveOutcome>((resolve) => {
      end = resolve
    })
    leaver.waiters.add(end)
    return { ended, stop: () => leaver.waiters.delete(end) }
  }

  forget(node: EndpointId): void {
    this.#leavers.delete(node)
  }

  /** Cancels a leave because the node was removed or is rejoining, and ends the commands that wait for it. */
  cancel(node: EndpointId, outcome: 'removed' | 'back'): void {
    const leaver = this.#leavers.get(node)
    this.forget(node)
    if (leaver !== undefined) notifyWaiters(leaver, outcome)
  }

  /** Whether the node is out of the ring and only handing off its data. */
  isDraining(node: EndpointId): boolean {
    const view = this.#run.views().find(({ id }) => id === node)
    return view !== undefined && this.#departureOf(view) !== null
  }

  /** The nodes that are handing off their data or were just asked to leave. */
  get nodes(): readonly EndpointId[] {
    return [...this.#leavers].flatMap(([id, { waiters: ends }]) => (ends.size > 0 || this.isDraining(id) ? [id] : []))
  }

  /** Describes what the node is waiting for, such as `n4, which is dead`. Returns null for an unknown node. */
  waitsFor(node: EndpointId): string | null {
    const view = this.#run.views().find(({ id }) => id === node)
    return view === undefined ? null : this.#describeWait(view)
  }

  #departureOf({ status }: NodeView): LeaveProgress | null {
    return this.#run.mode.membership?.leaveProgress?.(status) ?? null
  }

  #poll(): void {
    const run = this.#run
    if ((this.#leavers.size === 0 || run.ending.aborted) && this.#stopPolling !== null) {
      this.#stopPolling()
      this.#stopPolling = null
      return
    }
    const views = new Map(run.views().map((view) => [view.id, view]))
    for (const [id, leaver] of this.#leavers) {
      const view = views.get(id)
      if (view === undefined) {
        this.forget(id)
        notifyWaiters(leaver, 'removed')
      } else if (view.state === 'dead') notifyWaiters(leaver, 'dead')
      else if (this.#departureOf(view)?.done === true) this.#onDrained(id, leaver)
      else this.#trackProgress(view, leaver)
    }
  }

  #onDrained(id: EndpointId, leaver: LeavingNode): void {
    if (leaver.waiters.size > 0) {
      notifyWaiters(leaver, 'left')
      return
    }
    this.forget(id)
    const run = this.#run
    void run.turns.runExclusive([id], async () => {
      if (!run.cluster.ids.includes(id) || !this.isDraining(id)) return
      await retireNode(run, id)
      run.events.emit('note', `${id} has left: its data is handed over, and its process is stopped`)
    })
  }

  #trackProgress(view: NodeView, leaver: LeavingNode): void {
    const isSilent = this.#run.mode.membership?.leaveProgress !== undefined && this.#departureOf(view) === null
    leaver.silentPolls = isSilent ? leaver.silentPolls + 1 : 0
    if (leaver.silentPolls >= POLLS_BEFORE_SILENT * this.#run.options.patience) notifyWaiters(leaver, 'silent')
    const waits = this.#describeWait(view)
    leaver.unchangedPolls = waits === leaver.waitingFor ? leaver.unchangedPolls + 1 : 0
    leaver.waitingFor = waits
    if (leaver.unchangedPolls === POLLS_BEFORE_REPORT && leaver.waiters.size > 0)
      this.#run.events.emit('note', `leave ${view.id} waits for ${waits}`)
  }

  /** Names the nodes that a leaving node waits for, or the node itself if it is not running or has not started to leave. */
  #describeWait(view: NodeView): string {
    const awaited = view.state === 'live' ? (this.#departureOf(view)?.waitsFor ?? [view.id]) : [view.id]
    const states = new Map(this.#run.views().map(({ id, state }) => [id, state]))
    const stopped = awaited.filter((id) => states.get(id) !== 'live')
    if (stopped.length > 0) return stopped.map((id) => `${id}, which is ${states.get(id) ?? 'gone'}`).join(', and ')
    return awaited.length === 0 ? 'others to take over its data' : awaited.join(' ')
  }
}

function notifyWaiters({ waiters: ends }: LeavingNode, outcome: LeaveOutcome): void {
  for (const end of ends) end(outcome)
}
