/** Moves a trace view's time cursor by keys, clicks and buttons. */
import { button, create, find, findAll } from './dom.ts'
import { runChart } from './run-chart.ts'
import { TimeCursor } from './time-cursor.ts'

/** The number of rows by which each key moves the cursor. */
type KeyMoves = Readonly<Record<string, number>>
const SIDEWAYS_KEYS: KeyMoves = { ArrowLeft: -1, ArrowRight: 1 }
const DIAGRAM_KEYS: KeyMoves = { ...SIDEWAYS_KEYS, ArrowUp: -1, ArrowDown: 1, Home: -Infinity, End: Infinity }

/** A click on the timeline chooses mainly by time, since its lanes are too narrow to aim at. */
const VERTICAL_WEIGHT = 1 / 4
const MIN_PANE_PX = 280
const WINDOW_MARGIN_PX = 8

export function addCursorControls(view: HTMLElement): void {
  const cursor = new TimeCursor(view)
  const diagram = find(view, '.diagram')
  view.addEventListener('keydown', (event) => {
    if (event.target instanceof HTMLInputElement && event.target.type === 'text') return
    moveByKey(cursor, event, event.target === diagram ? DIAGRAM_KEYS : SIDEWAYS_KEYS)
  })
  addClicks(view, cursor)
  addButtons(view, cursor)
  view.classList.add('live')
  if (view.closest('#cause') === null) cursor.draw()
  else openOnFirstScreen(view, cursor)
  view.closest('details')?.addEventListener('toggle', () => cursor.draw())
}

function moveByKey(cursor: TimeCursor, event: KeyboardEvent, moves: KeyMoves): void {
  const count = moves[event.key]
  if (count === undefined || event.altKey || event.ctrlKey || event.metaKey) return
  event.preventDefault()
  cursor.moveBy(count)
}

function addClicks(view: HTMLElement, cursor: TimeCursor): void {
  const showAll = view.querySelector<HTMLInputElement>('.show-routine')
  showAll?.addEventListener('change', () => {
    cursor.moveToNearest(({ index }) => Math.abs(index - cursor.current.index))
  })
  for (const step of cursor.steps) {
    step.row.addEventListener('click', () => cursor.moveTo(step))
    for (const link of findAll(document, `a[href="#${step.row.id}"]`)) {
      link.addEventListener('click', (event) => {
        event.preventDefault()
        if (showAll !== null && step.row.matches('.routine')) showAll.checked = true
        cursor.moveTo(step)
      })
    }
  }
  find<SVGElement>(view, '.strip').addEventListener('click', ({ clientX, clientY }) => {
    cursor.moveToNearest(({ mark }) => {
      const { x, y, width, height } = mark.getBoundingClientRect()
      return Math.hypot(x + width / 2 - clientX, (y + height / 2 - clientY) * VERTICAL_WEIGHT)
    })
    find(view, '.diagram').focus({ preventScroll: true })
  })
}

function addButtons(view: HTMLElement, cursor: TimeCursor): void {
  find(view, '.trace-tools').prepend(
    button('← back', () => cursor.moveBy(-1)),
    button('next →', () => cursor.moveBy(1)),
    cursor.status,
    create('span', 'Click a row or the timeline, or use the arrow keys.', 'note'),
  )
  const opening = cursor.current
  if (opening.row.matches('.is-violation')) {
    cursor.status.before(button('to the violation', () => cursor.moveTo(opening)))
  }
}

/** The view at the top of the page also takes the page's keys, and follows the run's cursor. */
function openOnFirstScreen(view: HTMLElement, cursor: TimeCursor): void {
  fitToWindow(view)
  addEventListener('resize', () => fitToWindow(view))
  document.addEventListener('keydown', (event) => {
    if (event.target === document.body) moveByKey(cursor, event, SIDEWAYS_KEYS)
  })
  runChart?.onMove((atNs) => cursor.follow(atNs))
  cursor.moveTo(cursor.current)
}

/** Ends the panes at the bottom of the window, so that the violation is visible without scrolling. */
function fitToWindow(view: HTMLElement): void {
  const top = find(view, '.diagram').getBoundingClientRect().top + scrollY
  const room = innerHeight - top - find(view, '.caption').offsetHeight - WINDOW_MARGIN_PX
  view.style.setProperty('--pane-height', `${Math.max(MIN_PANE_PX, room)}px`)
}
