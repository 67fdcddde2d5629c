/** The echo workload: a node sends back what it was sent. */
import { repeatedRounds } from './extra-rounds.ts'
import { anyValue, request } from './request.ts'
import type { Workload } from './types.ts'

export const echo: Workload = {
  name: 'echo',
  help: 'a node sends back what it was sent',
  commands: [
    {
      f: 'echo',
      help: 'ask a node to send a text back',
      args: { text: 'text' },
      example: 'echo hello',
      readOnly: true,
      toOperation: ({ text = null }) => ({ f: 'echo', value: text }),
    },
  ],
  probe: { echo: 'Please echo 0', type: 'echo' },
  keepsClientAfterInfo: false,
  createGenerator: (options, random) => ({
    extraRounds: repeatedRounds(options, { f: 'echo', value: 'Please echo 128' }),
    next: () => ({ f: 'echo', value: `Please echo ${random.between(0, 127)}` }),
  }),
  createClient: () => ({
    async invoke({ value }, rpc) {
      const { reply, failure } = await request(rpc, { echo: value, type: 'echo' }, { echo: anyValue })
      // Maelstrom's history records the whole body of the reply.
      return failure ?? { type: 'ok', value: reply }
    },
  }),
}
