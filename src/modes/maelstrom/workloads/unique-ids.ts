/** The unique-ids workload: every id that any node hands out must be new. */
import { repeatedRounds } from './extra-rounds.ts'
import { anyValue, request } from './request.ts'
import type { Workload, WorkloadOperation } from './types.ts'

const GENERATE: WorkloadOperation = { f: 'generate', value: null }

export const uniqueIds: Workload = {
  name: 'unique-ids',
  help: 'nodes hand out ids, and no two may be equal',
  commands: [{ f: 'generate', help: 'ask a node for a new id', args: {}, example: 'generate', toOperation: () => GENERATE }],
  // A probe uses up an id, but the checker only compares the ids in the history.
  probe: { type: 'generate' },
  keepsClientAfterInfo: true,
  createGenerator: (options) => ({ extraRounds: repeatedRounds(options, GENERATE), next: () => GENERATE }),
  createClient: () => ({
    async invoke(_operation, rpc) {
      const { reply, failure } = await request(rpc, { type: 'generate' }, { id: anyValue })
      return failure ?? { type: 'ok', value: reply.id ?? null }
    },
  }),
}
