/** Tests that a client leaves a node that claims to lead but serves nothing, as a replaced leader that is cut off does. */
import { expect, test } from 'vitest'
import { PrimaryClient } from '../../../src/modes/primary/client.ts'
import type { Input } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

/** Runs a write. The first server asked confirms that it leads, and then refuses with `fields`. The others have failed over, or are dead. */
function write(fields: object, others: 'failed-over' | 'dead') {
  const client = new PrimaryClient({ id: 'c1', nodes: ['n1', 'n2', 'n3'], settings: {}, random: seededRandom('c1') })
  const operation = { id: 1, f: 'put', key: 'k', value: 'v', timeoutUs: 10_000_000 }
  let inputs: Input[] = [
    { kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 1 },
    { kind: 'control', control: { type: 'invoke', operation } },
  ]
  let first: string | undefined
  for (let nowUs = 0; ;) {
    const { send, results, deadlineUs } = client.step({ nowUs, wallMs: 0, inputs })
    if (results[0] !== undefined) return results[0].outcome
    inputs = send.flatMap(({ to, message: { request, attempt } }) => {
      const common = { request, term: 1, leader: to, life: 1 }
      const reply = { ...common, type: 'reply', heard: attempt, status: 'ok', value: null, session: 1 }
      const refusal = { ...common, type: 'refusal', attempt, definite: true, ...fields }
      const message = first === undefined ? reply : to === first ? refusal : others === 'dead' ? null : { ...reply, term: 2 }
      first ??= to
      return message === null ? [] : [{ kind: 'message', from: to, message }]
    })
    if (inputs.length === 0) [nowUs, inputs] = [deadlineUs, [{ kind: 'tick' }]]
  }
}

test.each([
  ['has lost its lease', { code: 'no-lease' }],
  ['stays overloaded', { code: 'overloaded' }],
  ['has not heard of its own appointment', { code: 'no-leader', term: 0, leader: null }],
])('a client leaves a primary that %s, but sends no write to a dead server', (_, fields) => {
  expect([write(fields, 'failed-over'), write(fields, 'dead')]).toEqual(['ok', 'fail'])
})
