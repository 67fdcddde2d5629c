/** Formats the explanation of a stuck run for a terminal. */
import type { StallExplanation } from './saved-steps.ts'
import { hang } from './step-text.ts'

const LABEL_COLUMNS = 9

/** Returns no lines for null. */
export function formatStall(stall: StallExplanation | null, width?: number): string[] {
  if (stall === null) return []
  const section = (label: string, texts: readonly string[]): string[] =>
    texts.flatMap((text, at) => hang((at === 0 ? label : '').padEnd(LABEL_COLUMNS), text, LABEL_COLUMNS + 2, width))
  return [...section('waits', stall.waits), ...section('repeats', stall.repeats), ...section('stuck', [stall.cause])]
}
