/** The kafka workload: append-only logs, one for each key, which clients send messages to and poll. */
import type { Workload } from '../types.ts'
import { KafkaClient, OWN_KEYS } from './client.ts'
import { KafkaGenerator } from './generator.ts'

export const kafka: Workload = {
  name: 'kafka',
  help: 'append-only logs that clients send to and poll',
  commands: [
    {
      f: 'send',
      help: "append a message to a key's log",
      args: { key: 'text', message: 'json' },
      example: 'send k 7',
      toOperation: ({ key, message = null }) => ({ f: 'send', value: [['send', String(key), message]] }),
    },
    {
      f: 'poll',
      help: 'fetch and commit the new messages of each key that you used with send or assign',
      args: {},
      example: 'poll',
      toOperation: () => ({ f: 'poll', value: [['poll', OWN_KEYS]] }),
    },
    {
      f: 'assign',
      help: 'choose the keys to poll, separated by commas, and ask for their committed offsets',
      args: { keys: 'text' },
      example: 'assign k,9',
      readOnly: true,
      toOperation({ keys }) {
        const names = String(keys).split(',')
        return names.includes('') ? 'A key may not be empty. Try: assign k,9' : { f: 'assign', value: [...new Set(names)] }
      },
    },
  ],
  probe: { offsets: {}, type: 'poll' },
  keepsClientAfterInfo: false,
  createGenerator: (options, random, firstValue) => new KafkaGenerator(options, random, firstValue),
  createClient: () => new KafkaClient(),
}
