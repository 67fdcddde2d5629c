/** Report section in which the run can be watched. Its script and its events are gzipped, and `browser/picture.ts` unpacks them. */
import type { ReportData } from '../../recording/model.ts'
import { type PackedRun, packRun } from '../../recording/picture/packed-run.ts'
import { type BuiltViewer, builtViewer } from '../browser-script.ts'
import { EMPTY_HTML, type Html, html } from '../html.ts'
import { isSimulated } from './verdicts.ts'

const NO_ROOM = html`<p class="note" data-picture="no-room">The picture is left out, because the page would be too large. Use <code>splitbrain replay</code> to watch this run.</p>`
const MAX_EVENT_BYTES = 300_000

/** Renders the section without the picture, which `withPicture` adds. */
export function pictureSection({ story, endNs }: ReportData): Html {
  if (!story.drawn || endNs <= 0) return EMPTY_HTML
  return html`<section id="watch" aria-labelledby="watch-title"><h2 id="watch-title">Watch the run</h2>
${NO_ROOM}</section>`
}

/** Adds the picture to a finished page, within the room that is left. */
export async function withPicture(page: string, folder: string, recording: ReportData, maxBytes: number): Promise<string> {
  if (!page.includes(NO_ROOM.source)) return page
  const viewer = builtViewer()
  const withAllNotes = player(viewer, { base64: '', isThinned: true, showsProtocolState: false })
  const room = maxBytes - Buffer.byteLength(page) - Buffer.byteLength(withAllNotes.source)
  const run = await packRun(folder, recording, isSimulated(recording), Math.min(room, MAX_EVENT_BYTES))
  return run === null ? page : page.replace(NO_ROOM.source, () => player(viewer, run).source)
}

function player({ base64, notices }: BuiltViewer, run: PackedRun): Html {
  return html`<div id="player" tabindex="-1" data-viewer="${base64}" data-run="${run.base64}"><p>The picture needs JavaScript and a recent browser.</p></div>
<p class="note">The nodes' states are samples, so they can lag behind the events. Messages are slowed down so that you can see them, so they lag too.</p>
${run.showsProtocolState ? null : html`<p class="note">This run is too short for samples of the nodes' roles and data, so they are not drawn.</p>`}
${run.isThinned ? html`<p class="note" data-picture="thinned">This run is long, so the picture leaves out some messages, states and events. It keeps the most detail around violations, failed steps and faults.</p>` : null}
<details class="note"><summary>Licences of the picture's code</summary><pre>${notices}</pre></details>`
}
