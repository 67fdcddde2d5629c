/** What clients have written to a log, whatever replicates it; and how that stands in a record. */
import type { EndpointId } from '../../machine/contract.ts'
import type { OperationValue } from '../limits.ts'
import { isCount } from './shapes.ts'
import { isOperand } from './stores/operations.ts'

export type ClientCommand =
  /**
   * Opens a session; its id is this entry's index (dissertation §6.3). `request`: which question of the client it answers; logs of earlier
   * versions do not say.
   */
  | { readonly kind: 'open'; readonly client: EndpointId; readonly request?: string }
  | {
      readonly kind: 'write'
      readonly client: EndpointId
      readonly session: number
      readonly serial: number
      readonly f: string
      readonly key: string
      readonly value: OperationValue
      /** When it was appended, in the log's time: for operations that measure leases. */
      readonly atMs?: number
      /** `printer:33`: only if this is the newest token of that lock. */
      readonly fence?: string
      /** The client's own name for it, where the store is cut into parts that move: `c1.x7.12`. */
      readonly op?: string
    }

/** Behind the kind. */
export function fieldsOf(command: ClientCommand): unknown[] {
  if (command.kind === 'open') return command.request === undefined ? [command.client] : [command.client, command.request]
  return [command.client, command.session, command.serial, command.f, command.key, command.value, ...extrasOf(command)]
}

/** Most writes have none, and their records are as they always were. */
function extrasOf({ atMs, fence, op }: Extract<ClientCommand, { kind: 'write' }>): unknown[] {
  if (op !== undefined) return [atMs ?? null, fence ?? null, op]
  return atMs === undefined && fence === undefined ? [] : [atMs ?? null, fence ?? null]
}

/** Null for what is none. */
export function readCommand(kind: unknown, fields: readonly unknown[]): ClientCommand | null {
  const [client, session, serial, f, key, value, atMs = null, fence = null, op = null] = fields
  if (typeof client !== 'string') return null
  if (kind === 'open') return { kind, client, ...(typeof session === 'string' ? { request: session } : {}) }
  if (kind !== 'write' || !isCount(session) || !isCount(serial) || typeof key !== 'string') return null
  if (typeof f !== 'string' || !isOperand(f, value)) return null
  if ((atMs !== null && !isCount(atMs)) || (fence !== null && typeof fence !== 'string')) return null
  if (op !== null && typeof op !== 'string') return null
  if (atMs === null && fence === null && op === null) return { kind, client, session, serial, f, key, value }
  const extras = { ...(atMs === null ? {} : { atMs }), ...(fence === null ? {} : { fence }), ...(op === null ? {} : { op }) }
  return { kind, client, session, serial, f, key, value, ...extras }
}
