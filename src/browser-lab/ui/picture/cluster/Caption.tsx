/** The words at a process, and the items that it holds. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { JSX } from 'preact'
import type { PictureItem } from '../../../../protocol/public/types.ts'
import { CHAR_WIDTH, clamp } from '../geometry.ts'
import { charsOf, itemRows } from '../items.ts'
import { type CaptionPlace, captionLinePx, captionPx, type Seating, SHARE_ABOVE, SHARE_LEFT } from '../layout/seats.ts'
import type { CaptionLine } from '../node-look.ts'
import { fittingText, textWidth } from '../text-width.ts'

/** The height of a row of items, in lines of text. */
const ITEM_LINES = 1.25

interface CaptionProps {
  readonly id: string
  readonly text: readonly CaptionLine[]
  readonly holds: readonly PictureItem[] | undefined
  readonly place: CaptionPlace
  readonly seating: Pick<Seating, 'em' | 'size'>
}

export function Caption({ id, text: all, holds = [], place, seating: { em, size } }: CaptionProps): JSX.Element {
  const [fontPx, height] = [captionPx(em), captionLinePx(em)]
  const charWidth = CHAR_WIDTH * fontPx
  const room = Math.max(0, Math.floor(place.lines - Math.min(1, holds.length)))
  // An ordinary role gives way to other lines.
  const withoutRole = (some: readonly CaptionLine[]): readonly CaptionLine[] =>
    some.length > room && some[0]?.tone === 'dim' ? some.slice(1) : some
  const broken = withoutRole(all.flatMap((line) => halvesIfLong(line, place.width, fontPx)))
  const lines = (broken.length <= room ? broken : withoutRole(all)).slice(0, room)
  const rows = itemRows(
    holds,
    Math.floor(place.width / charWidth),
    Math.max(Math.min(1, Math.floor(place.lines)), Math.floor((place.lines - lines.length) / ITEM_LINES)),
  )
  const top = place.y - (lines.length + rows.length * ITEM_LINES) * height * SHARE_ABOVE[place.grows]
  // A centred line that would leave the stage moves inwards.
  const xOf = (width: number): number => (place.anchor === 'middle' ? clamp(place.x, width / 2, size.width - width / 2) : place.x)
  return (
    <g class="caption" data-caption={id} text-anchor={place.anchor} font-size={fontPx}>
      {lines.map(({ text, tone, short = text }, at) => {
        const fitting = fittingText([text, short], place.width, fontPx)
        return (
          <text key={at} class={`halo ${tone}`} x={xOf(textWidth(fitting, fontPx))} y={top + (at + 0.5) * height}>
            {fitting}
          </text>
        )
      })}
      {rows.map((row, line) =>
        row.map((item, at) => {
          const x = xOf(charsOf(row) * charWidth) + (charsOf(row.slice(0, at)) - charsOf(row) * SHARE_LEFT[place.anchor]) * charWidth
          const width = charsOf([item]) * charWidth
          return (
            <g
              key={`${line} ${at}`}
              class={item.classes}
              transform={`translate(${x} ${top + (lines.length + line * ITEM_LINES) * height})`}
            >
              <rect x={1} y={1.5} width={width - 2} height={ITEM_LINES * height - 2.5} rx={0.2 * em} />
              <text x={width / 2} y={(ITEM_LINES * height) / 2} text-anchor="middle">
                {item.text}
              </text>
            </g>
          )
        }),
      )}
    </g>
  )
}

/** Breaks a line that does not fit, if possible after a separator near its middle. */
function halvesIfLong(line: CaptionLine, width: number, fontPx: number): readonly CaptionLine[] {
  const { tone, short: text = line.text } = line
  if (textWidth(text, fontPx) <= width) return [line]
  const middle = text.length / 2
  const breaks = [...text.matchAll(/[ ,;+|]/g)].map(({ index }) => index + 1)
  const [at] = breaks.sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
  return at === undefined || at === text.length ? [line] : [text.slice(0, at), text.slice(at)].map((half) => ({ text: half, tone }))
}
