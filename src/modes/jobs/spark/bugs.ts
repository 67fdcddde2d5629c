/** Deliberate bugs of Spark. Each omits one rule of the protocol, and a specific check must catch it. */
import type { BugSpec } from '../../../protocol/mode.ts'

export const bugs = [
  {
    name: 'keep-lost-cache',
    breaks: 'a partition counts as cached at a dead worker, so its next task waits for that worker',
    caughtBy: 'the simulator: a job does not end',
  },
  { name: 'recompute-all', breaks: 'when one worker dies, the partitions of all workers are computed again', caughtBy: 'only-lost' },
  {
    name: 'cut-lineage-early',
    breaks: 'the lineage is dropped when the first partition of a checkpoint is saved, not the last',
    caughtBy: 'the simulator: a job does not end',
  },
  {
    name: 'change-cached',
    breaks: 'a round changes its cached input, so a partition that is loaded again differs',
    caughtBy: 'same-result',
  },
  {
    name: 'wide-as-narrow',
    breaks: 'a task that runs again reads only one parent partition, although it depends on all of them',
    caughtBy: 'same-result',
  },
] as const satisfies readonly BugSpec[]
