/** The sizes of the quorums, for the header of a mode that has the settings `n`, `r` and `w`. */
import { QUORUMS_FACT, type StatusFact } from '../../../protocol/display-types.ts'
import type { Settings } from '../../../protocol/mode.ts'

export function withQuorumFact(facts: readonly StatusFact[], { n, r, w }: Settings): readonly StatusFact[] {
  if (n === undefined || r === undefined || w === undefined) return facts
  const sizes = `N=${n} R=${r} W=${w}`
  return [{ name: QUORUMS_FACT, value: sizes, phrase: sizes }, ...facts]
}
