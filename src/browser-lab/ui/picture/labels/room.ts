/** Keeps track of what the stage already holds, so that each further label finds a free place. */
import { type Box, type Disc, overlap, type Point } from '../geometry.ts'
import type { Seating } from '../layout/seats.ts'
import { type Font, textWidth } from '../text-width.ts'

/** The share of a font's size that its letters fill, with a little room above and below. */
const LETTER_HEIGHT = 1.05
/** Rounding may put a label this far outside the stage. */
const TOLERANCE_PX = 0.5

export class Room {
  readonly #seating: Seating
  readonly #discs: readonly Disc[]
  readonly #labels = new Set<Box>()

  constructor(seating: Seating) {
    this.#seating = seating
    this.#discs = [...seating.processes.values(), ...seating.clients.values()]
  }

  take(boxes: readonly Box[]): void {
    for (const box of boxes) this.#labels.add(box)
  }

  release(boxes: readonly Box[]): void {
    for (const box of boxes) this.#labels.delete(box)
  }

  /** Whether the box lies within the stage's width, and covers no process, client or label. */
  isFree(box: Box): boolean {
    const isOnStage = box.x >= -TOLERANCE_PX && box.x + box.width <= this.#seating.size.width + TOLERANCE_PX
    return isOnStage && !this.#discs.some((disc) => touches(box, disc)) && ![...this.#labels].some((label) => overlap(box, label))
  }

  /** Centres a text on the first free point, and returns it. The fallbacks are a line below or above each point, then the first. */
  place(text: string, font: Font, points: readonly [Point, ...Point[]]): Point {
    const [width, height] = [textWidth(text, font), LETTER_HEIGHT * font.px]
    const boxAt = ({ x, y }: Point): Box => ({ x: x - width / 2, y: y - height / 2, width, height })
    const nearby = points.flatMap(({ x, y }) => [height, -height].map((down) => ({ x, y: y + down })))
    const { x, y } = [...points, ...nearby].find((point) => this.isFree(boxAt(point))) ?? points[0]
    this.take([boxAt({ x, y })])
    return { x, y }
  }
}

function touches(box: Box, { x, y, radius }: Disc): boolean {
  return Math.hypot(Math.max(box.x - x, 0, x - box.x - box.width), Math.max(box.y - y, 0, y - box.y - box.height)) < radius
}
