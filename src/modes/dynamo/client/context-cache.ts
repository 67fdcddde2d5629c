/** A client's LRU cache of the causal context of each key, fed by its reads and acknowledged writes. */
import { byText, coversContext, unionContexts } from '../versions/causal-context.ts'
import { type ClientContext, EMPTY_CONTEXT } from './context-token.ts'

const MAX_KEYS = 1_000
/** Bounds a context, which is sent with every write and would grow without limit under blind writes. */
const MAX_DOTS = 32
/** This limit is generous, because dropping write ids makes a write appear to supersede less than it did. */
const MAX_OPS = 1_024

export class ContextCache {
  readonly #contexts = new Map<string, ClientContext>()

  get(key: string): ClientContext | null {
    return this.#contexts.get(key) ?? null
  }

  /** Merges the context of a read into the cached one, or replaces the cached one if the read covers it. */
  recordRead(key: string, found: ClientContext): ClientContext {
    const before = this.#contexts.get(key) ?? EMPTY_CONTEXT
    if (coversContext(found.causality, before.causality)) return this.#remember(key, found)
    const causality = unionContexts(before.causality, found.causality)
    // Drop the write ids together with the dots: a write must not claim to supersede versions that are not in its context.
    if (causality.dots.length > MAX_DOTS) return this.#remember(key, found)
    return this.#remember(key, { causality, ops: [...new Set([...before.ops, ...found.ops])].sort(byText).slice(0, MAX_OPS) })
  }

  /** Records an acknowledged write. Its context replaces the cached one if the write was based on that, and is merged in otherwise. */
  recordWrite(key: string, sent: ClientContext | null, received: ClientContext): ClientContext {
    const before = this.#contexts.get(key)
    return before === undefined || before === sent ? this.#remember(key, received) : this.recordRead(key, received)
  }

  #remember(key: string, context: ClientContext): ClientContext {
    this.#contexts.delete(key)
    this.#contexts.set(key, context)
    const [oldest] = this.#contexts.keys()
    if (this.#contexts.size > MAX_KEYS && oldest !== undefined) this.#contexts.delete(oldest)
    return context
  }
}
