/** The registry of built-in modes. */
import { withClockBugs } from './clock-bugs.ts'
import { dynamo } from './dynamo/dynamo.ts'
import { jobs } from './jobs/jobs.ts'
import type { Mode } from './mode.ts'
import { primary } from './primary/primary.ts'
import { raft } from './raft/raft.ts'
import { sharded } from './sharded/sharded.ts'

export const modes: ReadonlyMap<string, Mode> = new Map(
  [raft, dynamo, primary, sharded, jobs].map((mode) => [mode.name, withClockBugs(mode)]),
)

export function findMode(name: string): Mode | null {
  return modes.get(name) ?? null
}
