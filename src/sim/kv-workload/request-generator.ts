/** Generates key-value requests: put, get, cas, del, append and add on a few keys. Every written value is unique. */
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import type { ClientRequest } from '../sim-test.ts'
import type { KvInvocation } from './oracle.ts'

export interface KvClientState {
  readonly id: EndpointId
  /** The last value that this client read or wrote for each key. Used as the expected value of a `cas`, so that it can succeed. */
  readonly lastSeen: Map<string, string | null>
  /** The values that any client has sent. A schedule's requests were not drawn here, so `serial` alone does not keep values unique. */
  readonly sentValues: ReadonlySet<unknown>
  serial: number
}

const REGISTER_MIX = ['put', 'put', 'put', 'get', 'get', 'get', 'get', 'cas', 'cas', 'del'] as const

const APPENDS_PER_LIST = 25

export interface KvWorkloadConfig {
  /**
   * The keys to use. Keys starting with `s` are written with `append`, and keys starting with `n` with `add`, if the mode supports that.
   * The checks ignore key names.
   */
  readonly keys: readonly string[]
  readonly operations: readonly string[]
  readonly nodes: readonly EndpointId[]
  /** The probability that a client sends an operation to one fixed node only. This tests reads and writes at non-leaders. */
  readonly pinned: number
  /** The probability that a put's value is too long for one datagram. */
  readonly long: number
}

/** Length range of a long value, which spans up to three datagrams. */
const LONG_VALUE_CHARS = [9_000, 20_000] as const

export function nextKvRequest(client: KvClientState, config: KvWorkloadConfig, random: Random): ClientRequest {
  const request = drawRequest(client, config, random)
  const value =
    request.f === 'put' && random.chance(config.long) ? `${request.value}${'~'.repeat(random.between(...LONG_VALUE_CHARS))}` : request.value
  return { ...request, value, ...(random.chance(config.pinned) && { via: random.pick(config.nodes) }) }
}

function drawRequest(client: KvClientState, { keys, operations }: KvWorkloadConfig, random: Random): ClientRequest {
  const key = random.pick(keys)
  if (!key.startsWith('r')) {
    const write = uniqueWriteTo(key, client, operations)
    return random.chance(0.6) ? write : { f: 'get', key: write.key, value: null }
  }
  const f = random.pick(REGISTER_MIX.filter((name) => operations.includes(name)))
  if (f === 'put') return uniqueWriteTo(key, client, operations)
  if (f === 'cas') return { f, key, value: [client.lastSeen.get(key) ?? null, uniqueValue(client)] }
  return { f, key, value: null }
}

/** Returns an unconditional write that fits the key's type. Falls back to put if the mode lacks append or add. */
export function uniqueWriteTo(key: string, client: KvClientState, operations: readonly string[]): ClientRequest {
  // Start a new list periodically, to bound its length. All clients switch at about the same time.
  const list = `${key}.${Math.floor(client.serial / APPENDS_PER_LIST)}`
  if (key.startsWith('s') && operations.includes('append')) return { f: 'append', key: list, value: uniqueValue(client, ';') }
  if (key.startsWith('n') && operations.includes('add')) return { f: 'add', key, value: '1' }
  return { f: 'put', key, value: uniqueValue(client) }
}

function uniqueValue(client: KvClientState, suffix = ''): string {
  let value: string
  do value = `${client.id}.${++client.serial}${suffix}`
  while (client.sentValues.has(value))
  return value
}

export function recordKvResult(client: KvClientState, invocation: KvInvocation, result: OperationResult): void {
  if (result.outcome === 'ok') {
    if (invocation.f === 'get') client.lastSeen.set(invocation.key, result.value ?? null)
    else if (invocation.f === 'del') client.lastSeen.set(invocation.key, null)
    else if (invocation.f === 'put' && typeof invocation.value === 'string') client.lastSeen.set(invocation.key, invocation.value)
    else if (invocation.f === 'cas' && Array.isArray(invocation.value)) client.lastSeen.set(invocation.key, invocation.value[1] ?? null)
  } else if (result.was !== undefined) {
    client.lastSeen.set(invocation.key, result.was)
  }
}
