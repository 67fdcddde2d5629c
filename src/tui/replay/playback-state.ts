/** The replay's playback state and its key bindings, as a pure reducer. A replay has no prompt, so the arrow keys move through time. */
import { initialScreenState, type KeyContext, LAB_VIEW, reduceScreen, type ScreenState, scrolledRows } from '../screen/screen-state.ts'
import type { Key } from '../terminal/key-parser.ts'
import { type Landmark, type LandmarkKind, nextLandmark, previousLandmark, timeBeforeFirstFailure } from './jump-points.ts'

export const SPEEDS = [0.25, 0.5, 1, 2, 4, 8, 16] as const
const REAL_TIME_INDEX = SPEEDS.indexOf(1)
/** How far the `,` and `.` keys move the playback position. */
const STEP_NS = 100_000_000
/** The key that opens the help view. Every view is identified by its key, so this is also the view's id. */
export const HELP_VIEW = '?'

export interface PlaybackState {
  /** View, filter and scroll state, shared with the live screen. */
  readonly screen: ScreenState
  readonly cursorNs: number
  readonly playing: boolean
  /** Index into `SPEEDS`. */
  readonly speed: number
  readonly action: 'none' | 'leave' | 'interrupt' | 'suspend' | 'redraw'
}

export interface RunBounds {
  readonly endNs: number
  readonly landmarks: readonly Landmark[]
}

export interface PlaybackContext extends RunBounds {
  readonly screen: KeyContext
}

export function initialPlaybackState(cursorNs: number): PlaybackState {
  return { screen: initialScreenState([]), cursorNs, playing: false, speed: REAL_TIME_INDEX, action: 'none' }
}

export function speedOf({ speed }: Pick<PlaybackState, 'speed'>): number {
  return SPEEDS[speed] ?? 1
}

export function advancePlayback(state: PlaybackState, elapsedMs: number, endNs: number): PlaybackState {
  if (!state.playing) return state
  const cursorNs = Math.min(endNs, state.cursorNs + elapsedMs * 1e6 * speedOf(state))
  return { ...state, cursorNs, playing: cursorNs < endNs }
}

export function reducePlayback(before: PlaybackState, key: Key, context: PlaybackContext): PlaybackState {
  const state: PlaybackState = { ...before, action: 'none', screen: { ...before.screen, hint: null } }
  if (key.type === 'paste') return state
  const action = key.type === 'key' ? ACTIONS_BY_KEY.get(key.name) : undefined
  if (action !== undefined) return { ...state, action }
  // Filter editing and scrolling are delegated to the live screen's reducer.
  if (state.screen.focus === 'filter' || scrolledRows(state.screen, key, context.screen.page) !== null)
    return { ...state, screen: reduceScreen(state.screen, key, context.screen) }
  if (key.type === 'key') return handleNamedKey(state, key.name, context)
  let current = state
  for (const [at, char] of [...key.text].entries()) {
    // Once a `/` has opened the filter, the remaining characters of this input are filter text.
    if (current.screen.focus === 'filter') return reducePlayback(current, { type: 'text', text: [...key.text].slice(at).join('') }, context)
    current = handleCharacter(current, char, context)
  }
  return current
}

const ACTIONS_BY_KEY: ReadonlyMap<string, PlaybackState['action']> = new Map([
  ['ctrl-c', 'interrupt'],
  ['ctrl-d', 'leave'],
  ['ctrl-z', 'suspend'],
  ['ctrl-l', 'redraw'],
])

function handleNamedKey(state: PlaybackState, name: string, context: PlaybackContext): PlaybackState {
  switch (name) {
    case 'right':
      return jumpForward(state, context)
    case 'left':
      return jumpBack(state, context)
    case 'ctrl-right':
    case 'alt-right':
      return seekTo(state, state.cursorNs + STEP_NS, context)
    case 'ctrl-left':
    case 'alt-left':
      return seekTo(state, state.cursorNs - STEP_NS, context)
    case 'up':
      return { ...state, speed: Math.min(SPEEDS.length - 1, state.speed + 1) }
    case 'down':
      return { ...state, speed: Math.max(0, state.speed - 1) }
    case 'home':
      return seekTo(state, 0, context)
    case 'end':
      return seekTo(state, context.endNs, context)
    case 'escape':
      return state.screen.view === LAB_VIEW ? { ...state, action: 'leave' } : showView(state, LAB_VIEW)
    default:
      return state
  }
}

const FAULT_KINDS: readonly LandmarkKind[] = ['fault', 'failure']

function handleCharacter(state: PlaybackState, char: string, context: PlaybackContext): PlaybackState {
  if (context.screen.digits.includes(char)) return showView(state, char === HELP_VIEW && state.screen.view === HELP_VIEW ? LAB_VIEW : char)
  switch (char) {
    case ' ':
      return playOrPause(state, context)
    case '.':
      return seekTo(state, state.cursorNs + STEP_NS, context)
    case ',':
      return seekTo(state, state.cursorNs - STEP_NS, context)
    case 'n':
      return jumpForward(state, context, FAULT_KINDS)
    case 'p':
      return jumpBack(state, context, FAULT_KINDS)
    case 'b':
      return jumpToFirstFailure(state, context)
    case '/':
      return { ...state, screen: { ...state.screen, focus: 'filter' } }
    case 'q':
      return { ...state, action: 'leave' }
    default:
      return withHint(state, `${char} does nothing here; ? lists the keys`)
  }
}

function seekTo(state: PlaybackState, ns: number, { endNs }: RunBounds): PlaybackState {
  return { ...state, cursorNs: Math.max(0, Math.min(endNs, ns)), playing: false }
}

function jumpForward(state: PlaybackState, context: RunBounds, kinds?: readonly LandmarkKind[]): PlaybackState {
  const next = nextLandmark(context.landmarks, state.cursorNs, kinds)
  if (next !== null) return seekTo(state, next.atNs, context)
  return kinds === undefined ? seekTo(state, context.endNs, context) : withHint(state, 'no fault or failure after this')
}

function jumpBack(state: PlaybackState, context: RunBounds, kinds?: readonly LandmarkKind[]): PlaybackState {
  const last = previousLandmark(context.landmarks, state.cursorNs, kinds)
  if (last !== null) return seekTo(state, last.atNs, context)
  return kinds === undefined ? seekTo(state, 0, context) : withHint(state, 'no fault or failure before this')
}

function jumpToFirstFailure(state: PlaybackState, context: RunBounds): PlaybackState {
  const ns = timeBeforeFirstFailure(context.landmarks)
  return ns === null
    ? withHint(state, 'nothing broke in this run: no failed expectation, broken rule or invalid check')
    : seekTo(state, ns, context)
}

/** Toggles playback. Playing from the end restarts at the beginning. */
function playOrPause(state: PlaybackState, { endNs }: RunBounds): PlaybackState {
  if (state.playing) return { ...state, playing: false }
  return { ...state, playing: true, cursorNs: state.cursorNs >= endNs ? 0 : state.cursorNs }
}

function showView(state: PlaybackState, view: string): PlaybackState {
  return { ...state, screen: { ...state.screen, view } }
}

function withHint(state: PlaybackState, text: string): PlaybackState {
  return { ...state, screen: { ...state.screen, hint: { text, tone: 'dim' } } }
}
