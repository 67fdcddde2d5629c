/** The simulated workload on a few keys: gets, puts with and without a context, appends, deletes and sibling resolution. */

import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import type { Random } from '../../../protocol/random.ts'
import type { ClientRequest } from '../../../sim/sim-test.ts'
import { LOCAL } from '../quorum.ts'

type OperationKind = 'get' | 'put' | 'blind' | 'del' | 'append' | 'resolve'

const MIXES = {
  mixed: { get: 4, put: 3, blind: 1, del: 1, append: 1, resolve: 1 },
  contended: { get: 2, put: 5, blind: 1, del: 0, append: 0, resolve: 1 },
  carts: { get: 2, put: 0, blind: 0, del: 1, append: 6, resolve: 1 },
  deletes: { get: 3, put: 3, blind: 1, del: 4, append: 0, resolve: 0 },
} as const satisfies Record<string, Record<OperationKind, number>>

export type DynamoProfile = keyof typeof MIXES
export const DYNAMO_PROFILES = Object.keys(MIXES) as readonly DynamoProfile[]

/** The size range of the workload's large values, which take up to three datagrams to send. */
const LONG_VALUE = [9_000, 20_000] as const
/** The operations that include a read, and so accept a read quorum (R). */
const TAKES_R: readonly OperationKind[] = ['get', 'del', 'append', 'resolve']
const MAX_CONTEXTS = 8
/** With zones, the share of local quorums among the values that operations give to R and W. */
const LOCAL_SHARE = 0.3

export interface DynamoWorkloadOptions {
  readonly keys: readonly string[]
  readonly nodes: readonly EndpointId[]
  readonly profile: DynamoProfile
  readonly n: number
  readonly hasZones: boolean
  readonly pinned: number
  readonly wanted: number
  readonly stale: number
  readonly long: number
}

export class DynamoWorkload {
  readonly #options: DynamoWorkloadOptions
  readonly #weightedKinds: readonly OperationKind[]
  /** The contexts returned to any client, by key, oldest first. */
  readonly #contexts = new Map<string, string[]>()
  /** Every context that was returned, after its key. */
  readonly #returned = new Set<string>()
  #serial = 0

  constructor(options: DynamoWorkloadOptions) {
    this.#options = options
    const mix = MIXES[options.profile]
    this.#weightedKinds = (Object.keys(mix) as OperationKind[]).flatMap((kind) => Array.from({ length: mix[kind] }, () => kind))
  }

  next(client: EndpointId, random: Random): ClientRequest {
    const { keys, nodes, pinned } = this.#options
    const key = random.pick(keys)
    const kind = random.pick(this.#weightedKinds)
    const options = this.#drawOptions(kind, key, random)
    return {
      f: kind === 'blind' ? 'put' : kind,
      key,
      value: this.#drawValue(kind, client, random),
      ...(random.chance(pinned) && { via: random.pick(nodes) }),
      ...(Object.keys(options).length > 0 && { options }),
    }
  }

  /** Remembers the causal context in a result, so that any client can later write with it as a deliberately stale context. */
  recordContext(key: string, { context }: OperationResult): void {
    if (context === undefined) return
    const contexts = this.#contexts.getOrInsert(key, [])
    contexts.push(context)
    this.#returned.add(`${key} ${context}`)
    if (contexts.length > MAX_CONTEXTS) contexts.shift()
  }

  /** Removes a context that no result has carried, since it would claim to supersede writes that the client never saw. */
  withKnownContext(request: ClientRequest): ClientRequest {
    const { context, ...options } = request.options ?? {}
    return context === undefined || this.#returned.has(`${request.key} ${context}`) ? request : { ...request, options }
  }

  #drawValue(kind: OperationKind, client: EndpointId, random: Random): string | null {
    switch (kind) {
      case 'get':
      case 'del':
        return null
      case 'resolve':
        return random.chance(0.5) ? null : `${client}-${++this.#serial}`
      case 'append':
        return `${client}-${++this.#serial};`
      case 'put':
      case 'blind': {
        const value = `${client}-${++this.#serial}`
        return random.chance(this.#options.long) ? `${value}${'~'.repeat(random.between(...LONG_VALUE))}` : value
      }
    }
  }

  #drawQuorumSize(random: Random): string {
    const { n, hasZones } = this.#options
    return hasZones && random.chance(LOCAL_SHARE) ? LOCAL : String(random.between(1, n))
  }

  #drawOptions(kind: OperationKind, key: string, random: Random): Readonly<Record<string, string>> {
    const { wanted, stale } = this.#options
    const options: Record<string, string> = {}
    if (kind === 'blind') options.blind = 'on'
    const contexts = this.#contexts.get(key)
    if (contexts !== undefined && (kind === 'put' || kind === 'del') && random.chance(stale)) options.context = random.pick(contexts)
    if (random.chance(wanted)) {
      if (TAKES_R.includes(kind) && random.chance(0.6)) options.r = this.#drawQuorumSize(random)
      if (kind !== 'get' && random.chance(0.6)) options.w = this.#drawQuorumSize(random)
      if (random.chance(0.3)) options.quorum = random.pick(['sloppy', 'strict'])
    }
    return options
  }
}
