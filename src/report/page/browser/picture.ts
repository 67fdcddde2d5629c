/** Starts the picture's viewer, and adds the buttons that lead to it. */
import type { PlayedRun, RunCursor } from '../../recording/picture/played-run.ts'
import { button, create, findAll } from './dom.ts'
import { runChart } from './run-chart.ts'

declare const runViewer: { mount(host: HTMLElement, run: PlayedRun, cursor: RunCursor): void }

export async function addPicture(host: HTMLElement): Promise<void> {
  const cursor = runChart
  if (cursor === null) return
  const [script, json] = await Promise.all([unpack(host.dataset.viewer), unpack(host.dataset.run)])
  const run = JSON.parse(json) as PlayedRun
  document.body.append(create('script', script))
  runViewer.mount(host, run, cursor)
  const watchButton = (text: string, timeNs: () => number): HTMLElement => {
    const element = button(text, () => {
      cursor.moveTo(timeNs())
      host.scrollIntoView()
      host.focus({ preventScroll: true })
    })
    element.className = 'watch'
    return element
  }
  for (const place of findAll(document, '[data-watch-ns]'))
    place.append(watchButton('watch this moment', () => Number(place.dataset.watchNs)))
  document.querySelector('#cause .trace-tools .status')?.before(watchButton('watch', () => cursor.atNs ?? 0))
}

function unpack(base64 = ''): Promise<string> {
  const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).text()
}
