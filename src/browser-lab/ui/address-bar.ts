/**
 * Keeps the browser's history and the open lab in step, so that reload and Back work. The URL names the lab, and the entry's state holds
 * the run, and the reader's place in the story. Unlike storage, that state belongs to one tab or frame, and is not passed on with the
 * address.
 */
import type { StoryPlayer } from './guide/story-player.ts'
import { isStoryProgress } from './guide/story-progress.ts'
import { HistoryWriter } from './history-writer.ts'
import type { LabClient } from './lab-client.ts'
import { isSavedRun } from './saved-run.ts'
import { fragmentOf } from './shown-lab.ts'

/** Opens the lab of the current entry, and of each one that the user moves to. */
export function followAddress(client: LabClient, story: StoryPlayer): void {
  const writer = new HistoryWriter()
  let isNavigating = false
  let before = { state: client.state, progress: story.progress }
  const write = (): void => {
    const [last, { state }, { progress }] = [before, client, story]
    before = { state, progress }
    const fragment = fragmentOf(state)
    if (state.saved === last.state.saved && progress === last.progress && fragment === fragmentOf(last.state)) return
    const isNewEntry = !isNavigating && state.historyEntry !== last.state.historyEntry
    writer.write({ isNewEntry, state: state.saved && { ...state.saved, ...(progress && { story: progress }) }, url: `#${fragment}` })
  }
  client.listen(write)
  story.listen(write)
  const open = (): void => {
    writer.discard()
    const { story: progress, ...saved }: Record<string, unknown> = Object(history.state)
    isNavigating = true
    client.openLink(location.hash.slice(1), isSavedRun(saved) ? saved : null)
    story.resume(isStoryProgress(progress) ? progress : null)
    isNavigating = false
  }
  // Two runs of one lab have the same URL, so `hashchange` would miss a move between them.
  addEventListener('popstate', open)
  addEventListener('beforeunload', () => writer.flush())
  document.addEventListener('visibilitychange', () => writer.flush())
  open()
}
