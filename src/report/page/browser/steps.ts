/** Pairs the steps of a trace with their elements. */
import type { FieldChange, TraceData } from '../script-data.ts'
import { findAll } from './dom.ts'

export interface StepView {
  readonly index: number
  readonly process: string | null
  readonly percent: number
  readonly atNs: number | null
  readonly changes: readonly FieldChange[]
  /** The step's row in the space-time diagram. */
  readonly row: HTMLElement
  /** The step's dot or line in the trace's timeline. */
  readonly mark: SVGElement
}

export function readSteps(view: HTMLElement, data: TraceData): readonly StepView[] {
  const rows = findAll(view, '.row')
  const marks = findAll<SVGElement>(view, '.strip .mark')
  return data.steps.map(([process, percent, atNs, changes], index) => {
    const row = rows[index]
    const mark = marks[index]
    if (row === undefined || mark === undefined) throw new Error(`step ${index} is not drawn`)
    return { index, process, percent, atNs, changes, row, mark }
  })
}
