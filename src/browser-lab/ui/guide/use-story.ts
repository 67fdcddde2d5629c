/** Connects the story to the client. The story ends with its session. */
import { useState } from 'preact/hooks'
import type { LabClient } from '../lab-client.ts'
import { useClient } from '../use-lab.ts'
import { advanceStory, beginStep, type StoryMove, type StoryProgress } from './story-progress.ts'

export interface Story {
  readonly progress: StoryProgress | null
  start(): void
  cure(): void
  leave(): void
}

export function useStory(): Story {
  const client = useClient()
  const [progress, setProgress] = useState<StoryProgress | null>(null)
  const [actions] = useState(() => playStory(client, setProgress))
  return { progress, ...actions }
}

function playStory(client: LabClient, show: (progress: StoryProgress | null) => void): Omit<Story, 'progress'> {
  let playing: { readonly session: number; readonly progress: StoryProgress } | null = null
  const keep = (progress: StoryProgress | null): void => {
    playing = progress && { session: client.state.session, progress }
    show(progress)
  }
  const perform = (move: StoryMove | null): void => {
    if (move === null) return
    keep(move.progress)
    if (move.lines.length > 0) client.submit(...move.lines)
  }
  client.listen(() => {
    if (playing?.session === client.state.session) perform(advanceStory(playing.progress, client.state))
    else if (playing !== null) keep(null)
  })
  const start = (): void => {
    const move = beginStep('break', 0, null)
    client.start({ mode: 'dynamo' }, move.lines)
    keep(move.progress)
  }
  return { start, cure: () => perform(beginStep('cure', 0, client.state)), leave: () => keep(null) }
}
