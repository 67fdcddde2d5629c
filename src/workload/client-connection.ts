/** The connections through which clients, the load and the health probe reach the nodes. A driver supplies them. */
import type { OperationRequest } from '../history/event-types.ts'
import type { EndpointId, InspectQuery, MachineEvent, Operation, OperationResult } from '../protocol/machine.ts'
import type { Settings } from '../protocol/mode.ts'

/** One client's connection to the cluster. The caller starts one operation at a time. */
export interface ClientConnection {
  /** Starts an operation. Exactly one result with the same `id` follows through `onResult`, but never before `invoke` has returned. */
  invoke(operation: Operation): void
  /** Restricts the nodes that the client may contact; null allows all. */
  setReachable(nodes: readonly EndpointId[] | null): void
  /** Passes on a setting that was changed while the cluster runs. */
  set(name: string, value: string): void
  /** Ends the in-flight operation now. Its result is whatever is known about it so far. */
  giveUp(): void
  /** Queries the client's state machine, if it is one. */
  inspect?(query: InspectQuery): unknown
  /** Closes the connection. No results follow. */
  close(): Promise<void>
}

export interface ConnectionListener {
  onResult(result: OperationResult): void
  /** Called with each line that the client code of a user-written protocol prints. */
  onPrint?(event: MachineEvent): void
  /** Called with every other event of the client's state machine. */
  onEvent?(event: MachineEvent): void
  /** Called if the connection fails for good. No results follow. */
  onFailure(error: unknown): void
}

export interface ConnectionOptions extends ConnectionListener {
  readonly id: EndpointId
  readonly nodes: readonly EndpointId[]
  readonly settings: Settings
  /** A number, from 1, that distinguishes this client from earlier clients of the run with the same id. */
  readonly incarnation?: number | undefined
}

/**
 * The health probe's connection. Each operation names its target node in `via`, and several can be in flight, one for each target. A driver
 * may send any harmless request in place of the operation, since the probe reads only the outcome.
 */
export interface ProbeConnection extends Pick<ClientConnection, 'invoke' | 'set' | 'inspect' | 'close'> {
  /** Tells the connection that the set of probed endpoints has changed. */
  watch?(targets: readonly EndpointId[]): void
}

export interface ProbeConnectionOptions extends ConnectionOptions {
  /** The endpoints that are probed one by one, or null if the cluster is probed as a whole (`ModeHealth.serviceProbe`). */
  readonly targets: readonly EndpointId[] | null
}

/** Converts a request to the operation that a connection takes. */
export function operationOf(id: number, { f, key, value, data, final, timeoutMs, via, options }: OperationRequest): Operation {
  return {
    id,
    f,
    key,
    value,
    timeoutUs: Math.round(timeoutMs * 1000),
    ...(data !== undefined && { data }),
    ...(final && { final }),
    ...(via !== undefined && { via }),
    ...(options !== undefined && { options }),
  }
}
