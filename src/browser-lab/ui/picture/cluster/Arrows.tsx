/** The arrows of a mode's picture. A click on one opens the link that it lies on. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { JSX } from 'preact'
import type { PictureArrow } from '../../../../protocol/public/types.ts'
import { CHAR_WIDTH, coordinates, distance, type Point, shorten } from '../geometry.ts'
import { pathOf, placeOn, type Route, routeOf } from '../layout/routes.ts'
import type { Seating } from '../layout/seats.ts'

/** A label that would cover its arrow stands to the right of it. For a clockwise arrow, that is inside the ring. */
function labelPlace(route: Route, text: string, lane: number, em: number): Point {
  const angle = (placeOn(route, 0.5).degrees * Math.PI) / 180
  const [cos, sin] = [Math.abs(Math.cos(angle)), Math.abs(Math.sin(angle))]
  const width = text.length * CHAR_WIDTH * em
  const fits = distance(route.start, route.end) > width * cos + em * sin + 1.5 * em
  return fits ? placeOn(route, lane > 0 ? 0.35 : 0.5, 2 * lane) : placeOn(route, 0.5, lane + (width * sin + em * cos) / 2 + 0.5 * em)
}

export function Arrows({ arrows, seating }: { readonly arrows: readonly PictureArrow[]; readonly seating: Seating }): JSX.Element {
  const { em } = seating
  return (
    <g class="arrows">
      {arrows.map(({ from, to, label = '', style = '' }, at) => {
        const route = routeOf(seating, from, to, 0.15)
        if (route === null) return null
        const hasOpposite = arrows.some((other) => other.from === to && other.to === from)
        const lane = hasOpposite ? 0.3 * em : 0
        const text = shorten(label, 20)
        const [head, middle] = [placeOn(route, 1, lane), labelPlace(route, text, lane, em)]
        return (
          <g key={at} class={`arrow ${style}`} data-arrow={`${from} ${to}`}>
            <path class="shaft" d={pathOf(route, 0.98, lane)} />
            <path
              transform={`translate(${coordinates(head)}) rotate(${head.degrees}) scale(${(style === 'strong' ? 1.3 : 1) * em})`}
              d="M.1 0L-.55 .28V-.28Z"
            />
            <text class="halo" x={middle.x} y={middle.y}>
              {text}
            </text>
          </g>
        )
      })}
    </g>
  )
}
