/** The processes in one row, above a panel that fills a small picture. Each has the first line of its caption, if that fits. */
import type { JSX } from 'preact'
import type { PictureScene } from '../../../messages.ts'
import type { Point, Size } from '../geometry.ts'
import { MIN_CAPTION_PX, type Seat, type Seating } from '../layout/seats.ts'
import type { Subject } from '../menus/menus.ts'
import { captionOf } from '../node-look.ts'
import { textWidth } from '../text-width.ts'
import { Nodes } from './Nodes.tsx'

const MAX_RADIUS = 14
/** The crown rises this many radii above the centre of its process. */
const CROWN_RADII = 1.4
const CAPTION_GAP_PX = 3

interface ServerStripProps {
  readonly scene: PictureScene
  readonly size: Size
  readonly em: number
  readonly named: readonly string[]
  open(subject: Subject, at: Point): void
}

export function ServerStrip({ scene, size, em, named, open }: ServerStripProps): JSX.Element {
  const seating = stripSeating(scene, size, em)
  return (
    <svg class="cluster strip" width={size.width} height={size.height} aria-label="The servers">
      <Nodes scene={scene} seating={seating} chosen={null} named={named} open={open} />
      <g class="caption" text-anchor="middle" font-size={MIN_CAPTION_PX}>
        {scene.nodes.map((node) => {
          const [line] = captionOf(node, scene)
          const { x, y, width } = (seating.processes.get(node.id) as Seat).caption
          const fits = (text: string | undefined): boolean =>
            text !== undefined && textWidth(text, { px: MIN_CAPTION_PX, isBold: true }) <= width
          return (
            <text key={node.id} class={`halo ${line?.tone ?? 'plain'}`} x={x} y={y}>
              {[line?.text, line?.short].find(fits)}
            </text>
          )
        })}
      </g>
    </svg>
  )
}

function stripSeating({ nodes }: PictureScene, size: Size, em: number): Seating {
  const cellWidth = size.width / nodes.length
  const radius = Math.min(MAX_RADIUS, cellWidth / 2.4)
  const seats = nodes.map(({ id }, at): [string, Seat] => {
    const [x, y] = [(at + 0.5) * cellWidth, CROWN_RADII * MAX_RADIUS]
    const caption = { x, y: y + radius + CAPTION_GAP_PX + MIN_CAPTION_PX / 2, width: cellWidth - CAPTION_GAP_PX, lines: 1 }
    return [id, { x, y, radius, caption: { ...caption, anchor: 'middle', grows: 'both' } }]
  })
  return { em, size, centre: { x: size.width / 2, y: size.height / 2 }, processes: new Map(seats), clients: new Map() }
}
