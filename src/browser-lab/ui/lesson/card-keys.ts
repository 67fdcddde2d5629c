/** The keys that turn a lesson's cards. A presenter's remote sends Page Down and Page Up. */
import type { LessonAction, LessonButton, LessonView } from '../../lesson/lesson-view.ts'

/** No key takes a decision for the student, such as what to do after a failure. */
const BUTTONS_OF_KEY: Readonly<Record<string, readonly LessonButton['id'][]>> = {
  ArrowRight: ['next'],
  PageDown: ['next', 'run', 'task', 'skip', 'finish'],
}
const BACK_KEYS: readonly string[] = ['ArrowLeft', 'PageUp']

/** Returns null if the key does nothing on this card. */
export function actionOfKey(key: string, { index, buttons, question, challenge }: LessonView): LessonAction | null {
  if (challenge !== undefined) return null
  if (BACK_KEYS.includes(key)) return index > 0 ? { move: 'back' } : null
  if (question?.isOpen === true) return null
  return buttons.find(({ id }) => BUTTONS_OF_KEY[key]?.includes(id))?.action ?? null
}
