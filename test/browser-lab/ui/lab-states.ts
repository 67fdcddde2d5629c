import type { Moment, PictureScene } from '../../../src/browser-lab/messages.ts'
import type { LabState } from '../../../src/browser-lab/ui/lab-state.ts'
import { emptyScene } from '../../../src/events/scene/scene.ts'

export function sceneWith(change: Partial<PictureScene> = {}): PictureScene {
  return { ...emptyScene('raft', ['n1', 'n2', 'n3']), traced: [], ...change }
}

export function momentAt(atMs: number, change: Partial<Moment> = {}): Moment {
  return { atMs, endMs: atMs, labNs: 0, isHeld: false, ...change }
}

export function stateWith(change: Partial<LabState> = {}): LabState {
  const run = { phase: { name: 'running' }, setup: { mode: 'raft' }, scene: sceneWith(), moment: momentAt(1000), marks: [] } as const
  return {
    ...run,
    session: 1,
    lesson: null,
    lessons: [],
    log: [],
    chosenViews: null,
    differsFrom: null,
    isShared: false,
    isPictureAlone: false,
    saved: null,
    offeredRun: null,
    hasUnstoredWork: false,
    hasLostRun: false,
    hasCaughtUp: false,
    historyEntry: 0,
    link: null,
    ...change,
  }
}

export const STOPPED_TIME = { slowMotion: { speed: 0, messages: [] } } as const
