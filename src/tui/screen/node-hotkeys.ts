/** Hotkeys for the selected node, such as `x` to kill it. Each submits an ordinary command, so the user learns the command language. */
import type { NodeScene, Scene } from '../../events/scene/scene.ts'
import type { Completer } from '../prompt/line-editor.ts'

export interface HotkeyContext {
  readonly complete: Completer
  readonly nodes: readonly Pick<NodeScene, 'id' | 'state' | 'weight'>[]
  readonly impairedLinks: Scene['impairedLinks']
  /** The current monotonic time in milliseconds. Absent in a replay. */
  readonly nowMs?: number
}

/** A letter that was just pressed, and may be a hotkey or the start of a command. */
export interface PendingHotkey {
  readonly char: string
  /** The command to run if no other key follows; null if the key has already taken effect. */
  readonly command: string | null
  /** When the key was pressed, in monotonic milliseconds. */
  readonly atMs: number
}

/** Two keys within this interval come from a paste or a program, not from two deliberate presses. */
const PASTE_INTERVAL_MS = 40

export function isCommandPrefix(text: string, { complete }: HotkeyContext): boolean {
  const [word = ''] = text.split(' ')
  return word !== '' && complete(word, word.length).candidates.length > 0
}

/** Whether the text has only the letters that move the selection: `j` down and `k` up. */
export function isMovement(text: string): boolean {
  return /^[jk]+$/.test(text)
}

/** For each hotkey, the keys that undo it. Pressing one of them right afterwards is taken as a second hotkey, not as typing. */
const UNDONE_BY: Readonly<Record<string, string>> = { x: 'r', r: 'x', s: 's', p: 'ph', h: 'p' }

/** Whether the `text` that followed a hotkey letter shows that the user is typing a command instead. */
export function continuesAsCommand(hotkey: PendingHotkey, text: string, context: HotkeyContext): boolean {
  // A held `j` or `k` repeats as fast as a paste.
  if (isMovement(text)) return isCommandPrefix(`${hotkey.char}${text}`, context)
  const isFast = (context.nowMs ?? 0) - hotkey.atMs < PASTE_INTERVAL_MS
  return isFast || isCommandPrefix(`${hotkey.char}${text}`, context) || isMistyped(hotkey, text)
}

/**
 * Whether the user is typing a misspelt command such as `rsetart`. Assumed if the letter after the hotkey is neither its undo key nor `i`,
 * which focuses the prompt.
 */
function isMistyped({ char, command }: PendingHotkey, text: string): boolean {
  return command !== null && /^[a-z]$/.test(text) && !`i${UNDONE_BY[char] ?? ''}`.includes(text)
}

export function hotkeyCommand(node: string | null, char: string, { nodes, impairedLinks }: HotkeyContext): string | null {
  if (node === null) return null
  const isPaused = nodes.find(({ id }) => id === node)?.state === 'asleep'
  switch (char) {
    case 'x':
      return `kill ${node}`
    case 'r':
      return `restart ${node}`
    case 's':
      return `${isPaused ? 'wake' : 'sleep'} ${node}`
    case 'p':
      return isIsolated(node, nodes, impairedLinks) ? 'heal' : `isolate ${node}`
    case 'h':
      return 'heal'
    default:
      return null
  }
}

/** Whether all links of the node are cut both ways. One cut link proves nothing, since every peer of an isolated node has one too. */
function isIsolated(node: string, nodes: HotkeyContext['nodes'], impairedLinks: HotkeyContext['impairedLinks']): boolean {
  const cut = new Set(impairedLinks.filter((link) => link.cut).map(({ from, to }) => `${from}>${to}`))
  const others = nodes.filter(({ id }) => id !== node)
  return others.length > 0 && others.every(({ id }) => cut.has(`${node}>${id}`) && cut.has(`${id}>${node}`))
}
