/**
 * Lays out the words at each process and the items that it holds. A caption that does not fit its place takes free room beside it, or
 * else a smaller font.
 */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureItem } from '../../../../protocol/public/types.ts'
import type { PictureScene } from '../../../messages.ts'
import { answerCaptionsOf } from '../client-look.ts'
import { type Box, clamp, overlap } from '../geometry.ts'
import { isTable } from '../item-sizes.ts'
import { itemRows, type SizedItem } from '../items.ts'
import { type CaptionPlace, captionLinePx, captionPx, MIN_CAPTION_PX, type Seating, SHARE_ABOVE, SHARE_LEFT } from '../layout/seats.ts'
import { type CaptionLine, captionOf, holdsOf, labelLine } from '../node-look.ts'
import { type Font, fittingText, textWidth } from '../text-width.ts'
import { tableRows } from './held-table.ts'
import type { Room } from './room.ts'

/** The height of a row of items, in lines of text. */
const ITEM_LINES = 1.25
/** The widths that a caption tries, relative to that of its place. */
const WIDENINGS: readonly number[] = [1, 1.15, 1.3, 1.5, 1.75, 2, 2.5]
/** Where a centred caption may lie, as the share of its extra width by which it moves. */
const SHIFTS = [0, -0.25, 0.25, -0.5, 0.5]
/** A widened caption keeps this distance from its neighbours. */
const GAP_EM = 0.3
/** The distance of a caption beside a client from the client's centre. */
const BESIDE_RADII = 1.5
/** A table's font grows until its place is this many em wide, or this many lines high. Its content has no say, so the font is steady. */
const TABLE_PLACE = { widthEm: 19, lines: 7.5 }

export interface PlacedText extends Box {
  readonly text: string
  readonly classes: string
}

export interface LaidCaption {
  readonly lines: readonly PlacedText[]
  readonly items: readonly PlacedText[]
  readonly px: number
  /** Whether a text is shortened, or an item is only counted. */
  readonly isCut: boolean
}

interface Caption {
  readonly id: EndpointId
  readonly text: readonly CaptionLine[]
  readonly holds: readonly PictureItem[]
  readonly place: CaptionPlace
  readonly px: number
}

/** The captions take their room. */
export function layOutCaptions(scene: PictureScene, seating: Seating, room: Room): ReadonlyMap<EndpointId, LaidCaption> {
  const captions = captionsOf(scene, seating).map((caption) => ({ caption, usual: layOut(caption, seating) }))
  for (const { usual } of captions) room.take(boxesOf(usual))
  const laid = new Map<EndpointId, LaidCaption>()
  for (const { caption, usual } of captions) {
    room.release(boxesOf(usual))
    const best = usual.isCut ? (widened(caption, seating, room) ?? smaller(caption, seating, room)) : usual
    room.take(boxesOf(best))
    laid.set(caption.id, best)
  }
  for (const { caption } of captions) {
    const before = laid.get(caption.id)
    if (before === undefined || !seating.clients.has(caption.id)) continue
    room.release(boxesOf(before))
    const best = withAnswer(caption, scene, seating, room) ?? before
    room.take(boxesOf(best))
    laid.set(caption.id, best)
  }
  return laid
}

function captionsOf(scene: PictureScene, seating: Seating): readonly Caption[] {
  const all = [
    ...scene.nodes.map((node) => ({ id: node.id, text: captionOf(node, scene), place: seating.processes.get(node.id)?.caption })),
    ...[...seating.clients].map(([id, { caption }]) => ({ id, text: labelLine(id, scene), place: caption })),
  ]
  return all.flatMap(({ id, text, place }) => {
    if (place === undefined) return []
    const holds = holdsOf(id, scene) ?? []
    const px = captionPx(seating.em)
    return { id, text, place, holds, px: isTable(holds) ? tablePx(place, px) : px }
  })
}

function tablePx({ width, lines }: CaptionPlace, usualPx: number): number {
  return Math.max(usualPx, Math.min(width / TABLE_PLACE.widthEm, (usualPx * lines) / TABLE_PLACE.lines))
}

/** A client's answer takes the room that the other captions have left. It is left out where it would be cut. */
function withAnswer(caption: Caption, scene: PictureScene, seating: Seating, room: Room): LaidCaption | undefined {
  // A wider caption below a client would seem to belong to its neighbour.
  const wideningsOf = ({ anchor }: CaptionPlace): readonly number[] => (anchor === 'middle' ? [1] : WIDENINGS)
  for (const text of answerCaptionsOf(caption.id, scene))
    for (const place of [...placesBesideArrows(caption, scene, seating), caption.place])
      for (const px of [caption.px, MIN_CAPTION_PX]) {
        const laid = widened({ ...caption, text, place, px }, seating, room, wideningsOf(place))
        if (laid !== undefined) return laid
      }
  return undefined
}

/** In tiers, the arrows of the only client would cross a caption below it, so the caption prefers the room on its right. */
function placesBesideArrows({ id, place }: Caption, { picture }: PictureScene, { clients, bands, size }: Seating): readonly CaptionPlace[] {
  const disc = clients.get(id)
  const hasArrows = picture?.arrows?.some(({ from }) => from === id) === true
  if (disc === undefined || bands === undefined || clients.size > 1 || !hasArrows || place.anchor !== 'middle') return []
  const x = disc.x + BESIDE_RADII * disc.radius
  return [{ ...place, x, y: disc.y, width: Math.min(place.width, size.width - x), anchor: 'start', grows: 'both' }]
}

function boxesOf({ lines, items }: LaidCaption): readonly Box[] {
  return [...lines, ...items]
}

/** Returns the narrowest layout that is whole and finds free room, if there is one. */
function widened(caption: Caption, seating: Seating, room: Room, widenings = WIDENINGS): LaidCaption | undefined {
  const { place } = caption
  const gap = GAP_EM * seating.em
  const isFree = (box: Box): boolean => {
    const x = Math.max(0, box.x - gap)
    const padded = { ...box, x, width: Math.min(seating.size.width, box.x + box.width + gap) - x }
    return room.isFree(box) && room.isFree(padded) && !seating.split?.gaps.some((other) => overlap(box, other))
  }
  for (const width of widenings.map((factor) => factor * place.width))
    for (const shift of place.anchor === 'middle' ? SHIFTS : [0]) {
      const laid = layOut({ ...caption, place: { ...place, width, x: place.x + shift * (width - place.width) } }, seating)
      if (!laid.isCut && boxesOf(laid).every(isFree)) return laid
    }
  return undefined
}

function smaller(caption: Caption, seating: Seating, room: Room): LaidCaption {
  const usualPx = captionPx(seating.em)
  // A table with many rows needs more lines, and a font below the usual one gives none.
  if (caption.px > usualPx) return layOut({ ...caption, px: usualPx }, seating)
  const small = { ...caption, px: MIN_CAPTION_PX }
  return widened(small, seating, room) ?? layOut(small, seating)
}

function layOut({ text, holds, place, px }: Caption, { em, size }: Seating): LaidCaption {
  const scale = Math.max(1, px / captionPx(em))
  const [height, lineCount] = [scale * captionLinePx(em), place.lines / scale]
  const lines = linesThatFit(text, Math.max(0, Math.floor(lineCount - Math.min(1, holds.length))), place.width, px)
  const maxRows = Math.max(Math.min(1, Math.floor(lineCount)), Math.floor((lineCount - lines.length) / ITEM_LINES))
  const { rows, isCut } = (isTable(holds) ? tableRows : itemRows)(holds, place.width, maxRows, px)
  const top = place.y - (lines.length + rows.length * ITEM_LINES) * height * SHARE_ABOVE[place.grows]
  // A centred line that would leave the stage moves inwards.
  const leftOf = (width: number): number =>
    place.anchor === 'middle' ? clamp(place.x - width / 2, 0, size.width - width) : place.x - width * SHARE_LEFT[place.anchor]
  const placedLines = lines.map((line, at): PlacedText => {
    const fitting = fittingText([line.text, line.short ?? line.text], place.width, fontOf(line, px))
    const width = textWidth(fitting, fontOf(line, px))
    return { text: fitting, classes: line.tone, x: leftOf(width), y: top + at * height, width, height }
  })
  const items = rows.flatMap((row, line) =>
    row.map(
      (item, at): PlacedText => ({
        ...item,
        x: leftOf(widthOf(row)) + widthOf(row.slice(0, at)),
        y: top + (lines.length + line * ITEM_LINES) * height,
        height: ITEM_LINES * height,
      }),
    ),
  )
  const isShortened = (line: CaptionLine, at: number): boolean => ![line.text, line.short].includes(placedLines[at]?.text)
  return { lines: placedLines, items, px, isCut: isCut || lines.some(isShortened) }
}

function widthOf(items: readonly SizedItem[]): number {
  return items.reduce((sum, { width }) => sum + width, 0)
}

/** Breaks long lines if there are enough lines for that. An ordinary role gives way to other lines. */
function linesThatFit(all: readonly CaptionLine[], count: number, width: number, px: number): readonly CaptionLine[] {
  const withoutRole = (some: readonly CaptionLine[]): readonly CaptionLine[] =>
    some.length > count && some[0]?.tone === 'dim' ? some.slice(1) : some
  const broken = withoutRole(all.flatMap((line) => halvesIfLong(line, width, px)))
  return (broken.length <= count ? broken : withoutRole(all)).slice(0, count)
}

/** Breaks a line that does not fit, if possible after a separator near its middle. A clock's entry stays whole. */
function halvesIfLong(line: CaptionLine, width: number, px: number): readonly CaptionLine[] {
  const { tone, short: text = line.text } = line
  if (textWidth(text, fontOf(line, px)) <= width) return [line]
  const middle = text.length / 2
  const breaks = [...text.matchAll(/[ ;+|]|,(?!\d+\))/g)].map(({ index }) => index + 1)
  const [at] = breaks.sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
  return at === undefined || at === text.length ? [line] : [text.slice(0, at), text.slice(at)].map((half) => ({ text: half.trim(), tone }))
}

function fontOf({ tone }: CaptionLine, px: number): Font {
  return { px, isBold: tone !== 'plain' && tone !== 'dim' }
}
