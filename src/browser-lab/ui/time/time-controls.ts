/** What the buttons for time send. In the present they are commands; in the past they only move through stored moments. */
import { formatSpeed, nextSpeed } from '../../../util/lab-time.ts'
import type { ToWorker } from '../../messages.ts'
import type { LabState } from '../lab-state.ts'
import { isInPast, speedOf } from '../shown-lab.ts'

/** The worker takes any time after the end of the run as the present. */
export const TO_NOW: ToWorker = { type: 'seek', atMs: Number.MAX_SAFE_INTEGER }
/** The speed at which stopped time goes on if no earlier one is known, as with the screen's + key. */
export const WATCHING_SPEED = nextSpeed(0, 'faster')

export function isPlaying(state: LabState): boolean {
  if (state.moment?.isHeld === true) return false
  if (isInPast(state)) return true
  return state.phase.name !== 'stopped' && (state.lesson === null ? speedOf(state) > 0 : state.lesson.motion !== 'still')
}

/** `resumeSpeed` is the speed at which stopped time goes on. */
export function playOrPause(state: LabState, resumeSpeed: number): ToWorker {
  const isHeld = state.moment?.isHeld === true
  if (state.lesson?.motion === 'playing') return { type: 'hold', isHeld: !isHeld }
  if (state.lesson !== null && !isInPast(state) && speedOf(state) > 0) return { type: 'lesson', action: { move: 'flow' } }
  if (isInPast(state) || (isHeld && speedOf(state) > 0)) return { type: 'hold', isHeld: !isHeld }
  return speedCommand(speedOf(state) === 0 ? resumeSpeed : 0)
}

/** Returns null if the step would stop a lesson's time, which its next block does not expect. */
export function stepForward(state: LabState): ToWorker | null {
  if (isInPast(state) || state.lesson?.motion === 'playing') return { type: 'skip', direction: 1 }
  if (state.lesson !== null && speedOf(state) > 0) return null
  return { type: 'submit', lines: speedOf(state) === 0 ? ['step'] : ['speed 0', 'step'] }
}

export function speedCommand(speed: number): ToWorker {
  return { type: 'submit', lines: [`speed ${formatSpeed(speed)}`] }
}

const SLIDER_JUMP_FRACTION = 0.1
/** Older moments are stored 2 s apart, and a shorter jump forward would fall back to the same one. */
const MIN_SLIDER_JUMP_MS = 2_500

/** Returns null for a key that the slider does not use. */
export function sliderKey(key: string, atMs: number, endMs: number): ToWorker | null {
  const jumpMs = Math.max(MIN_SLIDER_JUMP_MS, endMs * SLIDER_JUMP_FRACTION)
  switch (key) {
    case 'ArrowLeft':
    case 'ArrowDown':
      return { type: 'skip', direction: -1 }
    case 'ArrowRight':
    case 'ArrowUp':
      return { type: 'skip', direction: 1 }
    case 'PageDown':
      return { type: 'seek', atMs: Math.max(0, atMs - jumpMs) }
    case 'PageUp':
      return { type: 'seek', atMs: atMs + jumpMs }
    case 'Home':
      return { type: 'seek', atMs: 0 }
    case 'End':
      return TO_NOW
    default:
      return null
  }
}
