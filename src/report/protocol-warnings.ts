/** The warnings of `sim`, `explore` and `chaos` about a protocol that was run, but not tested. */

import { exit } from '../util/exit-code-table.ts'
import { conclude } from '../verdict/conclusion.ts'
import type { EvidenceGap } from '../verdict/protocol-evidence.ts'
import { NO_VERDICT_WHEN_STRICT, warningLine } from './formats/scope-phrases.ts'
import type { LabWarning } from './warning.ts'

export const NOTHING_JUDGED = {
  code: 'nothing-judged',
  message:
    'no check, rule or assertion of the protocol judged anything, so a wrong result would pass too. Add a rule to define(), such as ' +
    'history: { name: (ops) => … } or always: { name: (world) => … }, or call me.assert. ' +
    'A rule counts once it has read a successful operation, a process or an event',
} as const satisfies LabWarning

export interface ProtocolWarning extends LabWarning {
  readonly code: 'nothing-judged' | 'rule-never-judged' | 'operation-never-succeeded' | 'timer-not-outlasted'
}

export function warningsOfGaps(gaps: readonly EvidenceGap[]): ProtocolWarning[] {
  return gaps.map(warningOfGap)
}

function warningOfGap(gap: EvidenceGap): ProtocolWarning {
  switch (gap.kind) {
    case 'everything':
      return NOTHING_JUDGED
    case 'event':
      return {
        code: 'rule-never-judged',
        message: `the rule "${gap.rule}" reads the event "${gap.type}", which the code never emits. Correct the name, or add me.emit('${gap.type}', …)`,
      }
    case 'rule':
      return {
        code: 'rule-never-judged',
        message: `the rule "${gap.rule}" had nothing to judge: it read no successful operation, process or event. Let the workload or a scenario reach its situation, or remove it`,
      }
    case 'operation':
      return {
        code: 'operation-never-succeeded',
        message: `no "${gap.f}" succeeded in any run, so its results were not tested. Let the workload send one that can succeed, or remove it from "operations"`,
      }
    case 'timer':
      return {
        code: 'timer-not-outlasted',
        message: `no fault outlasted the timer ${gap.name} (${gap.ms / 1000} s, on ${gap.node}). Shorten it with a setting, or state the longest outage that the protocol must survive, as in faults: { longestMs: 125_000 }`,
      }
  }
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
