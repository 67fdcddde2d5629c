/** Entry point for simulating sharded mode: bundles its randomized test and its hand-written scenarios. */
import { controllerCrashesDuringMigration, delayedDropCommand, replyLostDuringMigration } from './directed/migration-scenarios.ts'
import { groupIsSilent, nullIsWritten, rangeSpansShards, rowMoves } from './directed/table-scenarios.ts'
import { transactionScenarios } from './directed/transaction-scenarios.ts'

export { drawShardedSimTest as drawTest } from './sim-test.ts'
export { rulesOf, steps } from './step-guide.ts'

export const directedScenarios = {
  'sessions-stay-behind': replyLostDuringMigration,
  'install-twice': controllerCrashesDuringMigration,
  'accept-old-map': delayedDropCommand,
  'null-nowhere': nullIsWritten,
  'move-inserts-only': rowMoves,
  'gather-ignores-silent': groupIsSilent,
  'range-asks-one': rangeSpansShards,
  ...transactionScenarios,
}
