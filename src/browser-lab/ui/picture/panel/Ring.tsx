/** The hash ring with the owner of each partition, and the recent keys with their replicas. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.

import type { JSX } from 'preact'
import type { KeyPlacement } from '../../../../events/event-types.ts'
import type { RingLayout } from '../../../../protocol/display-types.ts'
import type { PictureScene } from '../../../messages.ts'
import { arcPath, CHAR_WIDTH, clamp, coordinates, onCircle, shorten } from '../geometry.ts'
import type { Frame } from '../layout/frame.ts'
import { nodeHue, quorumLine } from '../node-look.ts'
import { bordersOf, keyTags, stretchOf, walkOf } from './ring-walk.ts'

/** The size of a ring that is not the subject. */
const SMALL_EM = 6.5
/** The height that a key's walk needs below the ring. */
const WALK_EM = 7

interface RingProps {
  readonly scene: PictureScene
  readonly frame: Frame
  readonly isSubject: boolean
}

export function Ring({ scene, frame, isSubject }: RingProps): JSX.Element {
  const { em, panel } = frame
  const { ring, keys, nodes } = scene
  const isStacked = isSubject && (frame.isPanelBeside || panel.height > 0.65 * panel.width)
  const stackedHeight = frame.isPanelBeside ? 0.55 * panel.height : panel.height - WALK_EM * em
  const room = isStacked ? Math.min(panel.width - 3 * em, stackedHeight) : Math.min(panel.height - 0.6 * em, panel.width * 0.4)
  const size = isSubject ? room : SMALL_EM * em
  const isDown = (id: string): boolean => nodes.find((node) => node.id === id)?.state !== 'live'
  const hasWalk = isSubject && keys[0]?.partition !== undefined
  const quorums = nodes.flatMap(({ id, quorums = [] }) => quorums.map((progress) => ({ id, progress }))).slice(-2)
  return (
    <div class={`ring${isStacked ? '' : ' wide'}${isSubject ? '' : ' small'}`}>
      {isSubject && frame.isPanelBeside && <h3>The ring and its owners</h3>}
      {ring !== null && (
        <Circle ring={ring} keys={keys} isDown={isDown} size={size} margin={isStacked ? (panel.width - size) / 2 : 0} em={em} />
      )}
      <div class="keys">
        {keys.length === 0 && <p class="dim invitation">Put a key to see its place on the ring, and its replicas.</p>}
        {hasWalk && ring !== null && keys[0] !== undefined && <Walk ring={ring} placement={keys[0]} isDown={isDown} />}
        {keys.slice(hasWalk ? 1 : 0).map((placement) => (
          <KeyRow key={placement.key} placement={placement} isDown={isDown} isNewest={placement === keys[0]} />
        ))}
        {quorums.map(({ id, progress }, at) => {
          const { text, tone } = quorumLine(progress)
          return (
            <p key={at} data-quorum={id}>
              {`${progress.request} at ${id}: `}
              <b class={tone}>{text}</b> <span class="dim">{progress.replies.join(', ')}</span>
            </p>
          )
        })}
      </div>
    </div>
  )
}

/** The stretch of the ring behind a key, enlarged: each range with its owner, up to the key's last replica or fallback node. */
function Walk({ ring, placement, isDown }: Omit<KeyRowProps, 'isNewest'> & { readonly ring: RingLayout }): JSX.Element {
  return (
    <ol class="walk" aria-label={`The walk from ${placement.key} along the ring`}>
      {stretchOf(ring, placement).map(({ id, partition, role }, at) => (
        <li key={partition} class={`${nodeHue(id)} ${role}${isDown(id) ? ' down' : ''}`}>
          <small class="start">{at === 0 ? `${shorten(placement.key, 6)} ▼` : '→'}</small>
          <b>{id}</b>
          <small>{isDown(id) ? 'down' : role}</small>
        </li>
      ))}
    </ol>
  )
}

interface CircleProps {
  readonly ring: RingLayout
  readonly keys: readonly KeyPlacement[]
  readonly size: number
  /** The free width on either side, which the names of keys may use. */
  readonly margin: number
  readonly em: number
  isDown(id: string): boolean
}

function Circle({ ring, keys, size, margin, em, isDown }: CircleProps): JSX.Element {
  const count = ring.owners.length
  const centre = { x: size / 2, y: size / 2 }
  const band = clamp(size * 0.085, 0.8 * em, 1.5 * em)
  const isLarge = size > 13 * em
  const radius = size / 2 - band / 2 - 0.6 * em
  const borders = bordersOf(ring)
  const [newest] = keys
  const walk = newest === undefined ? [] : walkOf(ring, newest)
  const middleOf = (partition: number): number => ((borders[partition] ?? 0) + (borders[partition + 1] ?? 0)) / 2
  const [outer, inner] = [radius + band / 2, radius - band / 2]
  return (
    <svg class="circle" width={size} height={size} role="img" aria-label={`A ring of ${count} partitions on ${ring.nodes.length} nodes`}>
      {ring.owners.map((owner, partition) => {
        const id = ring.nodes[owner] ?? ''
        const at = onCircle(centre, radius, middleOf(partition))
        const isFaint = walk.length > 0 && !walk.some((step) => step.partition === partition)
        const [from = 0, to = 0] = borders.slice(partition, partition + 2)
        const cell = 2 * Math.PI * radius * (to - from)
        const digit = Math.min(0.8 * em, cell * (ring.nodes.length > 9 ? 0.65 : 0.85))
        const gap = cell > 4 ? 0.05 / count : 0
        return (
          <g key={partition} class={`part ${nodeHue(id)}${isFaint ? ' faint' : ''}`}>
            <title>{`partition ${partition}: ${id}`}</title>
            <path d={arcPath(centre, radius, from + gap, to - gap)} stroke-width={band} />
            {digit >= 8 && (
              <text x={at.x} y={at.y} font-size={digit}>
                {id.slice(1)}
              </text>
            )}
          </g>
        )
      })}
      {(size > SMALL_EM * em ? walk : []).map(({ id, partition, isFallback }, at) => {
        // The partitions are too close for a name each, so the names fan out inside the ring.
        const [chip, first] = [(isLarge ? 0.95 : 0.75) * em, middleOf(walk[0]?.partition ?? 0)]
        const orbit = inner - chip - (isLarge ? 0.9 : 0.3) * em
        const place = onCircle(centre, orbit, first + ((at - 0.5) * 2.3 * chip) / (2 * Math.PI * orbit))
        return (
          <g key={id} class={`replica ${nodeHue(id)}${isDown(id) ? ' down' : isFallback ? ' fallback' : ''}`}>
            <path d={`M${coordinates(onCircle(centre, inner, middleOf(partition)))}L${coordinates(place)}`} />
            <circle cx={place.x} cy={place.y} r={chip} />
            <text x={place.x} y={place.y} font-size={chip * (id.length > 2 ? 0.8 : 0.95)}>
              {id}
            </text>
          </g>
        )
      })}
      {keyTags(keys, middleOf).map(({ key, turn, isNamed }) => {
        const text = shorten(key, 9)
        const half = (text.length * CHAR_WIDTH * 0.85 * em) / 2
        const at = onCircle(centre, outer + 1.15 * em, turn)
        const x = at.x + Math.sin(turn * 2 * Math.PI) * (half - 0.4 * em)
        const hasRoom = half - margin <= x && x <= size + margin - half
        return (
          <g key={key} class={key === newest?.key ? 'pin newest' : 'pin'} data-key={key}>
            <path
              transform={`translate(${coordinates(onCircle(centre, outer, turn))}) rotate(${turn * 360}) scale(${em})`}
              d="M0 0L-.34-.56H.34Z"
            />
            {isLarge && isNamed && hasRoom && (
              <text class="halo" x={x} y={at.y}>
                {text}
              </text>
            )}
          </g>
        )
      })}
      {newest === undefined && <text class="middle" x={centre.x} y={centre.y}>{`${count} key ranges`}</text>}
    </svg>
  )
}

interface KeyRowProps {
  readonly placement: KeyPlacement
  readonly isNewest: boolean
  isDown(id: string): boolean
}

function KeyRow({ placement: { key, homes, fallbacks }, isDown, isNewest }: KeyRowProps): JSX.Element {
  const chip = (id: string, kind: string): JSX.Element => (
    <span key={id} class={`chip ${nodeHue(id)} ${isDown(id) ? 'down' : kind}`}>
      {id}
    </span>
  )
  return (
    <p class={isNewest ? 'newest' : ''} data-replicas={key}>
      <b>{shorten(key, 14)}</b> <span class="dim">on</span> {homes.map((id) => chip(id, 'home'))}
      {fallbacks.length > 0 && (
        <span class="fallbacks">
          <span class="dim">fallback</span> {fallbacks.map((id) => chip(id, 'fallback'))}
        </span>
      )}
    </p>
  )
}
