/** The entry of the viewer that a report embeds. A shadow tree keeps its styles and the report's apart. */
import '../page.css'
import './viewer.css'
import { render } from 'preact'
import type { PlayedRun, RunCursor } from '../../../report/recording/picture/played-run.ts'
import { Viewer } from './Viewer.tsx'

/** The text of all imported style sheets, which the build defines. */
declare const VIEWER_STYLE: string

export function mount(host: HTMLElement, run: PlayedRun, cursor: RunCursor): void {
  const dark = matchMedia('(prefers-color-scheme: dark)')
  const applyScheme = (): void => host.setAttribute('data-scheme', dark.matches ? 'dark' : 'light')
  dark.addEventListener('change', applyScheme)
  applyScheme()
  host.replaceChildren()
  render(
    <>
      <style>{VIEWER_STYLE}</style>
      <Viewer run={run} cursor={cursor} />
    </>,
    host.attachShadow({ mode: 'open' }),
  )
}
