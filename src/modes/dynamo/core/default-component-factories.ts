/** The component factories of a production Dynamo node. */
import { createAntiEntropy } from '../anti-entropy/anti-entropy-scheduler.ts'
import { XorMerkleTree } from '../anti-entropy/xor-merkle-tree.ts'
import { createHintStore } from '../handoff/hint-delivery.ts'
import { createMembership } from '../membership/membership-component.ts'
import { createTombstoneCollector } from '../storage/tombstone-collector.ts'
import { createTransfers } from '../transfer/partition-transfers.ts'
import { createAdmissionControl } from './admission-control.ts'
import type { ComponentFactories } from './node-component.ts'

export const defaultComponents: ComponentFactories = {
  membership: createMembership,
  hints: createHintStore,
  transfers: createTransfers,
  admission: createAdmissionControl,
  background: [createAntiEntropy, createTombstoneCollector],
  tree: () => new XorMerkleTree(),
}
