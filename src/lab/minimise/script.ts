/** A script is the body of a candidate lab: some steps of a run, with the pauses between them. */
import { endpointsIn, faultsAfter, renamed, type Step, stopsProcesses, wordOf } from './steps.ts'

export interface Line extends Step {
  /** The pause before the step. */
  readonly pauseMs: number
  /** Whether the next step begins before this one is answered. */
  readonly isBackground: boolean
  /** Set for a step that must stay, such as the read that shows the violation. */
  readonly isPinned?: boolean
}

export interface Script {
  readonly lines: readonly Line[]
  /** The pause after the last step, in which a load goes on. */
  readonly tailMs: number
  /** Whether nodes are named by role, such as `leader`, or by id. */
  readonly usesRoles: boolean
}

/** Without a fault in force, a longer pause of the original changes little, and slows every replay. */
const MAX_CALM_MS = 1_000

/** Returns the steps with the pauses that they had. A step that the next one overlapped runs in the background. */
export function linesOf(steps: readonly Step[], keepsCalm: boolean): Line[] {
  const sorted = steps.toSorted((a, b) => a.beginMs - b.beginMs)
  let nowMs = sorted[0]?.beginMs ?? 0
  let inForce: readonly Step[] = []
  return sorted.map((step, at) => {
    const gapMs = Math.max(0, Math.round(step.beginMs - nowMs))
    const pauseMs = keepsCalm || inForce.length > 0 ? gapMs : Math.min(gapMs, MAX_CALM_MS)
    const mayOverlap = step.kind === 'request' || /^(?:join|leave) /.test(step.text)
    const isBackground = mayOverlap && step.endMs > (sorted[at + 1]?.beginMs ?? Number.POSITIVE_INFINITY)
    nowMs = isBackground ? step.beginMs : step.endMs
    inForce = faultsAfter(inForce, step)
    return { ...step, isBackground, pauseMs }
  })
}

export function hasLoad({ lines }: Script): boolean {
  return lines.some(({ kind }) => kind === 'load')
}

/**
 * Removes these lines, and keeps the times of the others. An undo goes only with its last fault. So the faults in force at any moment are
 * among those that were in force together in the original.
 */
export function without(script: Script, removed: readonly Line[]): Script {
  const faults = script.lines.filter((line) => line.kind === 'fault' && !removed.includes(line))
  const lines: Line[] = []
  let freedMs = 0
  for (const line of script.lines) {
    const kept = removed.includes(line) ? null : line.kind === 'undo' ? restrictedUndo(line, faults) : line
    if (kept !== null) lines.push({ ...kept, pauseMs: kept.pauseMs + freedMs })
    freedMs = kept === null ? freedMs + line.pauseMs + (line.isBackground ? 0 : Math.round(line.endMs - line.beginMs)) : 0
  }
  return { ...script, lines, tailMs: script.tailMs + freedMs }
}

/** Returns the undo for those of its faults that remain, or null if none does. */
function restrictedUndo(undo: Line, faults: readonly Line[]): Line | null {
  const own = faults.filter(({ id }) => undo.undoes?.includes(id))
  if (own.length === 0) return null
  if (!own.every(stopsProcesses) || !['restart', 'wake'].includes(wordOf(undo))) return undo
  const stopped = own.flatMap(({ text }) => endpointsIn(text))
  const text = renamed(undo.text, (id) => (stopped.includes(id) ? id : ''))
  return endpointsIn(text).length === 0 ? null : { ...undo, text }
}

export function mapLines(script: Script, edit: (line: Line, at: number) => Partial<Line>): Script {
  return { ...script, lines: script.lines.map((line, at) => ({ ...line, ...edit(line, at) })) }
}
