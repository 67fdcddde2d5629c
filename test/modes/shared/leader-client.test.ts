/** Tests that a client leaves a node that claims to lead but serves nothing, as a replaced leader that is cut off does. */
import { expect, test } from 'vitest'
import { PrimaryClient } from '../../../src/modes/primary/client.ts'
import type { Input } from '../../../src/protocol/machine.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

/** Runs a read against servers of which the first one asked confirms that it leads, and then refuses with `code`. */
function serversAsked(code: string, fields = {}): Set<string> {
  const client = new PrimaryClient({ id: 'c1', nodes: ['n1', 'n2', 'n3'], settings: {}, random: seededRandom('c1') })
  const operation = { id: 1, f: 'get', key: 'k', value: null, timeoutUs: 10_000_000 }
  let inputs: Input[] = [
    { kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 1 },
    { kind: 'control', control: { type: 'invoke', operation } },
  ]
  const asked = new Set<string>()
  for (let nowUs = 0; asked.size < 2; ) {
    const { send, results, deadlineUs } = client.step({ nowUs, wallMs: 0, inputs })
    if (results.length > 0) break
    inputs = send.map(({ to, message: { request, attempt } }) => {
      const refusal = { type: 'refusal', request, attempt, definite: true, term: 1, leader: to, life: 1 }
      const message = asked.size === 0 ? { ...refusal, code: 'other-life' } : { ...refusal, code, ...fields }
      asked.add(to)
      return { kind: 'message', from: to, message }
    })
    if (inputs.length === 0) [nowUs, inputs] = [deadlineUs, [{ kind: 'tick' }]]
  }
  return asked
}

test.each(['no-lease', 'overloaded', 'handing-over'])('a client that keeps getting %s asks another server', (code) => {
  expect(serversAsked(code).size).toBe(2)
})

test('a client leaves a server that has not heard of its own appointment', () => {
  expect(serversAsked('no-leader', { term: 0, leader: null }).size).toBe(2)
})
