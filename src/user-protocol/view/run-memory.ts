/** What the lab remembers about one run of a protocol: its events, and the states of processes that cannot be asked now. */
import { PROBE } from '../../protocol/endpoint-ids.ts'
import { CLIENT_END_EVENT, type MachineEvent } from '../../protocol/machine.ts'
import type { ClusterInspector, EventOrigin } from '../../protocol/mode.ts'
import type { Id } from '../../protocol/public/types.ts'
import { isClientId } from '../resolved-definition.ts'
import { ChannelBacklog } from './channel-backlog.ts'
import { EventTrace } from './event-trace.ts'
import type { SampledState, StateReport } from './inspected-machine.ts'
import { RuleEvents } from './rule-events.ts'

export interface RecoveredDisk {
  readonly disk: object
  /** See `DurableState.tip`. */
  readonly tip: string
}

export class RunMemory extends EventTrace {
  readonly lastStates = new Map<Id, SampledState>()
  /** The disk of each stopped process, with the log that it was recovered from. */
  readonly disks = new WeakMap<readonly Uint8Array[], RecoveredDisk>()
  /** The logs with which a resumed run began; null for one that cannot be read. Empty in any other run. */
  readonly initialLogs = new Map<Id, readonly Uint8Array[] | null>()
  readonly wiped = new Set<Id>()
  /** These three members serve the `always` rules, and stay empty for a protocol without any. */
  readonly ruleEvents = new RuleEvents()
  readonly backlog = new ChannelBacklog()
  readonly endedClients: { readonly id: Id; readonly report: StateReport }[] = []
  readonly #hasRules: boolean

  constructor({ hasRules = false } = {}) {
    super()
    this.#hasRules = hasRules
  }

  override onEvent(origin: EventOrigin, event: MachineEvent): void {
    const { id } = origin
    // A rule needs the health probe's events, because the nodes' states reflect its requests. The trace leaves them out.
    if (id !== PROBE) super.onEvent(origin, event)
    if (!this.#hasRules) return
    this.ruleEvents.onEvent(origin, event)
    if (!isClientId(id)) this.backlog.onEvent(origin, JSON.stringify(event).length)
    else if (event.type === CLIENT_END_EVENT) this.endedClients.push({ id, report: event.state as StateReport })
  }

  override onCrash(origin: EventOrigin): void {
    super.onCrash(origin)
    this.backlog.onCrash(origin)
  }

  hasStateOf(id: Id): boolean {
    return this.lastStates.has(id)
  }

  onResume(id: Id, log: readonly Uint8Array[] | null): void {
    this.initialLogs.set(id, log)
  }

  onWipe(id: Id): void {
    this.wiped.add(id)
  }
}

export function memoryOf(cluster: Pick<ClusterInspector, 'observer'>): RunMemory {
  return (cluster.observer as RunMemory | undefined) ?? new RunMemory()
}
