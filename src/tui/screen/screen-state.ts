/**
 * The screen's state and its pure reducer, which returns side effects to the caller. Each key in a fast burst thus sees the effect of the
 * one before.
 */
import { quoteIfNeeded } from '../../language/parser/tokenizer.ts'
import { formatSpeed, nextSpeed } from '../../util/lab-time.ts'
import { isQuitCommand, LAB_PROMPT, normaliseInputLine } from '../prompt/input-conventions.ts'
import { type EditorState, initialEditorState, reduceKeys, withEffect } from '../prompt/line-editor.ts'
import type { Tone } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import type { CommandItem } from '../transcript/transcript-items.ts'
import { menuOf, selectedLesson } from '../views/lesson-menu-view.ts'
import { continuesAsCommand, type HotkeyContext, hotkeyCommand, isCommandPrefix, isMovement, type PendingHotkey } from './node-hotkeys.ts'
import type { ViewState } from './types.ts'

export type ScreenFocus = 'prompt' | 'nodes' | 'filter'

export interface PromptHint {
  readonly text: string
  readonly tone: Tone
}

export interface ScreenState {
  readonly editor: EditorState
  readonly focus: ScreenFocus
  /** The current view, named by its number key, or `NODE_VIEW`. `1` is the main lab view. */
  readonly view: string
  /** The view to which Esc returns from the node view. */
  readonly viewBeforeNode: string
  readonly views: Readonly<Record<string, ViewState>>
  readonly node: string | null
  /** Whether the display is frozen. The cluster keeps running. */
  readonly frozen: boolean
  /** Index of the open help topic; null if help is closed. */
  readonly help: number | null
  /** The command whose long answer is open; null if none is. Help and an answer are overlays: they cover the current view. */
  readonly answer: CommandItem | null
  readonly hint: PromptHint | null
  /** A node hotkey that was just pressed, and may still turn out to start a command. */
  readonly letter: PendingHotkey | null
}

export interface KeyContext extends HotkeyContext {
  /** Returns the syntax error in the words typed so far, ignoring an unfinished last word, or null. Absent in a replay. */
  wrongSoFar?(line: string, cursor: number): string | null
  /** The number keys that select a view, including that of the main lab view. */
  readonly digits: readonly string[]
  /** The speed of lab time. Absent in a replay. */
  readonly speed?: number
  readonly builtInName?: (name: string) => string
  readonly ghost: string | null
  readonly page: number
  /** Returns whether the current view starts at its top or its bottom, and how many rows it can scroll from there. */
  scrollRange(state: ScreenState): { readonly begins: 'top' | 'bottom'; readonly extent: number }
}

export const LAB_VIEW = '1'
/** The view of the selected node, which Enter opens. */
export const NODE_VIEW = 'node'
/** The key of the open overlay's scroll offset and filter in `ScreenState.views`. */
export const OVERLAY_VIEW = 'overlay'
const INITIAL_VIEW_STATE: ViewState = { scroll: 0, filter: '', node: null }
const MAX_FILTER_LENGTH = 200

export function initialScreenState(history: readonly string[]): ScreenState {
  return {
    editor: initialEditorState(history),
    focus: 'prompt',
    view: LAB_VIEW,
    viewBeforeNode: LAB_VIEW,
    views: {},
    node: null,
    frozen: false,
    help: null,
    answer: null,
    hint: null,
    letter: null,
  }
}

/** Returns the view on screen: the overlay if one is open, or else the selected view. */
export function visibleView({ view, help, answer }: ScreenState): string {
  return help === null && answer === null ? view : OVERLAY_VIEW
}

export function viewState(state: ScreenState, view = visibleView(state)): ViewState {
  return { ...(state.views[view] ?? INITIAL_VIEW_STATE), node: state.node }
}

/** Opens a help topic or an answer at its first row, or a menu at its suggested lesson. Without either, closes the overlay. */
export function withOverlay(state: ScreenState, overlay: Partial<Pick<ScreenState, 'help' | 'answer'>> = {}): ScreenState {
  const scroll = menuOf(overlay.answer ?? null)?.suggested ?? 0
  return withView({ ...state, help: null, answer: null, ...overlay }, { ...INITIAL_VIEW_STATE, scroll }, OVERLAY_VIEW)
}

/** Returns the command that plays the lesson selected in the open menu, or null. */
export function menuCommand(state: ScreenState): string | null {
  const lesson = selectedLesson(state.answer, viewState(state))
  return lesson === null ? null : `play ${quoteIfNeeded(lesson)}`
}

/** Whether the prompt has the focus and is empty, so that single-key shortcuts apply. */
export function isPromptIdle({ focus, editor, help }: ScreenState): boolean {
  return focus === 'prompt' && help === null && editor.line === '' && editor.search === null
}

export function reduceScreen(before: ScreenState, key: Key, context: KeyContext): ScreenState {
  const after = handleKey(before.hint === null ? before : { ...before, hint: null }, key, context)
  return after.hint === null ? { ...after, hint: syntaxHint(after, context) } : after
}

/** Returns the syntax error to show below the prompt. Recomputed on every key, so that it stays visible while it applies. */
function syntaxHint({ focus, editor }: ScreenState, context: KeyContext): PromptHint | null {
  if (focus !== 'prompt' || editor.search !== null || editor.line === '') return null
  if (isQuitCommand(normaliseInputLine(editor.line))) return null
  const before = editor.line.slice(0, editor.cursor).replace(LAB_PROMPT, '')
  const text = context.wrongSoFar?.(before, before.length) ?? null
  return text === null ? null : { text, tone: 'bad' }
}

function handleKey(state: ScreenState, key: Key, context: KeyContext): ScreenState {
  if (state.letter !== null) return resolveHotkey(state, state.letter, key, context)
  if (key.type === 'key' && GLOBAL_EDITOR_KEYS.includes(key.name))
    return edit(key.name === 'ctrl-c' ? withOverlay(state) : state, key, context)
  const rows = scrolledRows(state, key, context.page)
  if (rows !== null) return scrollView(state, rows, context)
  if (state.help !== null) return helpKey(state, state.help, key, context)
  switch (state.focus) {
    case 'prompt':
      return promptKey(state, key, context)
    case 'nodes':
      return nodesKey(state, key, context)
    case 'filter':
      return filterKey(state, key)
  }
}

/** Returns how many rows the key scrolls down (negative: up), or null if it does not scroll. */
export function scrolledRows(state: ScreenState, key: Key, page: number): number | null {
  if (key.type !== 'key') return null
  const { line, at, history, search } = state.editor
  const inOverlay = visibleView(state) === OVERLAY_VIEW && search === null
  // A held arrow key can also arrive as a burst, so a burst does not scroll while the arrows move through the history or the nodes.
  const isWheel = key.fromWheel === true && state.focus !== 'nodes' && at === history.length
  const distances: Readonly<Record<string, number>> = {
    pageup: -page,
    pagedown: page,
    ...(inOverlay || isWheel ? { up: -1, down: 1 } : {}),
    ...(inOverlay && line === '' ? { home: Number.NEGATIVE_INFINITY, end: Number.POSITIVE_INFINITY } : {}),
  }
  return distances[key.name] ?? null
}

/** Keys that go to the editor regardless of the focus. */
const GLOBAL_EDITOR_KEYS: readonly string[] = ['ctrl-c', 'ctrl-d', 'ctrl-z', 'ctrl-l']

function edit(state: ScreenState, key: Key, { complete }: KeyContext): ScreenState {
  const editor = reduceKeys(state.editor, [key], complete)
  const hasSubmitted = editor.effects.slice(state.editor.effects.length).some(({ type }) => type === 'submit')
  // An open answer or a scrolled transcript would hide the result of the new command.
  return { ...(hasSubmitted ? atNewestRow(withOverlay(state)) : state), editor }
}

function atNewestRow(state: ScreenState): ScreenState {
  return withView(state, { scroll: 0 }, LAB_VIEW)
}

/** Submits the command that a key stands for. The text at the prompt stays. */
function submitForKey(state: ScreenState, line: string): ScreenState {
  return { ...atNewestRow(state), editor: withEffect(state.editor, { type: 'submit', line, follows: false }) }
}

function promptKey(state: ScreenState, key: Key, context: KeyContext): ScreenState {
  if (key.type === 'text') return handleText(state, key.text, context)
  if (key.type === 'paste') return edit(state, key, context)
  const { editor } = state
  const name = key.name
  const isEscape = name === 'escape' && editor.search === null && editor.choice === null
  const play = name === 'enter' && isPromptIdle(state) ? menuCommand(state) : null
  if (play !== null) return submitForKey(withOverlay(state), play)
  if (state.answer !== null && (isEscape || (name === 'enter' && isPromptIdle(state)))) return withOverlay(state)
  // If the view is scrolled, the End key resets the scroll position instead of accepting the suggested command.
  if (name === 'end' && isPromptIdle(state) && viewState(state).scroll > 0) return withView(state, { scroll: 0 })
  if (context.ghost !== null && acceptsGhostText(editor, name))
    return { ...state, editor: { ...editor, line: context.ghost, cursor: context.ghost.length } }
  if (isEscape) return focusNodes(closeNodeView(state), context)
  // Enter was pressed on a suggested command, which looks like typed text. Explain why it does not run.
  if (name === 'enter' && isPromptIdle(state) && context.ghost !== null)
    return { ...state, hint: { text: 'the right arrow accepts the grey suggestion, then Enter runs it', tone: 'dim' } }
  return edit(state, key, context)
}

function acceptsGhostText({ line, cursor, search }: EditorState, name: string): boolean {
  if (search !== null || cursor !== line.length) return false
  return ['right', 'ctrl-f', 'end', 'ctrl-e'].includes(name) || (name === 'tab' && line === '')
}

/**
 * Handles several characters that arrived together. While the prompt is empty, leading shortcut characters act one by one; the rest is
 * typed as text.
 */
function handleText(state: ScreenState, text: string, context: KeyContext): ScreenState {
  let current = state
  let rest = text
  while (rest !== '') {
    const char = String.fromCodePoint(rest.codePointAt(0) ?? 0)
    const next = isPromptIdle(current)
      ? globalHotkey(current, char, context)
      : hasPromptFocus(current)
        ? null
        : reduceScreen(current, { type: 'text', text: char }, context)
    if (next === null) return edit(current, { type: 'text', text: rest }, context)
    current = next
    rest = rest.slice(char.length)
  }
  return current
}

function hasPromptFocus({ focus, help }: ScreenState): boolean {
  return focus === 'prompt' && help === null
}

function globalHotkey(state: ScreenState, char: string, context: KeyContext): ScreenState | null {
  if (context.digits.includes(char)) return { ...withOverlay(state), view: char }
  switch (char) {
    case ' ':
      return state.answer === null ? { ...state, frozen: !state.frozen } : scrollView(state, context.page, context)
    case '?':
      return withOverlay(state, { help: 0 })
    case '/':
      return { ...state, focus: 'filter' }
    case '-':
    case '+':
    case '0':
    case '.': {
      const line = timeCommandOf(char, context)
      return line === null ? null : submitForKey(state, line)
    }
    default:
      return null
  }
}

/** Returns the command of a key that controls lab time, or null if the key is ordinary text at this speed. */
function timeCommandOf(key: '-' | '+' | '0' | '.', { speed, builtInName = (name) => name }: KeyContext): string | null {
  if (speed === undefined) return null
  if (key === '.') return speed < 1 ? builtInName('step') : null
  if (key === '0') return `${builtInName('speed')} 0`
  return `${builtInName('speed')} ${formatSpeed(nextSpeed(speed, key === '-' ? 'slower' : 'faster'))}`
}

function helpKey(state: ScreenState, topic: number, key: Key, context: KeyContext): ScreenState {
  if (key.type === 'text') {
    if (key.text === '?' || key.text === ' ') return { ...state, help: null }
    return handleText({ ...state, help: null, focus: 'prompt' }, key.text, context)
  }
  if (key.type === 'paste') return edit({ ...state, help: null, focus: 'prompt' }, key, context)
  if (['right', 'tab'].includes(key.name)) return withOverlay(state, { help: topic + 1 })
  if (['left', 'shift-tab'].includes(key.name)) return withOverlay(state, { help: topic - 1 })
  return { ...state, help: null }
}

function focusNodes(state: ScreenState, { nodes }: KeyContext): ScreenState {
  const isSelectionValid = nodes.some(({ id }) => id === state.node)
  const first = nodes.find(({ weight }) => weight === 'lead') ?? nodes[0]
  return { ...state, focus: 'nodes', node: isSelectionValid ? state.node : (first?.id ?? null) }
}

function nodesKey(state: ScreenState, key: Key, context: KeyContext): ScreenState {
  if (key.type === 'paste') return edit({ ...state, focus: 'prompt' }, key, context)
  if (key.type === 'key') {
    switch (key.name) {
      case 'up':
      case 'left':
        return moveSelection(state, -1, context)
      case 'down':
      case 'right':
      case 'tab':
        return moveSelection(state, 1, context)
      case 'enter':
        return canOpenNodeView(state) ? openNodeView(state) : { ...closeNodeView(state), focus: 'prompt' }
      case 'escape':
        if (state.view === NODE_VIEW) return closeNodeView(state)
        return state.view === LAB_VIEW ? { ...state, focus: 'prompt' } : { ...state, view: LAB_VIEW }
      default:
        return state
    }
  }
  const chars = [...key.text]
  if (chars.length === 1 || isMovement(key.text)) return chars.reduce((current, char) => nodeHotkey(current, char, context), state)
  // Several characters that arrive at once are a command, not hotkeys. A leading `i` or `:` that starts no command only focuses the prompt.
  const hasPromptPrefix = /^[i:]/.test(key.text) && !isCommandPrefix(key.text, context)
  return handleText({ ...state, focus: 'prompt' }, hasPromptPrefix ? key.text.slice(1) : key.text, context)
}

/** With text at the prompt, Enter returns to that text instead. */
export function canOpenNodeView({ view, node, editor }: ScreenState): boolean {
  return view !== NODE_VIEW && node !== null && editor.line === ''
}

function openNodeView(state: ScreenState): ScreenState {
  return withView({ ...withOverlay(state), view: NODE_VIEW, viewBeforeNode: state.view }, INITIAL_VIEW_STATE, NODE_VIEW)
}

function closeNodeView(state: ScreenState): ScreenState {
  return state.view === NODE_VIEW ? { ...state, view: state.viewBeforeNode } : state
}

/** Uses the next key to decide whether the pending letter was a hotkey or the start of a command. */
function resolveHotkey(before: ScreenState, pending: PendingHotkey, key: Key, context: KeyContext): ScreenState {
  const state = { ...before, letter: null }
  if (key.type === 'text' && state.focus === 'nodes' && continuesAsCommand(pending, key.text, context))
    return handleText({ ...state, focus: 'prompt' }, `${pending.char}${key.text}`, context)
  if (key.type === 'text' && state.focus === 'prompt') return resolvePromptHotkey(state, pending, key, context)
  if (pending.command !== null && key.type === 'key' && key.name === 'escape') return state
  // Enter after a hotkey confirms its command, and does not also open the node.
  if (pending.command !== null && key.type === 'key' && key.name === 'enter') return { ...commitHotkey(before), focus: 'prompt' }
  return handleKey(commitHotkey(before), key, context)
}

/**
 * Handles the keys after the hotkey `i`, which focuses the prompt. If they spell a command such as `isolate`, puts the `i` into the line.
 */
function resolvePromptHotkey(state: ScreenState, pending: PendingHotkey, key: Key, context: KeyContext): ScreenState {
  const after = handleKey(state, key, context)
  const { line, cursor } = after.editor
  const whole = `${pending.char}${line}`
  if (after.focus !== 'prompt' || !isCommandPrefix(whole, context)) return after
  if (isCommandPrefix(line, context)) return { ...after, letter: pending }
  return { ...after, editor: { ...after.editor, line: whole, cursor: cursor + 1 } }
}

export function commitHotkey(state: ScreenState): ScreenState {
  const command = state.letter?.command ?? null
  const current = { ...state, letter: null }
  if (command === null) return current
  return { ...submitForKey(current, command), hint: null }
}

function nodeHotkey(state: ScreenState, char: string, context: KeyContext): ScreenState {
  const pending = { char, command: null, atMs: context.nowMs ?? 0 }
  if (char === 'i' || char === ':') return { ...state, focus: 'prompt', letter: state.editor.line === '' ? pending : null }
  if (char === 'g' || char === 'G')
    return { ...scrollView(state, char === 'g' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY, context), letter: pending }
  if (char === 'j') return { ...moveSelection(state, 1, context), letter: pending }
  if (char === 'k') return { ...moveSelection(state, -1, context), letter: pending }
  const command = hotkeyCommand(state.node, char, context)
  if (command !== null) return { ...state, letter: { ...pending, command }, hint: { text: `${command}; Esc cancels`, tone: 'dim' } }
  const hot = globalHotkey(state, char, context)
  if (hot !== null) return hot
  if (isCommandPrefix(char.toLowerCase(), context)) return handleText({ ...state, focus: 'prompt' }, char, context)
  return { ...state, hint: { text: `${char} does nothing here; press i to type, or ? for help`, tone: 'dim' } }
}

function moveSelection(state: ScreenState, by: 1 | -1, { nodes }: KeyContext): ScreenState {
  const at = nodes.findIndex(({ id }) => id === state.node)
  const next = nodes[Math.max(0, Math.min(nodes.length - 1, at + by))]
  return { ...state, node: next?.id ?? null }
}

function filterKey(state: ScreenState, key: Key): ScreenState {
  const { filter } = viewState(state)
  if (key.type !== 'key')
    return withView(state, { filter: `${filter}${key.text.replace(/[\x00-\x1f]/g, ' ')}`.slice(0, MAX_FILTER_LENGTH), scroll: 0 })
  switch (key.name) {
    case 'backspace':
      return filter === '' ? { ...state, focus: 'prompt' } : withView(state, { filter: [...filter].slice(0, -1).join('') })
    case 'ctrl-u':
      return withView(state, { filter: '' })
    case 'escape':
      return { ...withView(state, { filter: '', scroll: 0 }), focus: 'prompt' }
    case 'enter':
      return { ...state, focus: 'prompt' }
    default:
      return state
  }
}

function scrollView(state: ScreenState, down: number, context: KeyContext): ScreenState {
  const { begins, extent } = context.scrollRange(state)
  const away = begins === 'top' ? down : -down
  const scroll = Math.max(0, Math.min(extent, Math.min(viewState(state).scroll, extent) + away))
  return withView(state, { scroll })
}

export function withView(state: ScreenState, change: Partial<ViewState>, view = visibleView(state)): ScreenState {
  return { ...state, views: { ...state.views, [view]: { ...viewState(state, view), ...change } } }
}
