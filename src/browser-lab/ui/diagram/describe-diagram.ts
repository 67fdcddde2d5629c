/** Describes the drawn steps of a run as a space-time diagram, with the annotations that the user or the lesson has asked for. */
import { classesOf, type Diagram, type DiagramArrow, type DiagramEvent } from '../../../report/diagram/space-time-diagram.ts'
import { causalPastOf, timestampsOf } from '../../diagram/causality.ts'
import type { DrawnRun, DrawnStep } from '../../diagram/drawn-run.ts'
import type { View } from '../../lesson/show-comment.ts'
import { type PlacedStep, placeSteps } from './rows.ts'

/** A pause of at least this much lab time is written beside the step that ends it. */
const LONG_PAUSE_MS = 500

export interface DiagramRequest extends Pick<Diagram<never>, 'processes' | 'width' | 'margin' | 'whenWidth'> {
  readonly run: DrawnRun
  readonly views: readonly View[]
  readonly fontPx: number
  /** The shown moment. Later steps are faint. */
  readonly shownMs: number
  /** The step whose causal past is marked. */
  readonly chosen: DrawnStep | undefined
}

export function describeDiagram({ run, views, shownMs, chosen, ...room }: DiagramRequest): Diagram<never> {
  const timestamps = timestampsOf(run, room.processes)
  const clockOf = (step: DrawnStep): string | undefined => {
    const timestamp = timestamps.get(step)
    if (timestamp === undefined) return undefined
    return views.includes('vectors') ? `[${timestamp.vector}]` : views.includes('lamport') ? `${timestamp.lamport}` : undefined
  }
  const placed = placeSteps(run, room, clockOf)
  const past = views.includes('chain') && chosen !== undefined ? causalPastOf(run, chosen) : null
  const quorum = new Set(views.includes('replies') ? run.messages.filter(({ isCounted }) => isCounted) : [])
  const ofQuorum = new Set([...quorum].map(({ receive }) => receive))
  const looksOf = (step: DrawnStep): Record<string, boolean> => ({
    marked: past?.has(step) ?? ofQuorum.has(step),
    faint: step.atMs > shownMs || (past !== null && step.process !== null && !past.has(step)),
  })
  const events = run.steps.map((step, at): DiagramEvent<never> => {
    const pauseMs = step.labMs - (run.steps[at - 1]?.labMs ?? step.labMs)
    return {
      ...{ ...(placed.get(step) as PlacedStep), kind: step.kind, process: step.process },
      classes: classesOf({ ...looksOf(step), told: step.text !== '', chosen: past !== null && step === chosen }),
      attributes: { 'data-step': at, 'data-process': step.process ?? undefined, role: 'img', 'aria-label': sentenceOf(step, run) },
      when: pauseMs < LONG_PAUSE_MS || room.whenWidth === 0 ? null : `${(pauseMs / 1_000).toFixed(1)} s later`,
    }
  })
  const arrows = run.messages.map((message): DiagramArrow => {
    const { from, to, send, receive, isLost } = message
    const [first, last] = [send ?? receive, receive ?? send] as [DrawnStep, DrawnStep]
    const { marked, faint } = looksOf(last)
    const arrives = receive !== null
    return {
      ...{ from, to, arrives, firstRow: placed.get(first)?.row ?? 0, lastRow: placed.get(last)?.row ?? 0 },
      classes: classesOf({ marked: marked && arrives, faint, lost: isLost, pending: !arrives && !isLost, level: send === null }),
    }
  })
  return { ...room, events, arrows }
}

/** Describes a step for a screen reader. */
function sentenceOf(step: DrawnStep, { messages }: DrawnRun): string {
  const actions = messages.flatMap(({ from, to, label, send, receive, isLost }) => {
    if (receive === step) return `receives ${label} from ${from}`
    return send === step ? `sends ${label} to ${to}${isLost ? ', which is lost' : ''}` : []
  })
  return `${step.process ?? ''} ${[step.text, ...actions].filter(Boolean).join(', ')}`.trim()
}
