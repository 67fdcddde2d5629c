/** The warnings that only the check of a history file can give. */
import type { Verdict } from '../checker.ts'

/** Says that a `valid` shows less than it seems to. */
export interface HistoryWarning {
  readonly code: 'nothing-judged' | 'truncated-history'
  readonly message: string
  readonly file?: string
  readonly line?: number
}

export type FileVerdict = Verdict & { readonly warnings?: readonly HistoryWarning[] }

/** These models only measure, so no history violates them. Each has a model that judges the same matter. */
const JUDGE_OF_REPORT: Readonly<Record<string, string>> = { availability: 'available', staleness: 'kv' }

export function withWarnings(verdict: Verdict, model: string, file: string, cutOffLine: number | null): FileVerdict {
  const warnings: HistoryWarning[] = []
  if (cutOffLine !== null) {
    const message = 'the file is cut off here, so what followed was not checked. Complete the file, or end it after its last whole entry'
    warnings.push({ code: 'truncated-history', message, file, line: cutOffLine })
  }
  const judge = JUDGE_OF_REPORT[model]
  if (judge !== undefined && verdict.verdict === 'valid') {
    const message = `${model} is a report, which no history can fail. For a verdict, choose the model ${judge}`
    warnings.push({ code: 'nothing-judged', message })
  }
  return warnings.length === 0 ? verdict : { ...verdict, warnings }
}
