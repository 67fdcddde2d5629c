/** Points and boxes, in CSS pixels. */

export interface Point {
  readonly x: number
  readonly y: number
}

export interface Size {
  readonly width: number
  readonly height: number
}

export interface Box extends Point, Size {}

export interface Disc extends Point {
  readonly radius: number
}

/** The mean width of a character in em. Text is not measured, so this errs on the wide side. */
export const CHAR_WIDTH = 0.6

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0)
}

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value))
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(b.x - a.x, b.y - a.y)
}

export function between(a: Point, b: Point, fraction: number): Point {
  return { x: a.x + (b.x - a.x) * fraction, y: a.y + (b.y - a.y) * fraction }
}

export function degreesTowards(from: Point, to: Point): number {
  return (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI
}

/** Returns the point `right` pixels to the right of `point`, for someone who looks from `from` to `to`. */
export function beside(point: Point, from: Point, to: Point, right: number): Point {
  const scale = right / (distance(from, to) || 1)
  return { x: point.x - (to.y - from.y) * scale, y: point.y + (to.x - from.x) * scale }
}

/** `turn` is the fraction of a full turn, clockwise from the top. */
export function onCircle({ x, y }: Point, radius: number, turn: number): Point {
  return { x: x + radius * Math.sin(turn * 2 * Math.PI), y: y - radius * Math.cos(turn * 2 * Math.PI) }
}

/** Returns the SVG path of a clockwise arc. A full turn is shortened slightly, because an arc between equal points is not drawn. */
export function arcPath(centre: Point, radius: number, fromTurn: number, toTurn: number): string {
  const turns = Math.min(0.9999, toTurn - fromTurn)
  const [start, end] = [onCircle(centre, radius, fromTurn), onCircle(centre, radius, fromTurn + turns)]
  return `M${coordinates(start)}A${radius} ${radius} 0 ${turns > 0.5 ? 1 : 0} 1 ${coordinates(end)}`
}

export function coordinates({ x, y }: Point): string {
  return `${x.toFixed(2)} ${y.toFixed(2)}`
}

export function overlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height
}

export function boxAround({ x, y, radius }: Disc): Box {
  return { x: x - radius, y: y - radius, width: 2 * radius, height: 2 * radius }
}

export function shorten(text: string, length: number): string {
  const chars = [...text]
  return chars.length <= length ? text : `${chars.slice(0, Math.max(1, length - 1)).join('')}…`
}
