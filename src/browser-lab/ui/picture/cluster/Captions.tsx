/** The words at each process, and the items that it holds. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { JSX } from 'preact'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { LaidCaption } from '../labels/caption-layout.ts'

export function Captions({ captions, em }: { readonly captions: ReadonlyMap<EndpointId, LaidCaption>; readonly em: number }): JSX.Element {
  return (
    <g text-anchor="middle">
      {[...captions].map(([id, { lines, items, px }]) => (
        <g key={id} class="caption" data-caption={id} font-size={px}>
          {lines.map(({ text, classes, x, y, width, height }, at) => (
            <text key={at} class={`halo ${classes}`} x={x + width / 2} y={y + height / 2}>
              {text}
            </text>
          ))}
          {items.map(({ text, classes, x, y, width, height }, at) => (
            <g key={at} class={classes} transform={`translate(${x} ${y})`}>
              <rect x={1} y={1.5} width={width - 2} height={height - 2.5} rx={0.2 * em} />
              <text x={width / 2} y={height / 2}>
                {text}
              </text>
            </g>
          ))}
        </g>
      ))}
    </g>
  )
}
