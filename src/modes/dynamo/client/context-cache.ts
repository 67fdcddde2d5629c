/** A client's LRU cache of the causal context of each key, fed by its reads and acknowledged writes. */
import { byText, coversContext, unionContexts } from '../versions/causal-context.ts'
import { type ClientContext, EMPTY_CONTEXT } from './context-token.ts'

const MAX_KEYS = 1_000
/**
 * Maximum dots (version ids) in a cached context. Every write sends the context, and writes without a read in between would grow it
 * forever.
 */
const MAX_DOTS = 32
/** Maximum write ids in a context. It is generous, because dropping ids hides which versions a write superseded. */
const MAX_OPS = 1_024

export class ContextCache {
  readonly #contexts = new Map<string, ClientContext>()

  get(key: string): ClientContext | null {
    return this.#contexts.get(key) ?? null
  }

  /** Caches the context that a read returned: replaces the cached context if the new one covers it, else merges the two. */
  recordRead(key: string, found: ClientContext): ClientContext {
    const before = this.#contexts.get(key) ?? EMPTY_CONTEXT
    if (coversContext(found.causality, before.causality)) return this.#remember(key, found)
    const causality = unionContexts(before.causality, found.causality)
    // If the merged context has too many dots, keep only the new one. Drop the old write ids too, or a write would claim to supersede
    // versions not in its context.
    if (causality.dots.length > MAX_DOTS) return this.#remember(key, found)
    return this.#remember(key, { causality, ops: [...new Set([...before.ops, ...found.ops])].sort(byText).slice(0, MAX_OPS) })
  }

  /** Caches the context returned by a write: replaces the cached context if the write was based on it, else merges the two. */
  recordWrite(key: string, sent: ClientContext | null, received: ClientContext): ClientContext {
    const before = this.#contexts.get(key)
    return before === undefined || before === sent ? this.#remember(key, received) : this.recordRead(key, received)
  }

  #remember(key: string, context: ClientContext): ClientContext {
    this.#contexts.delete(key)
    this.#contexts.set(key, context)
    if (this.#contexts.size > MAX_KEYS) this.#contexts.delete(this.#contexts.keys().next().value ?? '')
    return context
  }
}
