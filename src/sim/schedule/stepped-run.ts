/** What the shrinker and the guards of the fault model need of a run. The simulator's `ScheduleRun` and the fast engine both provide it. */
import type { EndpointId, Stream } from '../../protocol/machine.ts'
import type { Json } from '../../util/exact-json.ts'
import type { Scenario } from '../runner/scenario.ts'
import type { ClientRequest } from '../sim-test.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import type { DiskView } from './lost-disks.ts'
import type { MessageIndex, NamedMessage } from './message-index.ts'
import type { Choice } from './schedule.ts'
import { toShownData } from './shown-data.ts'

export interface ProcessStatus extends Readonly<Pick<SimEndpoint, 'id' | 'state' | 'hasInput' | 'deadlineUs'>> {
  readonly disk: { isWriting(stream: Stream): boolean }
}

/** For each server of a user's protocol: its `disk`, its `memory` if it is up, and a `true` for each of its `timers`. */
export type ServerStates = ReadonlyMap<EndpointId, Json>

export function toServerState(state: unknown, timers: readonly string[]): Json {
  return toShownData({ ...(state as object), timers: Object.fromEntries(timers.map((name) => [name, true])) })
}

export interface SteppedRun {
  readonly scenario: Scenario
  readonly nowUs: number
  readonly messages: Pick<MessageIndex<NamedMessage>, 'all' | 'series' | 'find'>
  readonly world: {
    readonly processes: readonly ProcessStatus[]
    process(id: EndpointId): ProcessStatus | undefined
  }
  readonly disks: DiskView
  /** The newest entry of the history if it is a success, and else null. Only its identity is used. */
  readonly newestSuccess: object | null
  /** See `Workload.adapt`. */
  adapt?(request: ClientRequest): ClientRequest
  serverStates(): ServerStates
  canMake(choice: Choice): boolean
  /** Returns the time at which a choice would be made, if it can be made now. */
  timeOf(choice: Choice): number
  /** Makes these choices in order until the run is over. The list may be a generator that looks at the run after each choice. */
  apply(choices: Iterable<Choice>): void
}
