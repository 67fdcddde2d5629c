/** Runs a protocol file in `sim` and in `explore`, in this process. */
import type { BoundFlags } from '../../src/explore/bound-flags.ts'
import { explore } from '../../src/explore/explore.ts'
import { loadMode, requireMachineMode } from '../../src/modes/load-mode.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { programOf } from '../../src/user-protocol/mode.ts'
import type { Program } from '../../src/user-protocol/resolved-definition.ts'
import { NO_LIMITS } from '../explore/run-explore.ts'
import { folderWith } from './protocol-files.ts'

/** Loads `a.ts` of these files. */
export async function enginesFor(files: Readonly<Record<string, string>>) {
  const mode = requireMachineMode(await loadMode('./a.ts', folderWith(files)), 'this test')
  const simulated = await withSimulation(mode)
  const program = programOf(mode) as Program
  return {
    program,
    /** Returns the verdict, or the reason of a violation, and the trace if it is wanted. */
    sim(seed: number, isTraced = false) {
      const rows: string[] = []
      const onRow = (row: string): void => void rows.push(row)
      const { verdict, violation, refusal, stats } = simulate({ mode: simulated, seed, ...(isTraced && { onRow }) })
      return { outcome: violation === undefined ? verdict : `${violation.invariant}: ${violation.why}`, refusal, rows, stats }
    },
    async explore(flags: BoundFlags = {}) {
      const lines: string[] = []
      const { code } = await explore({ program, bug: 'none', flags, limits: NO_LIMITS, print: (line) => void lines.push(line) })
      return { code, text: lines.join(' ').replace(/ +/g, ' ') }
    },
  }
}
