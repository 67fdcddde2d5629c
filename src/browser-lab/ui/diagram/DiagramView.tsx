/** The run as a space-time diagram, which grows with the shown moment. A click on a step moves to its moment. */
import { withoutProcesses } from '../../diagram/drawn-run.ts'
import './diagram.css'
import { type ComponentChild, h, type JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { EndpointId } from '../../../protocol/machine.ts'
import { DIAGRAM_STYLES } from '../../../report/diagram/diagram-styles.ts'
import { arrowheads, type CreateElement, spaceTimeDiagram } from '../../../report/diagram/space-time-diagram.ts'
import { columnsOf } from '../../diagram/columns.ts'
import { type DrawnRun, type DrawnStep, drawnRunOf, eventsIn, type Period } from '../../diagram/drawn-run.ts'
import type { View } from '../../lesson/show-comment.ts'
import type { LabState } from '../lab-state.ts'
import { useSize } from '../picture/browser-state.ts'
import type { Size } from '../picture/geometry.ts'
import { useClient, useLab } from '../use-lab.ts'
import { Annotations } from './Annotations.tsx'
import { describeDiagram } from './describe-diagram.ts'

const create = h as CreateElement<ComponentChild>
const WHOLE_RUN: Period = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY }
const FONT_PX = { min: 12, max: 24, perWidth: 1 / 52 }
/** The height of a row, and the width of the cell for pauses, in em. A narrow diagram has no such cell. */
const ROW_EM = { min: 1.5, max: 4.6 }
const WHEN_EM = 4.6
/** The clients at the edges have the longest labels, so a wide diagram gives its margins more than a column's share. */
const MARGIN_SHARES = 1.3
const NARROW_PX = 560
const SCROLL_BAR_PX = 16

export function DiagramView({ views }: { readonly views: readonly View[] }): JSX.Element {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const { log, cluster, ...times } = useLab(sourcesOf)
  const { fromMs, untilMs, seenMs, shownMs } = times
  const hasClocks = views.includes('lamport') || views.includes('vectors')
  const [hidden, setHidden] = useState<readonly EndpointId[]>([])
  const run = useMemo(
    () => drawnRunOf(withoutProcesses(log, hidden), { fromMs, untilMs: seenMs }, hasClocks),
    [log, hidden, fromMs, seenMs, hasClocks],
  )
  // A lesson's step is computed ahead, so the columns need not change while it is played.
  const all = useMemo(() => columnsOf(eventsIn(log, { fromMs, untilMs }), cluster.split(' ')), [log, fromMs, untilMs, cluster])
  const processes = all.filter((id) => !hidden.includes(id))
  const toggle = ({ currentTarget: menu }: { readonly currentTarget: HTMLSelectElement }): void => {
    setHidden(hidden.includes(menu.value) ? hidden.filter((id) => id !== menu.value) : [...hidden, menu.value])
    menu.value = ''
  }
  return (
    <div class="space-time">
      <style>{DIAGRAM_STYLES}</style>
      <svg class="arrowheads" aria-hidden="true">
        {arrowheads(create)}
      </svg>
      <div class="sheet" ref={box}>
        {size !== null && processes.length > 0 && <Sheet {...{ run, processes, views, shownMs, size }} />}
      </div>
      <div class="diagram-footer">
        <p class="diagram-notes">{notesOf(run, views, processes).join(' ')}</p>
        <select aria-label="Hide or show a process" onChange={toggle}>
          <option value="">{processes.length === all.length ? 'Hide…' : `${all.length - processes.length} hidden`}</option>
          {all.map((id) => (
            <option key={id} value={id} disabled={processes.length === 1 && processes[0] === id}>
              {hidden.includes(id) ? 'Show' : 'Hide'} {id}
            </option>
          ))}
        </select>
        <Annotations views={views} />
      </div>
    </div>
  )
}

/** The times are those of events, so that the diagram is drawn again only when it changes. */
function sourcesOf({ log, scene, moment, lesson }: LabState): Period & {
  readonly log: LabState['log']
  readonly cluster: string
  readonly seenMs: number
  readonly shownMs: number
} {
  const { fromMs, untilMs } = lesson?.period ?? WHOLE_RUN
  const latestUpTo = (limitMs = 0): number => log.findLast(({ atMs }) => atMs <= Math.min(limitMs, untilMs))?.atMs ?? 0
  const cluster = scene?.nodes.map(({ id }) => id).join(' ') ?? ''
  return { log, cluster, fromMs, untilMs, seenMs: latestUpTo(moment?.endMs), shownMs: latestUpTo(moment?.stillMs ?? moment?.atMs) }
}

interface SheetProps {
  readonly run: DrawnRun
  readonly processes: readonly EndpointId[]
  readonly views: readonly View[]
  readonly shownMs: number
  readonly size: Size
}

function Sheet({ run, processes, views, shownMs, size }: SheetProps): JSX.Element {
  const client = useClient()
  const sheet = useRef<HTMLDivElement>(null)
  const [clicked, setClicked] = useState<DrawnStep | null>(null)
  const shown = run.steps.filter(({ atMs }) => atMs <= shownMs)
  const isClicked = ({ atMs, process }: DrawnStep): boolean => atMs === shownMs && atMs === clicked?.atMs && process === clicked.process
  const chosen =
    shown.find(isClicked) ?? shown.findLast(({ kind }) => kind === 'complete') ?? shown.findLast(({ process }) => process !== null)
  const fontPx = clamp(Math.round(size.width * FONT_PX.perWidth), FONT_PX)
  const whenWidth = size.width < NARROW_PX ? 0 : WHEN_EM * fontPx
  const width = size.width - whenWidth - SCROLL_BAR_PX
  const margin = whenWidth === 0 ? undefined : Math.max(width / 2 / processes.length, (MARGIN_SHARES * width) / (processes.length + 2))
  const diagram = describeDiagram({ run, processes, views, shownMs, chosen, fontPx, width, margin, whenWidth })
  const rowCount = Math.max(0, ...diagram.events.map(({ row }) => row + 1))
  const rowPx = clamp((size.height - 2.5 * fontPx) / rowCount, { min: ROW_EM.min * fontPx, max: ROW_EM.max * fontPx })
  const shownBottom = rowPx * (Math.max(0, ...diagram.events.slice(0, shown.length).map(({ row }) => row + 1)) + 0.2)
  useLayoutEffect(() => {
    // Only the diagram scrolls, and only as far as it must. `scrollIntoView` would also move a page that has a frame or a terminal below.
    const box = sheet.current?.firstElementChild as HTMLElement
    const hiddenBelow = shownBottom + 2 * fontPx - size.height
    box.scrollTop = clamp(box.scrollTop, { min: hiddenBelow, max: Math.max(hiddenBelow, shownBottom - 3 * rowPx) })
  }, [shownBottom, rowPx, fontPx, size])
  const onClick = ({ target }: MouseEvent): void => {
    const step = run.steps[Number((target as Element).closest<HTMLElement>('[data-step]')?.dataset.step)]
    if (step === undefined) return
    setClicked(step)
    client.send({ type: 'seek', atMs: step.atMs, isExact: true })
  }
  return (
    // biome-ignore lint/a11y: the time bar moves to the same moments by keyboard
    <div ref={sheet} style={{ fontSize: `${fontPx}px`, '--mid': `${rowPx / 2}px` }} onClick={onClick}>
      {spaceTimeDiagram(create, diagram)}
    </div>
  )
}

function clamp(value: number, { min, max }: { readonly min: number; readonly max: number }): number {
  return Math.max(min, Math.min(max, value))
}

function notesOf(run: DrawnRun, views: readonly View[], processes: readonly EndpointId[]): readonly string[] {
  if (run.steps.length === 0) return ['Nothing has happened yet. Heartbeats are not drawn.']
  const notes = [
    views.includes('lamport') && 'Lamport clocks of the drawn messages.',
    views.includes('vectors') && `Vector clocks [${processes}] of the drawn messages.`,
    views.includes('chain') && 'Purple: what happened before the ringed event.',
    views.includes('replies') && 'Purple: the replies that a node counted for its quorum.',
    run.messages.some(({ receive, isLost }) => receive === null && !isLost) && 'Dotted: has not arrived.',
    run.lacksRepeats && 'Of many equal messages, the first and last are drawn.',
    run.lacksEarlierSteps && 'Earlier events are not drawn.',
  ].filter((note) => note !== false)
  return notes.length === 0 ? ['Time runs downwards. A message is named where it arrives.'] : notes
}
