/** The replicated service: a deterministic key-value store that remembers its last reply to each client (§4.1). */
import { applyOp, type Id, type Result } from 'splitbrain/protocol'
import type { ClientRequest } from './messages.ts'

/** A snapshot travels in one message, so the keys and values together may take only this many characters of JSON. */
export const MAX_STORE_CHARACTERS = 50_000

export interface Service {
  values: Record<string, string>
  characters: number
  lastReplies: Record<Id, { timestamp: number; result: Result }>
}

export const emptyService = (): Service => ({ values: {}, characters: 0, lastReplies: {} })

export function hasExecuted(service: Service, { signer, timestamp }: ClientRequest): boolean {
  return timestamp <= (service.lastReplies[signer]?.timestamp ?? -1)
}

export function execute(service: Service, request: ClientRequest): void {
  service.lastReplies[request.signer] = { timestamp: request.timestamp, result: applyWithinLimit(service, request) }
}

function applyWithinLimit(service: Service, request: ClientRequest): Result {
  const { key } = request
  const entry: Record<string, string> = Object.hasOwn(service.values, key) ? { [key]: service.values[key] ?? '' } : {}
  const before = JSON.stringify(entry).length
  applyOp(entry, request)
  const characters = service.characters + JSON.stringify(entry).length - before
  if (characters > MAX_STORE_CHARACTERS)
    return {
      ok: false,
      code: 'too-large',
      why: `cannot write, because the store is limited to ${MAX_STORE_CHARACTERS} characters. Delete a key first`,
    }
  service.characters = characters
  return applyOp(service.values, request)
}

/** Returns the state as a text. Keys are sorted, so that equal states have equal digests. */
export function snapshotOf({ values, characters, lastReplies }: Service): string {
  const sorted = (table: object): object => Object.fromEntries(Object.entries(table).sort(([a], [b]) => (a < b ? -1 : 1)))
  return JSON.stringify({ values: sorted(values), characters, lastReplies: sorted(lastReplies) })
}
