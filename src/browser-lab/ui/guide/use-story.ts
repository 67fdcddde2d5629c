/** Connects the story to the client. The story ends with its session. */
import { useState } from 'preact/hooks'
import type { LabClient } from '../lab-client.ts'
import { isInPast } from '../shown-lab.ts'
import { useClient } from '../use-lab.ts'
import { FIRST_LINES, FIRST_PROGRESS, followRun, goBack, goNext, type StoryProgress } from './story-progress.ts'

export interface Story {
  readonly progress: StoryProgress | null
  start(): void
  next(): void
  back(): void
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
  const perform = (decide: typeof followRun): void => {
    const move = playing && decide(playing.progress, client.state)
    if (move === null) return
    keep(move.progress)
    for (const message of move.messages) client.send(message)
  }
  client.listen(() => {
    if (playing?.session === client.state.session) perform(followRun)
    else if (playing !== null) keep(null)
  })
  const start = (): void => {
    client.start({ mode: 'dynamo' }, FIRST_LINES)
    keep(FIRST_PROGRESS)
  }
  const leave = (): void => {
    keep(null)
    if (!isInPast(client.state)) client.send({ type: 'hold', isHeld: false })
  }
  return { start, next: () => perform(goNext), back: () => perform(goBack), leave }
}
