/**
 * Keeps the browser's history and the open lab in step, so that reload and Back work. The URL names the lab, and the entry's state holds
 * the run. Unlike storage, that state belongs to one tab or frame, and is not passed on with the address.
 */
import { HistoryWriter } from './history-writer.ts'
import type { LabClient } from './lab-client.ts'
import { isSavedRun } from './saved-run.ts'
import { fragmentOf } from './shown-lab.ts'

/** Opens the lab of the current entry, and of each one that the user moves to. */
export function followAddress(client: LabClient): void {
  const writer = new HistoryWriter()
  let isNavigating = false
  let before = client.state
  client.listen(() => {
    const [last, state] = [before, client.state]
    before = state
    const fragment = fragmentOf(state)
    if (state.saved === last.saved && fragment === fragmentOf(last)) return
    const isNewEntry = !isNavigating && state.historyEntry !== last.historyEntry
    writer.write({ isNewEntry, state: state.saved, url: `#${fragment}` })
  })
  const open = (): void => {
    writer.discard()
    isNavigating = true
    client.openLink(location.hash.slice(1), isSavedRun(history.state) ? history.state : null)
    isNavigating = false
  }
  // Two runs of one lab have the same URL, so `hashchange` would miss a move between them.
  addEventListener('popstate', open)
  addEventListener('beforeunload', () => writer.flush())
  document.addEventListener('visibilitychange', () => writer.flush())
  open()
}
