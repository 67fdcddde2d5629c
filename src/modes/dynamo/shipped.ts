/** The component factories of a production Dynamo node. */
import { createAdmissionControl } from './admission.ts'
import { createHintStore } from './hints.ts'
import { createMembership } from './membership.ts'
import { XorMerkleTree } from './merkle-tree.ts'
import type { ComponentFactories } from './parts.ts'
import { createTombstoneCollector } from './reaper.ts'
import { createAntiEntropy } from './sync.ts'
import { createTransfers } from './transfers.ts'

export const defaultComponents: ComponentFactories = {
  membership: createMembership,
  hints: createHintStore,
  transfers: createTransfers,
  admission: createAdmissionControl,
  background: [createAntiEntropy, createTombstoneCollector],
  tree: () => new XorMerkleTree(),
}
