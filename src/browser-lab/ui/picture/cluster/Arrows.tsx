/** The arrows of a mode's picture. A click on one opens the link that it lies on. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { JSX } from 'preact'
import type { PictureScene } from '../../../messages.ts'
import { coordinates, shorten } from '../geometry.ts'
import { placeArrowLabel } from '../labels/places.ts'
import type { Room } from '../labels/room.ts'
import { pathOf, placeOn, routeOf } from '../layout/routes.ts'
import type { Seating } from '../layout/seats.ts'
import { linkOf } from '../network.ts'

interface ArrowsProps {
  readonly scene: PictureScene
  readonly seating: Seating
  readonly room: Room
}

export function Arrows({ scene, seating, room }: ArrowsProps): JSX.Element {
  const arrows = scene.picture?.arrows ?? []
  const { em } = seating
  return (
    <g class="arrows">
      {arrows.map(({ from, to, label = '', style = '' }, at) => {
        const route = routeOf(seating, from, to, 0.15)
        if (route === null) return null
        const hasOpposite = arrows.some((other) => other.from === to && other.to === from)
        const isCut = linkOf(scene, from, to).forth?.cut === true
        const lane = hasOpposite ? 0.3 * em : 0
        const text = shorten(label, 20)
        const head = placeOn(route, 1, lane)
        return (
          <g key={at} class={`arrow ${style}${isCut ? ' cut' : ''}`} data-arrow={`${from} ${to}`}>
            <path class="shaft" d={pathOf(route, 0.98, lane)} />
            <path
              transform={`translate(${coordinates(head)}) rotate(${head.degrees}) scale(${(style === 'strong' ? 1.3 : 1) * em})`}
              d="M.1 0L-.55 .28V-.28Z"
            />
            {text !== '' && (
              <text class="halo" {...placeArrowLabel(text, route, lane, em, room)}>
                {text}
              </text>
            )}
          </g>
        )
      })}
    </g>
  )
}
