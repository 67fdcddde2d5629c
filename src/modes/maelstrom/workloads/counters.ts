/** The g-counter and pn-counter workloads: deltas are added at any node, and every node must end with their sum. */
import { additionRounds } from './extra-rounds.ts'
import { finalRead, READ, readCommand } from './read-operation.ts'
import { integer, request } from './request.ts'
import type { Workload, WorkloadOperation } from './types.ts'

function counter(name: string, help: string, allowsNegative: boolean): Workload {
  const toAddition = (delta: unknown): WorkloadOperation | string => {
    if (typeof delta !== 'number' || !Number.isSafeInteger(delta)) return 'the delta must be a whole number below 2^53'
    return delta < 0 && !allowsNegative ? 'a g-counter only grows; use the workload pn-counter to subtract' : { f: 'add', value: delta }
  }
  return {
    name,
    help,
    commands: [
      { f: 'add', help: 'add to the counter', args: { delta: 'number' }, example: 'add 3', toOperation: ({ delta }) => toAddition(delta) },
      readCommand("read a node's value of the counter"),
    ],
    probe: { type: 'read' },
    keepsClientAfterInfo: false,
    createGenerator(options, random) {
      let acknowledgedSum = 0
      return {
        extraRounds: additionRounds(
          options,
          () => acknowledgedSum === 0,
          () => ({ f: 'add', value: 1 }),
        ),
        next() {
          // Maelstrom's g-counter draws again after a negative delta, so two thirds of its operations are reads.
          if (random.chance(allowsNegative ? 1 / 2 : 2 / 3)) return READ
          return { f: 'add', value: random.between(allowsNegative ? -5 : 0, 4) }
        },
        onCompletion(_worker, { f, value }, { type }) {
          if (f === 'add' && type === 'ok') acknowledgedSum += Number(value)
        },
        finalPhase: finalRead,
      }
    },
    createClient: () => ({
      async invoke({ f, value }, rpc) {
        if (f !== 'read') return (await request(rpc, { delta: value, type: 'add' }, {}, 'always-info')).failure ?? { type: 'ok' }
        const { reply, failure } = await request(rpc, { type: 'read' }, { value: integer }, 'always-info')
        return failure ?? { type: 'ok', value: reply.value ?? null }
      },
    }),
  }
}

export const gCounter: Workload = counter('g-counter', 'a counter that only grows: every node must end with the sum', false)
export const pnCounter: Workload = counter('pn-counter', 'a counter that goes up and down: every node must end with the sum', true)
