/** A directed graph in columns of integers, with its strongly connected components and shortest paths. Nothing here recurses. */
import { IntColumn, NONE } from '../../int-column.ts'

/** The kinds of edges, as bits, so that a set of kinds is a mask. */
export const [WW, WR, RW, PROCESS, REALTIME] = [1, 2, 4, 8, 16]
/**
 * The kind of an edge that leaves a junction. A junction is a vertex that stands for no transaction: it lets many sources share edges to
 * many targets. A path through junctions counts as one edge, of the kind that entered them.
 */
export const ONWARD = 32
export const ALL_KINDS = 63

export class Digraph {
  readonly from = new IntColumn()
  readonly to = new IntColumn()
  readonly kind = new IntColumn()
  /** By edge: a number that lets the graph's builder explain it. */
  readonly label = new IntColumn()
  /** Each vertex's outgoing edges form a linked list. */
  readonly #firstEdge: IntColumn
  readonly #nextEdge = new IntColumn()

  constructor(vertices: number) {
    this.#firstEdge = new IntColumn(vertices)
  }

  get vertices(): number {
    return this.#firstEdge.length
  }

  get edges(): number {
    return this.from.length
  }

  addVertex(): number {
    return this.#firstEdge.push(NONE)
  }

  /** Adds an edge, unless an end is NONE or both ends are the same. */
  addEdge(from: number, to: number, kind: number, label = NONE): void {
    if (from === NONE || to === NONE || from === to) return
    this.#nextEdge.push(this.#firstEdge.get(from))
    this.#firstEdge.set(from, this.from.push(from))
    this.to.push(to)
    this.kind.push(kind)
    this.label.push(label)
  }

  firstEdge(vertex: number): number {
    return this.#firstEdge.get(vertex)
  }

  nextEdge(edge: number): number {
    return this.#nextEdge.get(edge)
  }

  /** Numbers the strongly connected components along edges in `mask`, by Tarjan's algorithm. No such edge leads to a higher number. */
  components(mask: number): IntColumn {
    const component = new IntColumn(this.vertices)
    const index = new IntColumn(this.vertices)
    const lowLink = new IntColumn(this.vertices)
    const cursor = new IntColumn(this.vertices)
    const path: number[] = []
    const unassigned: number[] = []
    let [visited, components] = [0, 0]
    const enter = (vertex: number): void => {
      index.set(vertex, visited)
      lowLink.set(vertex, visited++)
      cursor.set(vertex, this.firstEdge(vertex))
      path.push(vertex)
      unassigned.push(vertex)
    }
    // Starting from the last vertex makes the numbers follow the history's order, which keeps searches that they bound local.
    for (let root = this.vertices - 1; root >= 0; root--) {
      if (index.get(root) === NONE) enter(root)
      while (path.length > 0) {
        const vertex = path[path.length - 1] ?? NONE
        const edge = cursor.get(vertex)
        if (edge !== NONE) {
          cursor.set(vertex, this.nextEdge(edge))
          if ((this.kind.get(edge) & mask) === 0) continue
          const next = this.to.get(edge)
          if (index.get(next) === NONE) enter(next)
          else if (component.get(next) === NONE) lowLink.set(vertex, Math.min(lowLink.get(vertex), index.get(next)))
          continue
        }
        path.pop()
        if (lowLink.get(vertex) === index.get(vertex)) {
          while (component.get(vertex) === NONE) component.set(unassigned.pop() ?? vertex, components)
          components += 1
        } else {
          const parent = path[path.length - 1] ?? NONE
          lowLink.set(parent, Math.min(lowLink.get(parent), lowLink.get(vertex)))
        }
      }
    }
    return component
  }

  /** Whether both ends of an edge lie in one component. If the components were computed along that edge, it lies on a cycle. */
  isInside(edge: number, component: IntColumn): boolean {
    return component.get(this.from.get(edge)) === component.get(this.to.get(edge))
  }
}

/** Breadth-first search for short cycles. Its memory is shared by all searches, so each costs only as much as it visits. */
export class CycleFinder {
  /** The number of edges that all searches so far have looked at. */
  work = 0
  readonly #graph: Digraph
  readonly #visitedIn: IntColumn
  readonly #enteredBy: IntColumn
  #search = 0

  constructor(graph: Digraph) {
    this.#graph = graph
    this.#visitedIn = new IntColumn(graph.vertices)
    this.#enteredBy = new IntColumn(graph.vertices)
  }

  /** Returns the edges of a short cycle that begins with `seed` and returns along edges in `mask` through allowed vertices, or null. */
  cycleThrough(seed: number, mask: number, isAllowed: (vertex: number) => boolean): number[] | null {
    const graph = this.#graph
    const goal = graph.from.get(seed)
    const queue: number[] = []
    // Junctions are expanded before the queue, because passing one adds nothing to a cycle's length.
    const junctions: number[] = []
    const search = ++this.#search
    const follow = (edge: number): void => {
      const vertex = graph.to.get(edge)
      if (this.#visitedIn.get(vertex) === search || !isAllowed(vertex)) return
      this.#visitedIn.set(vertex, search)
      this.#enteredBy.set(vertex, edge)
      if (graph.kind.get(graph.firstEdge(vertex)) === ONWARD) junctions.push(vertex)
      else queue.push(vertex)
    }
    follow(seed)
    for (let head = 0; this.#visitedIn.get(goal) !== search;) {
      const vertex = junctions.pop() ?? queue[head++]
      if (vertex === undefined) return null
      for (let edge = graph.firstEdge(vertex); edge !== NONE; edge = graph.nextEdge(edge)) {
        this.work += 1
        if ((graph.kind.get(edge) & mask) !== 0) follow(edge)
      }
    }
    const cycle: number[] = []
    for (let edge = this.#enteredBy.get(goal); edge !== seed; edge = this.#enteredBy.get(graph.from.get(edge))) cycle.push(edge)
    return [seed, ...cycle.reverse()]
  }
}
