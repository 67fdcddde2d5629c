/** The broadcast and g-set workloads: elements are added at any node, and must reach all of them. */
import type { Json } from '../../../util/exact-json.ts'
import { additionRounds } from './extra-rounds.ts'
import { finalRead, READ, readCommand } from './read-operation.ts'
import { anyValue, listOf, request } from './request.ts'
import { buildTopology, TOPOLOGY_NAMES } from './topologies.ts'
import type { Workload, WorkloadCommand, WorkloadOperation } from './types.ts'

function addCommand(f: string, argument: string, help: string): WorkloadCommand {
  return { f, help, args: { [argument]: 'json' }, example: `${f} 7`, toOperation: (args) => ({ f, value: args[argument] ?? null }) }
}

/** Half of the operations are reads; the others add consecutive integers with the operation `f`. */
function addsAndReads(f: string): Workload['createGenerator'] {
  return (options, random, firstValue) => {
    let element = firstValue
    let isEmpty = true
    const addition = (): WorkloadOperation => ({ f, value: element++ })
    return {
      extraRounds: additionRounds(options, () => isEmpty, addition),
      next: () => (random.chance(0.5) ? READ : addition()),
      onCompletion(_worker, operation, { type }) {
        if (operation.f === f && type === 'ok') isEmpty = false
      },
      finalPhase: finalRead,
    }
  }
}

const NO_ELEMENTS: Json = []

export const broadcast: Workload = {
  name: 'broadcast',
  help: 'a message given to one node must reach every node',
  commands: [addCommand('broadcast', 'message', 'give a node a message to spread'), readCommand('list the messages that a node has')],
  probe: { type: 'read' },
  keepsClientAfterInfo: false,
  setUp: ({ topology, nodes }) => ({ type: 'topology', topology: buildTopology(topology, nodes) }),
  validate: ({ topology }) =>
    TOPOLOGY_NAMES.includes(topology) ? null : `there is no topology "${topology}"; choose one of ${TOPOLOGY_NAMES.join(', ')}`,
  createGenerator: addsAndReads('broadcast'),
  createClient: () => ({
    async invoke({ f, value }, rpc) {
      if (f !== 'read') return (await request(rpc, { type: 'broadcast', message: value }, {})).failure ?? { type: 'ok' }
      const { reply, failure } = await request(rpc, { type: 'read' }, { messages: listOf(anyValue) }, 'always-fail')
      return failure ?? { type: 'ok', value: reply.messages ?? NO_ELEMENTS }
    },
  }),
}

export const gSet: Workload = {
  name: 'g-set',
  help: 'a set that only grows: an element added at one node must reach every node',
  commands: [addCommand('add', 'element', 'add an element to the set'), readCommand('list the elements that a node has')],
  probe: { type: 'read' },
  keepsClientAfterInfo: false,
  createGenerator: addsAndReads('add'),
  createClient: () => ({
    async invoke({ f, value }, rpc) {
      if (f !== 'read') return (await request(rpc, { element: value, type: 'add' }, {}, 'always-info')).failure ?? { type: 'ok' }
      const { reply, failure } = await request(rpc, { type: 'read' }, { value: listOf(anyValue) }, 'always-info')
      return failure ?? { type: 'ok', value: reply.value ?? NO_ELEMENTS }
    },
  }),
}
