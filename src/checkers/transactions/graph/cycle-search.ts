/** Decides by strongly connected components whether a dependency graph has a forbidden cycle, and finds short examples. */

import { type IntColumn, NONE } from '../../int-column.ts'
import { CYCLE_CLASSES, CYCLE_SUFFIXES, type CycleClass } from '../consistency-models.ts'
import { MAX_EXAMPLES } from '../findings.ts'
import { ALL_KINDS, CycleFinder, Digraph, ONWARD, PROCESS, REALTIME, RW, WR, WW } from './digraph.ts'

/** One dependency between two transactions, without the junctions on its way. */
export interface Hop {
  readonly from: number
  readonly to: number
  readonly kind: number
  readonly label: number
}

export interface CycleSearch {
  readonly cycles: readonly { readonly type: string; readonly hops: readonly Hop[] }[]
  /** False if the time ran out in a search on which the verdict depends. */
  readonly isComplete: boolean
}

/** The edges that a cycle may use besides those of the data, for each of CYCLE_SUFFIXES. */
const ORDER_MASKS = [ONWARD, ONWARD | PROCESS, ONWARD | PROCESS | REALTIME] as const
/** The number of cycles found in a component, of which the shortest is reported. */
const CANDIDATES = 4
/** If only a cycle's name depends on the search for G-single, it may look at this many edges, plus ten for each edge of the graph. */
const NAMING_WORK = 1_000_000

/** `deadlineMs` is on the clock of `performance.now()`. Each class of cycle is sought in up to `maxComponents` components. */
export function findCycles(whole: Digraph, forbidden: ReadonlySet<string>, deadlineMs: number, maxComponents = MAX_EXAMPLES): CycleSearch {
  const cycles: { type: string; hops: readonly Hop[] }[] = []
  const region = whole.components(ALL_KINDS)
  const graph = edgesOnCycles(whole, region)
  let isComplete = true
  if (graph.edges === 0) return { cycles, isComplete }
  /** By component: the worst class found with fewer kinds of edges. The same fault would show again with more kinds. */
  const explained = new Map<number, number>()
  for (const [level, suffix] of CYCLE_SUFFIXES.entries()) {
    const before = new Map(explained)
    for (const [rank, name] of CYCLE_CLASSES.entries()) {
      if (!forbidden.has(name + suffix)) continue
      const isNew = (vertex: number): boolean => (before.get(region.get(vertex)) ?? CYCLE_CLASSES.length) > rank
      const decidesVerdict = !forbidden.has(`G-nonadjacent-item${suffix}`)
      const hasBudget = (work: number): boolean => {
        if (!decidesVerdict) return work < NAMING_WORK + 10 * graph.edges
        isComplete &&= performance.now() < deadlineMs
        return isComplete
      }
      for (const edges of searchClass(graph, name, ORDER_MASKS[level] ?? ONWARD, { isNew, hasBudget, maxComponents })) {
        const hops = mergeOrderHops(simpleCycle(toHops(graph, edges)))
        const component = region.get(hops[0]?.from ?? NONE)
        explained.set(component, Math.min(explained.get(component) ?? rank, CYCLE_CLASSES.indexOf(classOf(hops))))
        cycles.push({ type: classOf(hops) + suffixOf(hops), hops })
      }
    }
  }
  return { cycles, isComplete }
}

function edgesOnCycles(whole: Digraph, component: IntColumn): Digraph {
  const graph = new Digraph(whole.vertices)
  // Copying backwards puts the data edges first in each vertex's list, so that a search prefers them to process and real-time edges.
  for (let edge = whole.edges - 1; edge >= 0; edge--)
    if (whole.isInside(edge, component))
      graph.addEdge(whole.from.get(edge), whole.to.get(edge), whole.kind.get(edge), whole.label.get(edge))
  return graph
}

interface SearchScope {
  /** Whether a cycle from this vertex is still wanted. */
  isNew(vertex: number): boolean
  hasBudget(work: number): boolean
  readonly maxComponents: number
}

/** Returns cycles of a class, or of a worse one, as lists of edges. */
function searchClass(graph: Digraph, name: CycleClass, orders: number, scope: SearchScope): number[][] {
  if (name === 'G0') return cyclesWith(graph, WW, WW | orders, scope)
  if (name === 'G1c') return cyclesWith(graph, WR, WW | WR | orders, scope)
  if (name === 'G2-item') return cyclesWith(graph, RW, WW | WR | RW | orders, scope)
  const doubled = withoutAdjacentRw(graph, WW | WR | RW | orders)
  if (name === 'G-single-item') return singleRwCycles(graph, doubled.components(ALL_KINDS), WW | WR | orders, scope)
  const cycles = cyclesWith(doubled, RW, ALL_KINDS, { ...scope, isNew: (vertex) => scope.isNew(vertex >> 1) })
  return cycles.map((edges) => edges.map((edge) => doubled.label.get(edge)))
}

/** Finds cycles along edges in `mask` that have an edge of the kind `required`: one for each of the first few components. */
function cyclesWith(graph: Digraph, required: number, mask: number, { isNew, maxComponents }: SearchScope): number[][] {
  const component = graph.components(mask)
  const finder = new CycleFinder(graph)
  const shortest = new ShortestCycles(graph, maxComponents)
  for (let seed = graph.edges - 1; seed >= 0; seed--) {
    if (graph.kind.get(seed) !== required || !graph.isInside(seed, component) || !isNew(graph.from.get(seed))) continue
    const home = component.get(graph.from.get(seed))
    if (shortest.wants(home))
      shortest.offer(
        home,
        finder.cycleThrough(seed, mask, (vertex) => component.get(vertex) === home),
      )
  }
  return shortest.cycles()
}

/**
 * Doubles each vertex v into 2v (entered by another kind) and 2v + 1 (entered by rw), and lets rw edges leave only the first. The cycles of
 * the result are those with no two rw edges in a row. Each edge's label is the original edge.
 */
function withoutAdjacentRw(graph: Digraph, mask: number): Digraph {
  const doubled = new Digraph(2 * graph.vertices)
  for (let edge = 0; edge < graph.edges; edge++) {
    const kind = graph.kind.get(edge)
    const from = 2 * graph.from.get(edge)
    const to = 2 * graph.to.get(edge)
    if ((kind & mask) === 0) continue
    doubled.addEdge(from, kind === RW ? to + 1 : to, kind, edge)
    if (kind !== RW) doubled.addEdge(from + 1, kind === ONWARD ? to + 1 : to, kind, edge)
  }
  return doubled
}

/** Finds cycles with exactly one rw edge. This needs a search for each rw edge, so it is the only part that can take quadratic time. */
function singleRwCycles(
  graph: Digraph,
  doubledComponent: IntColumn,
  mask: number,
  { isNew, hasBudget, maxComponents }: SearchScope,
): number[][] {
  const rank = graph.components(mask)
  const finder = new CycleFinder(graph)
  const shortest = new ShortestCycles(graph, maxComponents)
  for (let seed = graph.edges - 1; seed >= 0; seed--) {
    if (graph.kind.get(seed) !== RW) continue
    const reader = graph.from.get(seed)
    const home = doubledComponent.get(2 * reader)
    if (doubledComponent.get(2 * graph.to.get(seed) + 1) !== home || !isNew(reader) || !shortest.wants(home)) continue
    if (!hasBudget(finder.work)) break
    // No path leads from a lower rank back to the reader.
    shortest.offer(
      home,
      finder.cycleThrough(seed, mask, (vertex) => rank.get(vertex) >= rank.get(reader)),
    )
  }
  return shortest.cycles()
}

/** Keeps the shortest of a few cycles for each of a few components. */
class ShortestCycles {
  readonly #graph: Digraph
  readonly #best = new Map<number, { edges: number[]; length: number; offers: number }>()
  readonly #maxComponents: number

  constructor(graph: Digraph, maxComponents: number) {
    this.#maxComponents = maxComponents
    this.#graph = graph
  }

  wants(component: number): boolean {
    const best = this.#best.get(component)
    return best === undefined ? this.#best.size < this.#maxComponents : best.offers < CANDIDATES && best.length > 2
  }

  offer(component: number, edges: number[] | null): void {
    if (edges === null) return
    const length = edges.filter((edge) => this.#graph.kind.get(edge) !== ONWARD).length
    const best = this.#best.get(component) ?? { edges, length, offers: 0 }
    this.#best.set(component, { ...(length < best.length ? { edges, length } : best), offers: best.offers + 1 })
  }

  cycles(): number[][] {
    return [...this.#best.values()].sort((a, b) => a.length - b.length).map(({ edges }) => edges)
  }
}

function toHops(graph: Digraph, edges: readonly number[]): Hop[] {
  const starts = edges.filter((edge) => graph.kind.get(edge) !== ONWARD)
  return starts.map((edge, i) => ({
    from: graph.from.get(edge),
    to: graph.from.get(starts[(i + 1) % starts.length] ?? NONE),
    kind: graph.kind.get(edge),
    label: graph.label.get(edge),
  }))
}

/** Cuts a closed walk that passes a transaction twice. If the walk has no two rw edges in a row, one of its two loops has none either. */
function simpleCycle(walk: readonly Hop[]): Hop[] {
  const path: Hop[] = []
  const places = new Map<number, number>()
  for (const hop of walk) {
    const place = places.get(hop.from)
    if (place !== undefined) {
      const loop = path.splice(place)
      if (loop[0]?.kind !== RW || loop.at(-1)?.kind !== RW) return loop
      for (const { from } of loop) places.delete(from)
    }
    places.set(hop.from, path.push(hop) - 1)
  }
  return path
}

/** Joins consecutive process edges, since that order is transitive and the transactions between add nothing to an explanation. */
function mergeOrderHops(hops: readonly Hop[]): Hop[] {
  const merged: Hop[] = []
  for (const hop of hops) {
    const last = merged.at(-1)
    if (last?.kind === PROCESS && hop.kind === PROCESS) merged[merged.length - 1] = { ...last, to: hop.to }
    else merged.push(hop)
  }
  return merged
}

function classOf(hops: readonly Hop[]): CycleClass {
  const rwEdges = hops.filter(({ kind }) => kind === RW).length
  if (rwEdges === 0) return hops.some(({ kind }) => kind === WR) ? 'G1c' : 'G0'
  if (rwEdges === 1) return 'G-single-item'
  return hops.some(({ kind }, i) => kind === RW && hops.at(i - 1)?.kind === RW) ? 'G2-item' : 'G-nonadjacent-item'
}

function suffixOf(hops: readonly Hop[]): string {
  if (hops.some(({ kind }) => kind === REALTIME)) return '-realtime'
  return hops.some(({ kind }) => kind === PROCESS) ? '-process' : ''
}
