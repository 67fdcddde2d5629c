/** Listens for the keys that turn the cards, wherever the focus is, unless the focused element needs them. */
import { useLayoutEffect } from 'preact/hooks'
import type { LessonAction, LessonView } from '../../lesson/lesson-view.ts'
import { actionOfKey } from './card-keys.ts'

/** The elements that use these keys themselves. The terminal's input is a `textarea`, and a wide table scrolls in its `pre`. */
const KEY_USERS = 'input, textarea, select, pre, [contenteditable], [role=dialog], [role=menu], .proof-panel'

export function useCardKeys(view: LessonView, act: (action: LessonAction) => void): void {
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const action = isForCards(event) ? actionOfKey(event.key, view) : null
      if (action === null) return
      event.preventDefault()
      act(action)
    }
    document.addEventListener('keydown', onKeyDown)
    return () => document.removeEventListener('keydown', onKeyDown)
  })
}

/** A key that is held down must not run one step after the other. */
function isForCards({ target, defaultPrevented, repeat, ctrlKey, altKey, metaKey, shiftKey }: KeyboardEvent): boolean {
  if (defaultPrevented || repeat || ctrlKey || altKey || metaKey || shiftKey) return false
  if (document.querySelector('dialog[open]') !== null) return false
  return !(target instanceof Element) || target.closest(KEY_USERS) === null
}
