/** The one function that turns what a command found into its verdict. Labs, the API, `chaos`, `sim`, `explore` and `check` all end here. */
import { exit } from '../util/exit-code-table.ts'

export interface Findings {
  /** The exit code of each thing that was judged, such as a block, a check or a seed. */
  readonly codes: readonly number[]
  /** The signs that the run tested less than it seems to. */
  readonly warnings?: readonly unknown[] | undefined
  readonly strict?: boolean | undefined
}

/** From the highest priority to the lowest. A code that is not listed still ranks above `passed`. */
const PRECEDENCE: readonly number[] = [exit.interrupted, exit.usage, exit.environment, exit.failed, exit.unknown, exit.timeLimit]

/**
 * Returns the exit code. A warning takes away only a pass, and that is the only effect of strictness. Every other outcome says more: a lab
 * that reaches its time limit also leaves faults unstruck.
 */
export function conclude({ codes, warnings = [], strict }: Findings): number {
  const worst = PRECEDENCE.find((code) => codes.includes(code)) ?? codes.find((code) => code !== exit.passed)
  return worst ?? (strict === true && warnings.length > 0 ? exit.unknown : exit.passed)
}
