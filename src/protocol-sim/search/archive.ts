/** Keeps snapshots for each feature, and chooses rare ones to continue. See Ecoffet et al., "First return, then explore" (2021). */
import type { Random } from '../../protocol/random.ts'
import type { RunState } from './run.ts'

/** The families of features, each with its share of the runs. Without shares, a family with many features would starve the others. */
const WEIGHTS = {
  /** The path through a handler, and how it changed each field. */
  step: 3,
  /** An event or a reply, and how the peers' data then differs. */
  output: 3,
  /** How all peers compare in their durable fields. */
  disk: 1,
  /** How all peers compare in their durable lists and tables. */
  data: 3,
  /** The protocol's own situations that hold. */
  situation: 2,
  /** How many nodes lack a write. */
  copies: 3,
  /** How the configurations overlap. */
  membership: 8,
  /** How many members of a configuration in force lack an acknowledged write. */
  risk: 7,
  /** A message whose sender has since lost its disk. */
  lostDisk: 8,
}
export type Family = keyof typeof WEIGHTS

/** A family is closed when it has more features than this, and one for each run. If every run finds something new, nothing is rare. */
const FREE_CELLS = 500
/** The rarest of this many random cells is continued. */
const TOURNAMENT = 16
/** Added to a snapshot's cost, so that the very shortest runs are not preferred too much. */
const BASE_COST = 5
/** The probability that a random visit of a feature is continued. The cheapest one often lacks what a bug needs, and no feature sees. */
const RANDOM_VISIT = 0.4

export interface Snapshot {
  readonly state: RunState
  /** The process that made the last step. */
  readonly process: number
}

interface Cell {
  readonly family: Family
  cheapest: Snapshot
  sample: Snapshot
  /** The number of runs that reached the feature or began there. */
  visits: number
  lastRun: number
}

export interface Chosen {
  readonly family: Family
  readonly snapshot: Snapshot
}

interface Cells {
  readonly byFeature: Map<number, Cell>
  readonly list: Cell[]
}

export class Archive {
  /** The number of features so far. */
  size = 0
  readonly #random: Random
  readonly #open = new Map(Object.keys(WEIGHTS).map((family): [Family, Cells] => [family as Family, { byFeature: new Map(), list: [] }]))
  /** The cells of each open family that has any, repeated by its weight. */
  #weighted: (readonly Cell[])[] = []
  #run = 0

  constructor(random: Random) {
    this.#random = random
  }

  isOpen(family: Family): boolean {
    return this.#open.has(family)
  }

  /** Notes that the current run has reached a feature. `snapshot` is called only if the archive keeps the state. */
  add(family: Family, feature: number, cost: number, snapshot: () => Snapshot): void {
    const cells = this.#open.get(family)
    if (cells === undefined) return
    const cell = cells.byFeature.get(feature)
    if (cell === undefined) this.#create(family, cells, feature, snapshot())
    else if (cell.lastRun !== this.#run) {
      cell.lastRun = this.#run
      cell.visits++
      if (cost < cell.cheapest.state.cost) cell.cheapest = snapshot()
      if (this.#random.chance(1 / cell.visits)) cell.sample = snapshot()
    }
  }

  /** Begins a new run, and returns the snapshot that it continues. */
  choose(): Chosen | undefined {
    const random = this.#random
    this.#run++
    if (this.#weighted.length === 0) return undefined
    const cells = random.pick(this.#weighted)
    let best = random.pick(cells)
    for (let round = 1; round < TOURNAMENT; round++) {
      const cell = random.pick(cells)
      if (scoreOf(cell) < scoreOf(best)) best = cell
    }
    best.visits++
    return { family: best.family, snapshot: random.chance(RANDOM_VISIT) ? best.sample : best.cheapest }
  }

  #create(family: Family, { byFeature, list }: Cells, feature: number, snapshot: Snapshot): void {
    const cell = { family, cheapest: snapshot, sample: snapshot, visits: 1, lastRun: this.#run }
    this.size++
    byFeature.set(feature, cell)
    list.push(cell)
    if (list.length === 1) this.#weighted.push(...Array(WEIGHTS[family]).fill(list))
    if (list.length <= FREE_CELLS + this.#run) return
    this.#open.delete(family)
    this.#weighted = this.#weighted.filter((other) => other !== list)
  }
}

function scoreOf({ visits, cheapest }: Cell): number {
  return visits * Math.sqrt(BASE_COST + cheapest.state.cost)
}
