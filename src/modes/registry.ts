/** The registry of built-in modes. */

import { withClockBugs } from '../protocol/logical-clock-variants.ts'
import type { Mode } from '../protocol/mode.ts'
import { dynamo } from './dynamo/mode.ts'
import { jobs } from './jobs/mode.ts'
import { primary } from './primary/mode.ts'
import { raft } from './raft/mode.ts'
import { sharded } from './sharded/mode.ts'

export const modes: ReadonlyMap<string, Mode> = new Map(
  [raft, dynamo, primary, sharded, jobs].map((mode) => [mode.name, withClockBugs(mode)]),
)

export function findMode(name: string): Mode | null {
  return modes.get(name) ?? null
}
