/** Generates the operations of a load's endpoint from a seed. Written values are unique in the run, so a checker can map each to its write. */
import { assert } from '../../protocol/assert.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { LoadContext } from '../../protocol/mode.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import type { GeneratedOperation, KeyDistribution, OperationSource } from '../types.ts'
import { CoordinationLoad } from './coordination-load.ts'
import { isOnceKey } from './once-keys.ts'
import { replaceUniqueValues, uniqueValue } from './unique-values.ts'

export interface OperationGeneratorOptions {
  readonly endpoint: EndpointId
  /** Set if the endpoint may have many clients. */
  readonly maxClients?: number
  readonly keys: number
  /** The number of the first key. Default 1. */
  readonly firstKey?: number | undefined
  /** The relative frequency of each operation, by name: `get`, `put`, `del`, `cas`, `add`, `mul` or `append`. */
  readonly mix: Readonly<Record<string, number>>
  readonly spread?: KeyDistribution | undefined
  /** The length to which the values of `put`, `cas` and `push` are padded. */
  readonly valueBytes?: number | undefined
  readonly seed: string
  /** The number of this load within the run: 1 for the first `load start`. It keeps a later load from repeating earlier values. */
  readonly epoch: number
  /** The mode's own generator of random operations. If it returns null, a standard operation is generated instead. */
  readonly draw?: ((context: Omit<LoadContext, 'nodes'>) => GeneratedOperation | null) | undefined
}

const UNIFORM: KeyDistribution = { hot: 0, zipf: false }

/**
 * The key prefixes for text (`k`), number (`sum`) and list values. Each type has its own keys, or most operations would fail with a type
 * error.
 */
type KeyFamily = 'k' | 'sum' | 'list'

const KEY_FAMILY: Readonly<Record<string, KeyFamily>> = { put: 'k', del: 'k', cas: 'k', add: 'sum', mul: 'sum', append: 'list' }
/** After this many appends the endpoint moves on to a new list, so that no list reaches the size limit of a value. */
const APPENDS_PER_LIST = 200
/** The factors for `mul`, chosen so that products stay within the digit limit however long the load runs. */
const FACTORS = ['-1', '1'] as const

/** Whether a load with this mix only reads and writes values of numbered keys, and removes none. */
export function onlyWritesValues(mix: Readonly<Record<string, number>>): boolean {
  return Object.entries(mix).every(([f, weight]) => weight === 0 || f === 'get' || (f !== 'del' && Object.hasOwn(KEY_FAMILY, f)))
}

/** Whether a load can write this key. */
export function isNumberedKey(key: string): boolean {
  return /^(?:k\d+|sum\d+|list\d+-\d+)$/.test(key) || isOnceKey(key)
}

/** The keys with which a load begins. */
export function numberedKeys(first: number, count: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => first + at).flatMap((number) => [`k${number}`, `sum${number}`, `list${number}-0`])
}

export class OperationGenerator implements OperationSource {
  readonly #options: OperationGeneratorOptions
  readonly #random: Random
  readonly #operations: readonly (readonly [f: string, weight: number])[]
  readonly #readWeights: readonly (readonly [KeyFamily, number])[]
  /** The latest value that the endpoint's clients saw for each key, used as the expected value of a compare-and-set. */
  readonly #lastSeen = new Map<string, string | null>()
  readonly #coordinations = new Map<EndpointId, CoordinationLoad>()
  #writes = 0
  #appends = 0

  constructor(options: OperationGeneratorOptions) {
    const { mix, seed, endpoint, epoch } = options
    this.#options = options
    this.#random = seededRandom(`${seed}/load/${epoch}/${endpoint}`)
    this.#operations = Object.entries(mix).filter(([, weight]) => weight > 0)
    assert(this.#operations.length > 0, 'a load needs an operation with a weight')
    this.#readWeights = weighFamilies(this.#operations)
  }

  next(client: EndpointId): GeneratedOperation {
    const f = this.#pick(this.#operations)
    const family = (Object.hasOwn(KEY_FAMILY, f) ? KEY_FAMILY[f] : undefined) ?? this.#pick(this.#readWeights)
    const key = this.#pickKey(family)
    const own = this.#options.draw?.({ f, key, client, unique: this.#paddedValue(client), random: this.#random })
    if (own != null) return own
    const coordination = this.#coordinationOf(client)
    const drawn = coordination.draw(f, /\d+/.exec(key)?.[0] ?? '', () => this.#paddedValue(client))
    return drawn ?? coordination.withFence(this.#operationOnKey(client, f, key))
  }

  /** The retry writes a value of its own, since both attempts may take effect, and a checker must tell them apart. */
  retryOf(client: EndpointId, operation: GeneratedOperation): GeneratedOperation {
    const { value } = operation
    const renewed = (text: string | null): string | null => text && replaceUniqueValues(text, () => this.#uniqueValue(client))
    return { ...operation, value: typeof value === 'object' && value !== null ? [value[0], renewed(value[1])] : renewed(value) }
  }

  #coordinationOf(client: EndpointId): CoordinationLoad {
    return this.#coordinations.getOrInsertComputed(client, () => new CoordinationLoad())
  }

  #operationOnKey(client: EndpointId, f: string, key: string): GeneratedOperation {
    switch (f) {
      case 'put':
        return { f, key, value: this.#paddedValue(client) }
      case 'cas':
        return { f, key, value: [this.#lastSeen.get(key) ?? null, this.#paddedValue(client)] }
      case 'add':
        // With hundreds of unknown outcomes, a checker could not tell which amounts a sum contains.
        return { f, key, value: this.#options.maxClients === undefined ? String(this.#random.between(1, 9)) : '1' }
      case 'mul':
        return { f, key, value: this.#random.pick(FACTORS) }
      case 'append':
        return { f, key, value: `${this.#uniqueValue(client)};` }
      default:
        return { f, key, value: null }
    }
  }

  recordResult(client: EndpointId, operation: GeneratedOperation, result: OperationResult): void {
    this.#coordinationOf(client).recordResult(operation, result)
    const [{ f, key, value }, { outcome, value: answer, was }] = [operation, result]
    if (!this.#options.mix.cas) return
    if (was !== undefined) this.#lastSeen.set(key, was)
    else if (outcome !== 'ok') return
    else if (f === 'get' && answer !== undefined) this.#lastSeen.set(key, answer)
    else if (f === 'put' && typeof value === 'string' && !isOnceKey(key)) this.#lastSeen.set(key, value)
    else if (f === 'del') this.#lastSeen.set(key, null)
    else if (f === 'cas' && typeof value === 'object' && value !== null) this.#lastSeen.set(key, value[1])
  }

  #pickKey(family: KeyFamily): string {
    const { firstKey = 1 } = this.#options
    const number = firstKey - 1 + this.#pickKeyNumber()
    if (family !== 'list') return `${family}${number}`
    return `list${number}-${Math.floor(this.#appends++ / APPENDS_PER_LIST)}`
  }

  #pickKeyNumber(): number {
    const { keys, spread = UNIFORM } = this.#options
    if (spread.hot > 0 && this.#random.chance(spread.hot)) return 1
    // Pick a key number. For Zipf, a log-uniform draw is close enough: key n is picked about 1/n as often as key 1.
    return spread.zipf ? Math.floor((keys + 1) ** this.#random.next()) : this.#random.between(1, keys)
  }

  #uniqueValue(client: EndpointId): string {
    return uniqueValue(client, this.#options.epoch, ++this.#writes)
  }

  #paddedValue(client: EndpointId): string {
    return this.#uniqueValue(client).padEnd(this.#options.valueBytes ?? 0, 'x')
  }

  #pick<T>(weighted: readonly (readonly [T, number])[]): T {
    let rest = this.#random.next() * weighted.reduce((sum, [, weight]) => sum + weight, 0)
    for (const [item, weight] of weighted) {
      rest -= weight
      if (rest < 0) return item
    }
    const last = weighted.at(-1)
    assert(last !== undefined, 'a choice needs something to choose from')
    return last[0]
  }
}

/**
 * Returns how often to read text, number and list keys: in proportion to the writes of each type. Without writes, only text keys are read.
 */
function weighFamilies(operations: readonly (readonly [string, number])[]): (readonly [KeyFamily, number])[] {
  const weights: (readonly [KeyFamily, number])[] = []
  for (const family of ['k', 'sum', 'list'] as const) {
    const weight = operations.reduce((sum, [f, w]) => sum + (KEY_FAMILY[f] === family ? w : 0), 0)
    if (weight > 0) weights.push([family, weight])
  }
  return weights.length > 0 ? weights : [['k', 1]]
}
