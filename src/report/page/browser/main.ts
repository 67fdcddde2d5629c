/** The entry of the report page's script. The page is readable without it. */
import { addCursorControls } from './cursor-controls.ts'
import { button, find, findAll, liveText, toolbar } from './dom.ts'
import { addHappensBefore } from './happens-before.ts'
import { addPicture } from './picture.ts'

const MAX_ZOOM = 16

function addCopyButton(source: HTMLElement): void {
  // A page that is served over plain HTTP has no clipboard.
  if (!navigator.clipboard) return
  const copy = button('copy', async () => {
    await navigator.clipboard.writeText(source.textContent)
    copy.textContent = 'copied'
  })
  source.after(copy)
}

function addZoom(figure: HTMLElement): void {
  let zoom = 1
  const label = liveText('zoom 1', 'note')
  const zoomBy = (factor: number): void => {
    zoom = Math.min(MAX_ZOOM, Math.max(1, zoom * factor))
    find<SVGElement>(figure, 'svg').style.width = `${zoom * 100}%`
    label.textContent = `zoom ${zoom}`
  }
  const wider = button('wider', () => zoomBy(2))
  const narrower = button('narrower', () => zoomBy(1 / 2))
  figure.before(toolbar(wider, narrower, label))
}

function expandSectionsForPrint(): void {
  let closed: HTMLDetailsElement[] = []
  addEventListener('beforeprint', () => {
    closed = findAll<HTMLDetailsElement>(document, 'details:not([open])')
    for (const section of closed) section.open = true
  })
  addEventListener('afterprint', () => {
    for (const section of closed) section.open = false
  })
}

findAll(document, '[data-copy]').forEach(addCopyButton)
findAll(document, '.scroll').forEach(addZoom)
findAll(document, '.trace').forEach(addCursorControls)
findAll(document, '.trace').forEach(addHappensBefore)
findAll(document, '#player').forEach(addPicture)
expandSectionsForPrint()
