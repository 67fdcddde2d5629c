import { expect, test } from 'vitest'
import { HEALED, Network } from '../../../src/protocol-sim/search/network.ts'

test('removing a message that is not pending leaves the others', () => {
  const [ready, held, absent] = [{ sentIn: 1 }, { sentIn: 2 }, { sentIn: 3 }]
  const network = new Network([ready], [held], HEALED, 8)
  expect([network.remove(absent), network.ready, network.held]).toEqual([false, [ready], [held]])
  expect([network.remove(held), network.ready, network.held]).toEqual([true, [ready], []])
})
