/** Facts about the shown lab that several parts of the page derive from the state. */
import type { PagePart, View } from '../lesson/show-comment.ts'
import { linkOf, withView } from '../run/link.ts'
import { newRecording, type Setup } from '../run/recording.ts'
import type { LabState } from './lab-state.ts'

/** The mode is the scene's, since `reset` can change it. The link's settings apply only to the link's mode. */
export function shownSetup({ setup, scene }: LabState): Setup | null {
  return setup !== null && 'mode' in setup && scene !== null && scene.mode !== setup.mode ? { mode: scene.mode } : setup
}

export function lessonOf({ setup }: LabState): string | null {
  return setup !== null && 'lesson' in setup ? setup.lesson : null
}

export function isChallenge({ scene }: LabState): boolean {
  return scene?.allowedMoves !== undefined
}

/** A lecturer's picture, and a run that someone has shared, keep their controls. */
export function hiddenPartsOf({ lesson, showsAll, isPictureAlone, isShared }: LabState): readonly PagePart[] {
  const hidden = showsAll ? [] : (lesson?.direction.hidden ?? [])
  return isPictureAlone || isShared ? hidden.filter((part) => part !== 'controls') : hidden
}

/** Whether "Show all controls" has anything to reveal. */
export function hidesAnything(state: LabState): boolean {
  const { only = [], panels = [] } = state.showsAll ? {} : (state.lesson?.direction ?? {})
  return hiddenPartsOf(state).length + only.length + panels.length > 0
}

const NO_VIEWS: readonly View[] = []

export function viewsOf({ chosenViews, lesson }: LabState): readonly View[] {
  return chosenViews ?? lesson?.direction.views ?? NO_VIEWS
}

export function isInPast({ moment }: LabState): boolean {
  return moment !== null && moment.atMs < moment.endMs
}

export function speedOf({ scene }: LabState): number {
  return scene?.slowMotion?.speed ?? 1
}

/** Whether there is a run to look at and to share. */
export function hasRun({ phase }: LabState): boolean {
  return phase.name === 'running' || phase.name === 'stopped'
}

/** The fragment that opens the same mode or lesson again, or the same run as long as that is still the link's. */
export function fragmentOf(state: LabState): string {
  const setup = shownSetup(state)
  return withView(state.link?.fragment ?? (setup === null ? '' : linkOf(newRecording(setup))), state.isPictureAlone)
}
