/** Decides which keys the terminal leaves to the browser. */

export interface KeyPress {
  readonly key: string
  readonly ctrlKey: boolean
  readonly shiftKey: boolean
  readonly altKey: boolean
  readonly metaKey: boolean
}

/** With Ctrl: paste, reload, the address bar, zoom, and other tabs. A Mac has these on Cmd. */
const CTRL_SHORTCUTS = /^(?:[vrl\d+=-]|pageup|pagedown)$/

export function isForBrowser(
  press: KeyPress,
  { hasSelection, isMac }: { readonly hasSelection: boolean; readonly isMac: boolean },
): boolean {
  const { ctrlKey, shiftKey, altKey, metaKey } = press
  const key = press.key.toLowerCase()
  if (metaKey || /^f\d+$/.test(key)) return true
  // The screen uses Tab and Escape, so Shift+Tab is the way out of the terminal.
  if (key === 'tab') return shiftKey || ctrlKey
  // Windows reports AltGr, which types characters such as |, as Ctrl with Alt.
  if (!ctrlKey || altKey || isMac) return false
  return shiftKey || CTRL_SHORTCUTS.test(key) || (key === 'c' && hasSelection)
}
