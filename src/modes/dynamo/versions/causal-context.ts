/**
 * Set operations on causal contexts. In the normal form, the clock holds each actor's gapless events from 1, the dots hold all other
 * events, and both are sorted. So equal sets have identical representations. Actor ids are untrusted, so inherited object properties are
 * never read.
 */
import type { CausalContext, Dot, VectorClock } from './version-types.ts'

export const NO_EVENTS: CausalContext = { clock: {}, dots: [] }

export function counterOf(clock: VectorClock, actor: string): number {
  return Object.hasOwn(clock, actor) ? (clock[actor] ?? 0) : 0
}

export function isSameDot(a: Dot | undefined, b: Dot): boolean {
  return a !== undefined && a.n === b.n && a.actor === b.actor
}

export function hasDot(set: CausalContext, dot: Dot): boolean {
  return dot.n <= counterOf(set.clock, dot.actor) || set.dots.some((other) => isSameDot(other, dot))
}

export function coversContext(set: CausalContext, inner: CausalContext): boolean {
  for (const actor of Object.keys(inner.clock)) {
    const n = counterOf(inner.clock, actor)
    const from = counterOf(set.clock, actor)
    if (n <= from) continue
    const beyond = new Set(set.dots.filter((dot) => dot.actor === actor && dot.n > from && dot.n <= n).map((dot) => dot.n))
    if (beyond.size < n - from) return false
  }
  return inner.dots.every((dot) => hasDot(set, dot))
}

export function addDot(set: CausalContext, dot: Dot): CausalContext {
  if (hasDot(set, dot)) return set
  const before = counterOf(set.clock, dot.actor)
  if (dot.n === before + 1 && set.dots.length === 0) {
    // Fast paths that skip normalisation: the dot is the next event of an actor in the clock, or the very first event.
    if (before > 0) return { clock: { ...set.clock, [dot.actor]: dot.n }, dots: [] }
    if (Object.keys(set.clock).length === 0) return { clock: { [dot.actor]: dot.n }, dots: [] }
  }
  return normalizeContext(new Map(Object.entries(set.clock)), [...set.dots, dot])
}

export function unionContexts(a: CausalContext, b: CausalContext): CausalContext {
  if (a === b || coversContext(a, b)) return a
  if (coversContext(b, a)) return b
  const clock = new Map(Object.entries(a.clock))
  for (const [actor, n] of Object.entries(b.clock)) clock.set(actor, Math.max(n, clock.get(actor) ?? 0))
  return normalizeContext(clock, [...a.dots, ...b.dots])
}

/** Returns the context with all events of the dot's actor added, from 1 up to the dot's counter, including any gaps. */
export function advanceTo({ clock, dots }: CausalContext, { actor, n }: Dot): CausalContext {
  const raised = new Map(Object.entries(clock))
  raised.set(actor, Math.max(n, raised.get(actor) ?? 0))
  return normalizeContext(raised, dots)
}

export function lastCounterOf({ clock, dots }: CausalContext, actor: string): number {
  return dots.reduce((last, dot) => (dot.actor === actor ? Math.max(last, dot.n) : last), counterOf(clock, actor))
}

/** Builds a context in normal form. The dots may be unsorted, repeated or already covered by the clock. */
export function normalizeContext(clock: Map<string, number>, dots: readonly Dot[]): CausalContext {
  const beyond: Dot[] = []
  for (const dot of [...dots].sort(byDot)) {
    const run = clock.get(dot.actor) ?? 0
    if (dot.n <= run) continue
    if (dot.n === run + 1) clock.set(dot.actor, dot.n)
    else if (!isSameDot(beyond.at(-1), dot)) beyond.push(dot)
  }
  return { clock: toVectorClock(clock), dots: beyond }
}

/** Builds a clock sorted by actor. Every actor id becomes an own property, even `__proto__`. */
export function toVectorClock(entries: Iterable<readonly [string, number]>): VectorClock {
  return Object.fromEntries([...entries].filter((entry) => entry[1] > 0).sort((a, b) => byActor(a[0], b[0])))
}

/** Whether the clock's actors are sorted as `toVectorClock` sorts them. */
export function isNormalizedClock(clock: VectorClock): boolean {
  const actors = Object.keys(clock)
  return actors.every((actor, i) => i === 0 || byActor(actors[i - 1] ?? '', actor) < 0)
}

export function byDot(a: Dot, b: Dot): number {
  return byActor(a.actor, b.actor) || a.n - b.n
}

/** Sorts shorter ids first, so that n2 comes before n10. */
export function byActor(a: string, b: string): number {
  return a.length - b.length || byText(a, b)
}

export function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
