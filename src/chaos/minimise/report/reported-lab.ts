/** The lab that a bug report is about: a shrunk one, or the commands of the original run. */
import type { SuiteResult } from '../../../report/result.ts'
import { SHRUNK_LAB_FILE } from '../../../runner/lab-folder.ts'
import type { Recording } from '../recording/recording.ts'
import type { Script } from '../script.ts'
import { wholeScript } from '../search/starting-scripts.ts'
import type { TriedLab } from '../trials.ts'
import type { Violation } from '../violation.ts'
import { runFlagsOf, trialRows } from './trial-phrases.ts'

/** For a lab that fails only sometimes. */
const UNTIL_IT_FAILS = ' --repeat 20 --bail'

export interface ReportedLab {
  readonly script: Script
  readonly isShrunk: boolean
  readonly file: string
  /** The flags for `splitbrain run`. */
  readonly flags: string
  /** How often it has failed. */
  readonly trials: readonly (readonly [name: string, text: string])[]
  /** The run from which the report's evidence comes. */
  readonly result: Pick<SuiteResult, 'folder' | 'checks' | 'ms' | 'simulated' | 'serverVersion' | 'clientErrors'>
  readonly violation: Violation
}

export function shrunkLab(lab: TriedLab): ReportedLab {
  const { failing, example, real } = lab
  const isSure = real !== null && real.failed === real.of
  const flags = runFlagsOf(lab) || (isSure ? '' : UNTIL_IT_FAILS)
  return { ...example, script: failing.script, isShrunk: true, file: SHRUNK_LAB_FILE, flags, trials: trialRows(lab) }
}

/** `replays` says what became of the attempts to repeat the violation. */
export function originalLab(recording: Recording, folder: string, violation: Violation, replays: string): ReportedLab {
  return {
    script: wholeScript(recording, violation),
    isShrunk: false,
    file: 'original.md',
    flags: `${recording.timing === null ? '' : ' --simulated'}${UNTIL_IT_FAILS}`,
    trials: [['replays', replays]],
    result: { checks: [], ms: recording.steps.at(-1)?.endMs ?? 0, ...recording.result, folder },
    violation,
  }
}
