/** Decides which one of the repairs that a student has tried is handed in. The screen, a saved attack and `mark` all ask here. */
import type { RepairResult } from '../../runner/challenge/result-types.ts'

/** Returns the latest try that stopped the student's attack and kept the system serving, or else the latest try. */
export function choiceOf(tries: readonly RepairResult[]): RepairResult | undefined {
  return tries.findLast(passesOwnTests) ?? tries.at(-1)
}

/** A handout lacks the known attack. If that test counted, `mark` could judge another repair than the student's screen has named. */
function passesOwnTests({ tests }: RepairResult): boolean {
  return tests.every(({ name, passed }) => name === 'known-attack' || passed === true)
}

/** Names each repair once, in the order of their first tries. Going back to an earlier repair is no new try. */
export function triedNames(tries: readonly RepairResult[]): readonly string[] {
  return [...new Set(tries.map(({ name }) => name))]
}
