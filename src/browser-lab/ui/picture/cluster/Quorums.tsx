/** The outlines of the latest quorums, and their labels. */
import type { JSX } from 'preact'
import type { ReachedQuorum } from '../../../../protocol/node-progress.ts'
import { beside, between, distance, onCircle, type Point } from '../geometry.ts'
import type { Room } from '../labels/room.ts'
import { captionPx, type Seat, type Seating } from '../layout/seats.ts'
import { edgesOf, hullOf, outlinePath } from '../quorums.ts'

/** The distance of an outline from a member's centre, in radii. The two differ, so that both are seen around a shared member. */
const MARGINS = { write: 1.28, read: 1.4, vote: 1.4 } as const
const OVERLAP = 'in both'
const TURNS = Array.from({ length: 16 }, (_, at) => at / 16)

interface QuorumsProps {
  readonly quorums: readonly ReachedQuorum[]
  readonly seating: Seating
}

export function QuorumOutlines({ quorums, seating }: QuorumsProps): JSX.Element {
  return (
    <g>
      {quorums.map(({ kind, members }) => {
        const seats = seatsOf(members, seating)
        const others = [...seating.processes.values()].filter((seat) => !seats.includes(seat))
        const path = seats[0] && outlinePath(seats, others, MARGINS[kind] * seats[0].radius)
        return <path key={kind} class={`quorum ${kind}`} data-outline={kind} data-members={members.join(' ')} d={path} />
      })}
    </g>
  )
}

export function QuorumLabels({ quorums, seating, room }: QuorumsProps & { readonly room: Room }): JSX.Element {
  const font = { px: captionPx(seating.em), isBold: true }
  const [first = [], second = []] = quorums.map(({ members }) => seatsOf(members, seating))
  const labels = [
    ...first.flatMap((seat) => (second.includes(seat) ? { text: OVERLAP, kind: 'both', points: pointsAround(seat, seating) } : [])),
    ...quorums.map(({ label, kind }, at) => ({
      text: label,
      kind,
      points: at === 0 ? pointsOfLabel(first, second, seating) : pointsOfLabel(second, first, seating),
    })),
  ]
  return (
    <g font-size={font.px}>
      {labels.map(({ text, kind, points }) => {
        const [usual = seating.centre, ...more] = points.filter(({ y }) => y > font.px && y < seating.size.height - font.px)
        const at = room.place(text, font, [usual, ...more])
        return (
          <text key={`${kind} ${usual.x} ${usual.y}`} class={`halo quorum-label ${kind}`} {...at}>
            {text}
          </text>
        )
      })}
    </g>
  )
}

function seatsOf(ids: readonly string[], { processes }: Seating): readonly Seat[] {
  return ids.flatMap((id) => processes.get(id) ?? [])
}

/** The points towards the centre come first, since the captions lie outside. */
function pointsAround(seat: Seat, { centre, em }: Seating): readonly Point[] {
  const circleOf = (gap: number): Point[] => TURNS.map((turn) => onCircle(seat, seat.radius + gap * em, turn))
  return [1.5, 2.5, 3.5, 5].flatMap((gap) => circleOf(gap).sort((a, b) => distance(a, centre) - distance(b, centre)))
}

/** A label lies between two of its members, as far as possible from the other quorum. */
function pointsOfLabel(own: readonly Seat[], other: readonly Seat[], seating: Seating): readonly Point[] {
  const remoteness = (point: Point): number => other.reduce((sum, seat) => sum + distance(point, seat), 0)
  const edges = own.length < 2 ? [] : edgesOf(hullOf(own))
  const pointsAt = (share: number, aside: number): Point[] =>
    edges.map(([a, b]) => beside(between(a, b, share), a, b, aside * seating.em)).sort((a, b) => remoteness(b) - remoteness(a))
  const onEdges = [0, 1, 2].flatMap((aside) => [0.5, 0.35, 0.65].flatMap((share) => pointsAt(share, aside)))
  return [...onEdges, ...own.flatMap((seat) => pointsAround(seat, seating))]
}
