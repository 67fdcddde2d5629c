/**
 * Draws a client's operations over time: successful ones in the middle of the row, failed ones below, and those of unknown outcome above.
 * If there are too many to draw singly, they are merged into bands.
 */
import { finalReadClients } from '../../../history/final-read-clients.ts'
import { TIME_SLICES } from '../../recording/client-activity.ts'
import type { ClientTrack, ShownOperation, ShownOutcome } from '../../recording/model.ts'
import { operationIdentity } from '../../recording/operation-pairing.ts'
import { EMPTY_HTML, type Html, html } from '../html.ts'
import { barExtent, type ChartRow } from './lane-chart.ts'
import { formatNsDuration, formatRunTime, roundPx, type TimeAxis } from './time-axis.ts'

const HEIGHT = 24
const OUTCOME_OFFSETS: Readonly<Record<ShownOutcome, readonly [top: number, height: number]>> = { info: [2, 5], ok: [8, 8], fail: [17, 5] }
const OUTCOMES: readonly ShownOutcome[] = ['ok', 'fail', 'info']

/** The operations that prove a violation, keyed by `operationIdentity`, each with its label on the page (such as `A1`). */
export type Highlights = ReadonlyMap<string, { readonly name: string; readonly operation: ShownOperation }>

/** Returns a label for who used this client: the user or lab file, a checker, or the load generator. Clients named with `as=` get none. */
function clientRole(client: string, isLab: boolean): { readonly who?: string } {
  if (client === 'c0') return { who: isLab ? 'lab' : 'you' }
  if (finalReadClients.includes(client)) return { who: 'checker' }
  return /^l\d+$/.test(client) ? { who: 'load' } : {}
}

export function clientRow(track: ClientTrack, highlights: Highlights, axis: TimeAxis, isLab: boolean): ChartRow {
  return {
    label: track.client,
    ...clientRole(track.client, isLab),
    height: HEIGHT,
    draw: (y) => {
      const highlighted = [...highlights.values()].filter(({ operation }) => operation.client === track.client)
      const rest = track.single?.filter((operation) => !highlights.has(operationIdentity(operation)))
      return html`${rest === undefined ? bands(track, axis, y) : rest.map((operation) => operationBar(operation, axis, y))}${highlighted.map(({ name, operation }) => highlightedBar(name, operation, axis, y))}`
    },
  }
}

function operationBar(operation: ShownOperation, axis: TimeAxis, y: number): Html {
  const { outcome, beginNs, endNs } = operation
  const [top, height] = OUTCOME_OFFSETS[outcome]
  const { x, width } = barExtent(axis, beginNs, endNs ?? axis.toNs, 1.2)
  const cross =
    outcome === 'fail'
      ? html`<path class="op-cross" d="M${roundPx(x + width)},${y + top}l${height},${height}m0,-${height}l-${height},${height}"/>`
      : EMPTY_HTML
  return html`<g><title>${operationTooltip(operation)}</title><rect class="op-${outcome}" x="${x}" y="${y + top}" width="${width}" height="${height}"/>${cross}</g>
`
}

/** Draws the bar of an operation that is evidence of a violation. The bar gets an anchor such as `#op-A1`, for links from the table. */
export function highlightedBar(name: string, operation: ShownOperation, axis: TimeAxis, y: number, id = `op-${name}`): Html {
  const { beginNs, endNs, outcome } = operation
  const { x, width } = barExtent(axis, beginNs, endNs ?? axis.toNs, 4)
  return html`<g class="lit" id="${id}"><title>${`${name}: ${operationTooltip(operation)}`}</title><rect class="lit-box" x="${roundPx(x - 1)}" y="${y + 1}" width="${roundPx(width + 2)}" height="${HEIGHT - 3}"/><rect class="op-${outcome}" x="${x}" y="${y + 8}" width="${width}" height="8"/><text class="lit-name" x="${roundPx(x - 3)}" y="${y + 10}" text-anchor="end">${name}</text></g>
`
}

function operationTooltip({ client, asked, answered, outcome, beginNs, endNs, node }: ShownOperation): string {
  const took =
    endNs === null ? 'no answer' : `${outcome === 'info' ? 'stopped waiting' : 'answered'} after ${formatNsDuration(endNs - beginNs)}`
  return `${client} ${asked}: ${answered} (${outcome}; asked at ${formatRunTime(beginNs)}, ${took}${node === null ? '' : ` by ${node}`})`
}

function bands({ covered, counts, client }: ClientTrack, axis: TimeAxis, y: number): Html {
  return html`${OUTCOMES.map((outcome) => {
    if (counts[outcome] === 0) return EMPTY_HTML
    const [top, height] = OUTCOME_OFFSETS[outcome]
    const path = runsOfOnes(covered[outcome]).map(([from, length]) => {
      const x = axis.x((from / TIME_SLICES) * axis.toNs)
      return `M${x},${y + top}h${roundPx(axis.x(((from + length) / TIME_SLICES) * axis.toNs) - x)}v${height}H${x}z`
    })
    return html`<path class="op-${outcome}" d="${path.join('')}"><title>${`${client}: ${counts[outcome]} ${outcome}`}</title></path>
`
  })}`
}

function runsOfOnes(bits: Uint8Array): readonly (readonly [from: number, length: number])[] {
  const runs: [number, number][] = []
  for (let i = 0; i < bits.length; i++) {
    if (bits[i] !== 1) continue
    const last = runs.at(-1)
    if (last !== undefined && last[0] + last[1] === i) last[1] += 1
    else runs.push([i, 1])
  }
  return runs
}
