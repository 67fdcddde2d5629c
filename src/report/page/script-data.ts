/** The JSON that the page passes to its script in `data-` attributes. */

/** A field's path and its new text, which is null if the field is gone. */
export type FieldChange = readonly [path: string, text: string | null]

export type InitialState = readonly [process: string, fields: readonly FieldChange[]]

/** A tuple, to keep the page small. `atNs` is null if the trace is not on the run's time axis. */
type StepData = readonly [process: string | null, percent: number, atNs: number | null, changes: readonly FieldChange[]]

/** `data-trace` of a trace view. */
export interface TraceData {
  /** The index of the step at which the cursor starts. */
  readonly opensAt: number
  readonly steps: readonly StepData[]
  readonly states: readonly InitialState[]
}

/** `data-axis` of the run's timeline. `left` and `width` are in SVG user units. */
export interface AxisData {
  readonly left: number
  readonly width: number
  readonly endNs: number
}
