/** Draws the cycle of transactions behind a violation: one box for each, with an arrow to the one that must come after it. */
import type { DependencyCycle, DependencyKind } from '../../../checkers/checker.ts'
import { plural } from '../../../util/plural.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

const EDGE_LABELS: Readonly<Record<DependencyKind, string>> = {
  ww: 'its write is overwritten by',
  wr: 'its write is read by',
  rw: 'what it read is overwritten by',
  process: 'its client then runs',
  realtime: 'it ends before the start of',
}

const MAX_TRANSACTIONS = 12
/** A box holds this many characters: the transaction's name, and then its steps. */
const MAX_TEXT_CHARS = 83
const MIN_NAME_CHARS = 7
const MAX_NAME_CHARS = 32
const MAX_KEY_CHARS = 24

// The layout, in pixels. Boxes are stacked; arrows run down between them, and the last one returns to the top along the left edge.
const WIDTH = 640
const BOX_X = 36
const BOX_HEIGHT = 28
const ROW_HEIGHT = 68
const ARROW_X = 64
const RETURN_X = 10
const NAME_CHAR_WIDTH = 8

/** A cycle of more than MAX_TRANSACTIONS is not drawn, and only its first edges are listed. */
export function renderDependencyCycle(cycle: DependencyCycle): Html {
  const { anomaly, everydayName, transactions, edges } = cycle
  const caption = `${anomaly} (${everydayName}): each of these ${plural(transactions.length, 'transaction')} must come before the next, and the last before the first.`
  const omitted = edges.length - MAX_TRANSACTIONS
  return html`<figure>${transactions.length <= MAX_TRANSACTIONS ? drawCycle(cycle, caption) : EMPTY_HTML}<figcaption>${caption}</figcaption></figure>
<ol>${edges.slice(0, MAX_TRANSACTIONS).map(({ explanation }) => html`<li>${truncateText(explanation, MAX_LINE_CHARS)}</li>`)}</ol>
${omitted > 0 ? html`<p class="note">Not shown: ${plural(omitted, 'more edge')} of the cycle.</p>` : EMPTY_HTML}`
}

function drawCycle({ transactions, edges }: DependencyCycle, caption: string): Html {
  const nameChars = Math.min(MAX_NAME_CHARS, Math.max(MIN_NAME_CHARS, ...transactions.map(({ name }) => name.length)))
  const nameWidth = 10 + NAME_CHAR_WIDTH * nameChars
  const rows = transactions.map(({ name, steps }, index) => {
    const top = 2 + index * ROW_HEIGHT
    const edge = edges[index]
    return html`<rect class="lit-box" x="${BOX_X}" y="${top}" width="${WIDTH - BOX_X - 2}" height="${BOX_HEIGHT}" rx="5"/><text class="lit-name" x="${BOX_X + 10}" y="${top + 18}">${truncateText(name, MAX_NAME_CHARS)}</text><text class="lit-words" x="${BOX_X + 10 + nameWidth}" y="${top + 18}">${truncateText(steps.join(', '), MAX_TEXT_CHARS - nameChars)}</text>${edge === undefined ? EMPTY_HTML : drawEdge(edge, top, index === transactions.length - 1)}`
  })
  const height = transactions.length * ROW_HEIGHT
  return html`<svg viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" style="max-width:100%" role="img" aria-label="${caption}" xmlns="http://www.w3.org/2000/svg">${rows}</svg>`
}

function drawEdge({ kind, key, to }: DependencyCycle['edges'][number], boxTop: number, closesCycle: boolean): Html {
  const start = boxTop + BOX_HEIGHT
  const [line, head] = closesCycle
    ? [`M${ARROW_X},${start}v28H${RETURN_X}V${2 + BOX_HEIGHT / 2}H${BOX_X - 8}`, `M${BOX_X - 1},${2 + BOX_HEIGHT / 2}l-9,-5v10z`]
    : [`M${ARROW_X},${start}V${boxTop + ROW_HEIGHT - 8}`, `M${ARROW_X},${boxTop + ROW_HEIGHT - 1}l-5,-9h10z`]
  const onKey = key === undefined ? '' : ` on key ${truncateText(key, MAX_KEY_CHARS)}`
  return html`<path d="${line}" fill="none" stroke="currentColor" stroke-width="1.4"/><path d="${head}" fill="currentColor"/><text x="${ARROW_X + 14}" y="${start + 23}">${kind}${onKey}: ${EDGE_LABELS[kind]} ${to}</text>`
}
