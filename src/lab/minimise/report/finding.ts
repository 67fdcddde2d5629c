/** Chooses the violation that a bug report leads with. */
import { join } from 'node:path'
import type { CheckLimits, Verdict } from '../../../checkers/checker.ts'
import { nothingLostChecker } from '../../../checkers/durability/nothing-lost.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { readLines } from '../recording/recording.ts'
import type { FailedReplay } from '../replayer.ts'

const LIMITS: CheckLimits = { timeMs: 2_000, configurations: 200_000 }

export interface Finding {
  readonly check: string
  readonly why: string
  readonly cause: string | undefined
  readonly witness: readonly HistoryEvent[]
  /** Absent for a crash. */
  readonly verdict: Verdict | undefined
}

/** The first read that misses a lost write looks stale. If the final reads miss a write to that key too, the finding is the loss. */
export async function findingOf({ result, violation }: FailedReplay): Promise<Finding> {
  const verdict = result.checks.find(({ name }) => name === violation.check)
  const found = { ...violation, cause: verdict?.responsible?.effect, verdict }
  if (violation.kind !== 'stale' || result.folder === null) return found
  const isOfKey = ({ process, key }: HistoryEvent): boolean => process !== undefined && key === verdict?.key
  const history = await readLines(join(result.folder, 'history.jsonl'), isOfKey)
  const loss = history.some(isFinalRead) ? nothingLostChecker.check(history, LIMITS) : null
  return loss?.kind === 'lost' ? { ...found, check: nothingLostChecker.name, why: loss.why, witness: loss.witness, verdict: loss } : found
}
