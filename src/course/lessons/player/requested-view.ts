import type { ViewName } from '../../../language/lab-file/view-directive.ts'
import type { PlayState } from './state.ts'

/** Returns the TUI view that the latest command block asked for, or null for the default. The view stays while the student reads on. */
export function requestedView({ lesson, blocks, phase }: PlayState): ViewName | null {
  if (phase.kind === 'rebuilding' || phase.kind === 'judging' || phase.kind === 'done') return null
  const at = Math.max(...blocks.keys())
  const part = lesson.parts[at]
  if (part?.kind !== 'lab') return null
  const reached = phase.kind === 'turn' ? phase.line : blocks.get(at)?.steps.findLast(({ status }) => status !== 'waiting')?.line
  return part.steps.findLast(({ line, view }, i) => view !== undefined && (i === 0 || line <= (reached ?? 0)))?.view ?? null
}
