/** The requests of an epoch. They come from the protocol's workload, but are few and mostly share a key, so that they conflict. */
import type { Id } from '../../protocol/public/types.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { ClientRequest } from '../../sim/sim-test.ts'
import { toModeRequest } from '../../user-protocol/mode.ts'
import { drawRequest } from '../../user-protocol/rules-and-workload.ts'
import type { Engine } from '../engine/engine.ts'

/** How often the workload is sampled. An operation with a share of 5 %, such as a change of membership, is then seen for most nodes. */
const SAMPLES = 200
/** The limits on the keys and on the variants of each operation, from which an epoch draws its own. */
const KEY_LIMITS = [1, 1, 1, 1, 2, SAMPLES]
const VARIANT_LIMITS = [6, SAMPLES]
/** Each epoch favours some operations, however rare they are in the workload. */
const WEIGHTS = [1, 6]
/** A set of operations has this many bits, and those of two clients lie this far apart. */
const SET_BITS = 30
const SEQS_PER_CLIENT = 8
const DEFAULT_KEYS = ['x', 'y']

type Access = 'read' | 'write' | 'any'
/** A class of operations, one by its name, or one variant of one operation that writes. Both numbers wrap around, and the weights do not apply. */
export type RequestKind = Access | { readonly f: string } | { readonly operation: number; readonly variant: number }
/** The requests of each operation. */
type Pool = Readonly<Record<Access, readonly (readonly ClientRequest[])[]>>

export class Requests {
  readonly #engine: Engine
  readonly #keyLimit: number
  readonly #variantLimit: number
  readonly #weights: ReadonlyMap<string, number>
  /** The pools by the client and the number of its operation. */
  readonly #pools: Pool[] = []

  constructor(engine: Engine, random: Random) {
    this.#engine = engine
    this.#keyLimit = random.pick(KEY_LIMITS)
    this.#variantLimit = random.pick(VARIANT_LIMITS)
    this.#weights = new Map(Object.keys(engine.setup.program.operations).map((f) => [f, random.pick(WEIGHTS)]))
  }

  /** Returns the client's next request, of this kind if there is one. */
  draw(client: number, kind: RequestKind, random: Random): ClientRequest {
    const { ids, program } = this.#engine.setup
    const seq = this.#engine.process(client).seq + 1
    const at = seq * ids.length + client
    this.#pools[at] ??= this.#sample(ids[client] as Id, seq)
    const request = select(this.#pools[at], kind, random)
    const isDefaultCas = program.definition.workload === undefined && Array.isArray(request.value)
    return isDefaultCas ? { ...request, value: [this.#lastSeen(request.key), request.value[1]] } : request
  }

  #sample(client: Id, seq: number): Pool {
    const { program, nodes, seed } = this.#engine.setup
    // All pools use the same random numbers, and so have the same keys. The 0 keeps `unique` apart from that of the recovery phase.
    const context = { client, unique: `${client}-0${seq}`, random: seededRandom(`${seed}/requests`), nodes }
    const samples = Array.from({ length: SAMPLES }, () => toModeRequest(drawRequest(program, context, { keys: DEFAULT_KEYS }), program))
    const distinct = [...new Map(samples.map((request) => [JSON.stringify(request), request])).values()]
    const keys = [...new Set(distinct.map(({ key }) => key))]
    const any = [...Map.groupBy(distinct, ({ f }) => f)].flatMap(([f, requests]) => {
      const own = keys.filter((key) => requests.some((request) => request.key === key)).slice(0, this.#keyLimit)
      const variants = requests.filter(({ key }) => own.includes(key)).slice(0, this.#variantLimit)
      return Array<readonly ClientRequest[]>(this.#weights.get(f) ?? 1).fill(variants)
    })
    const read = any.filter(([first]) => program.operations[first?.f ?? '']?.readOnly === true)
    const write = any.filter((requests) => !read.includes(requests))
    return { any, read: read.length > 0 ? read : any, write: write.length > 0 ? write : any }
  }

  /** Returns the value that an operation last read or wrote, so that a `cas` can succeed. */
  #lastSeen(key: string): string | null {
    for (let mark = this.#engine.cluster.lastMark; mark !== null; mark = mark.previous) {
      const { request } = mark.invocation
      if (request.key !== key || mark.result?.ok !== true) continue
      if (typeof mark.result.value === 'string') return mark.result.value
      return typeof request.value === 'string' ? request.value : (request.value?.[1] ?? null)
    }
    return null
  }
}

function select(pool: Pool, kind: RequestKind, random: Random): ClientRequest {
  if (typeof kind === 'string') return random.pick(random.pick(pool[kind]))
  if ('f' in kind) return random.pick(pool.any.find(([first]) => first?.f === kind.f) ?? random.pick(pool.any))
  const operations = [...new Set(pool.write)]
  const variants = operations[kind.operation % operations.length] as readonly ClientRequest[]
  return variants[kind.variant % variants.length] as ClientRequest
}

/** Returns the set of the operations whose id or unique value occurs in a text. In a long run, some operations share a bit. */
export function operationsInText(text: string): number {
  let set = 0
  for (const [, client, seq] of text.matchAll(/c(\d)(?:\.|-0)(\d+)/g))
    set |= 1 << ((Number(seq) + SEQS_PER_CLIENT * Number(client)) % SET_BITS)
  return set
}
