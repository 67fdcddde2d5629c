/** The `Simulation` of Dynamo mode. */
import { leaveWhileIsolated, staleHandoffConfirmation, wipedReplicaForgetsJoin } from './directed/membership-scenarios.ts'

export { drawDynamoSimTest as drawTest } from './sim-test.ts'

export const directedScenarios = {
  'silence-removes': leaveWhileIsolated,
  'old-confirmation': staleHandoffConfirmation,
  'trust-one-map': wipedReplicaForgetsJoin,
}
