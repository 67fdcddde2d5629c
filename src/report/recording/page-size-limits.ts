/** Limits on how much of a run a page shows. Anything beyond them is omitted, and the page says how much. */
export interface DetailBudget {
  readonly windows: number
  /** A higher limit on the number of space-time diagrams, used when the violations alone need more than the normal limit (`windows`). */
  readonly violationWindows: number
  /** The most steps of a simulated run on the first screen. */
  readonly steps: number
  /** The most messages of a real run that the first screen keeps hidden until they are asked for. */
  readonly hiddenMessages: number
  readonly messagesPerWindow: number
  readonly operationsPerWindow: number
  /** The most operations per client that the timeline draws individually. A client with more is drawn as continuous bands. */
  readonly operationsPerClient: number
  /** Limit on the operations shown as evidence, summed over all violations. */
  readonly witness: number
  readonly changes: number
  readonly cuts: number
  /** The most log events to list. The same limit applies separately to commands and to faults. */
  readonly lines: number
}

export const FULL_BUDGET: DetailBudget = {
  windows: 12,
  violationWindows: 24,
  steps: 400,
  hiddenMessages: 200,
  messagesPerWindow: 60,
  operationsPerWindow: 20,
  operationsPerClient: 250,
  witness: 200,
  changes: 4_000,
  cuts: 24,
  lines: 1_500,
}

/** Returns the full page limits multiplied by `scale` (0 to 1). No limit falls below its own minimum. */
export function scaleBudget(scale: number): DetailBudget {
  const scaled = (full: number, min: number): number => Math.max(min, Math.round(full * scale))
  // Scale the number of diagrams only by the square root of `scale`, because each diagram also shrinks by showing fewer messages.
  const windows = (full: number): number => Math.max(3, Math.round(full * Math.sqrt(scale)))
  return {
    windows: windows(FULL_BUDGET.windows),
    violationWindows: windows(FULL_BUDGET.violationWindows),
    steps: scaled(FULL_BUDGET.steps, 20),
    hiddenMessages: scaled(FULL_BUDGET.hiddenMessages, 20),
    messagesPerWindow: scaled(FULL_BUDGET.messagesPerWindow, 20),
    operationsPerWindow: scaled(FULL_BUDGET.operationsPerWindow, 10),
    operationsPerClient: scaled(FULL_BUDGET.operationsPerClient, 10),
    witness: scaled(FULL_BUDGET.witness, 16),
    changes: scaled(FULL_BUDGET.changes, 40),
    cuts: scaled(FULL_BUDGET.cuts, 4),
    lines: scaled(FULL_BUDGET.lines, 40),
  }
}
