/** Shows a run of the fast engine to the rule that limits wipes. */
import type { Id } from '../../protocol/public/types.ts'
import type { DiskView } from '../../sim/schedule/lost-disks.ts'
import { DISK } from '../../user-protocol/interned/state.ts'
import type { Engine } from './engine.ts'

export function diskViewOf(engine: Engine): DiskView {
  const { ids, nodes } = engine.setup
  return {
    nodes,
    stepCount: () => engine.cluster.stepCount,
    *deliveriesAfter(firstStep) {
      let step = engine.cluster.stepCount
      for (let entry = engine.cluster.lastStep; entry !== null && step > firstStep; entry = entry.previous, step--) {
        const { packet } = entry
        if (packet !== null) yield { step, from: ids[packet.input.from] as Id, to: ids[packet.input.to] as Id, sentIn: packet.sentIn }
      }
    },
    diskOf: (id) => engine.process(engine.indexOf(id)).state.items[DISK].plain,
    isSynced: (id) => engine.process(engine.indexOf(id)).writes.length === 0,
  }
}
