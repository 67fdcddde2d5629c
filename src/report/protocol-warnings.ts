/** The warnings of `sim`, `explore` and `chaos` about a protocol that was run, but not tested. */

import { exit } from '../util/exit-code-table.ts'
import { conclude } from '../verdict/conclusion.ts'
import { NO_VERDICT_WHEN_STRICT, warningLine } from './formats/scope-phrases.ts'
import type { LabWarning } from './warning.ts'

export const NOTHING_JUDGED = {
  code: 'nothing-judged',
  message:
    'no check, rule or assertion of the protocol judged anything, so a wrong result would pass too. Add a rule to define(), such as ' +
    'history: { name: (ops) => … } or always: { name: (world) => … }, or call me.assert. ' +
    'A rule counts once it has read a successful operation, a process or an event',
} as const satisfies LabWarning

export function warningsOfScope({ hasJudged }: { readonly hasJudged?: boolean | undefined }): (typeof NOTHING_JUDGED)[] {
  return hasJudged === false ? [NOTHING_JUDGED] : []
}

export interface WarningOutput {
  /** Default: true. */
  readonly strict?: boolean | undefined
  print(line: string): void
}

/** Prints the warnings of a run whose checks gave this exit code, and returns the run's exit code. */
export function reportWarnings(code: number, warnings: readonly LabWarning[], { strict = true, print }: WarningOutput): number {
  const final = conclude({ codes: [code], warnings, strict })
  for (const warning of warnings) print(warningLine(warning))
  if (code === exit.passed && final !== code) print(NO_VERDICT_WHEN_STRICT)
  return final
}
