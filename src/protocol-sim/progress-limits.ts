/** Turns a protocol's `progress` and `faults` into the limits of the faults that may outlast the fault phase. */
import type { Progress, World } from '../protocol/public/types.ts'
import type { LastingFaultLimits, LastingKind } from '../sim/liveness/lasting-faults.ts'
import { callExplained, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import type { AllowedFaults } from './scenario.ts'

export function progressLimits({ quorum, partialPartitions = true }: Progress, allowed: AllowedFaults, world: World): LastingFaultLimits {
  const mayCut = allowed.partition && allowed.loss
  const kinds = { down: allowed.crash, asleep: allowed.pause, isolated: mayCut, partial: mayCut && partialPartitions }
  return {
    kinds: (Object.keys(kinds) as LastingKind[]).filter((kind) => kinds[kind]),
    isTrusted: (id) => !world.all().some((process) => process.id === id && process.hasLied),
    quorumSize(nodes) {
      if (typeof quorum !== 'function') return quorum === 'majority' ? world.majority : quorum
      const size = callExplained('in progress.quorum', () => quorum(nodes, world.settings), undefined)
      if (Number.isInteger(size) && size >= 1) return size
      throw new ProtocolMistake(`progress.quorum returned ${size} for ${nodes} nodes. Return a whole number of at least 1`)
    },
  }
}
