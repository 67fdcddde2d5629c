/** The buttons for the inputs that the lesson player waits for. The main one comes last. */
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { PLAIN_INPUTS } from '../run/recording.ts'
import type { LessonButton } from './lesson-view.ts'
import { pendingTask, shownCommand } from './shown-steps.ts'

function press(id: LessonButton['id'], label: string, type: (typeof PLAIN_INPUTS)[number] = 'advance'): LessonButton {
  return { id, label, action: { press: { type } } }
}

export function playerButtons(state: PlayState): readonly LessonButton[] {
  const { phase, lesson, variables } = state
  const task = pendingTask(state)
  if (task !== undefined)
    return [{ id: 'task', label: 'Do it:', command: shownCommand(task, variables), action: { lines: [task.command] } }]
  switch (phase.kind) {
    case 'ready':
      return [phase.at < lesson.parts.length ? press('run', 'Run this step') : press('finish', 'Finish')]
    case 'asking':
      return phase.again === undefined ? [] : [press('continue', 'Leave it open')]
    case 'changed':
      return [press('keep', 'Keep it', 'as-it-is'), press('undo', 'Undo it and go on')]
    case 'doing':
      return [press('check', phase.warned ? 'Check anyway' : 'Check my work')]
    case 'failed':
      return [press('continue', 'Go on anyway'), press('retry', 'Try again', 'retry')]
    case 'running':
      return [press('stop', 'Stop this step', 'stop')]
    case 'done':
      return phase.outcome.next === null ? [] : [{ id: 'next-lesson', label: 'Next lesson', action: { open: phase.outcome.next.name } }]
    default:
      return []
  }
}
