/** Gives the page's parts the story's progress and its actions. */
import { useLayoutEffect, useState } from 'preact/hooks'
import type { StoryPlayer } from './story-player.ts'
import type { StoryProgress } from './story-progress.ts'

export interface Story {
  readonly progress: StoryProgress | null
  start(): void
  next(): void
  back(): void
  leave(): void
}

export function useStory(player: StoryPlayer): Story {
  const [progress, setProgress] = useState(player.progress)
  useLayoutEffect(() => player.listen(() => setProgress(player.progress)), [player])
  return { progress, start: () => player.start(), next: () => player.next(), back: () => player.back(), leave: () => player.leave() }
}
