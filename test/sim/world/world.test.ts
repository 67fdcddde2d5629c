import { expect, test } from 'vitest'
import { createNoopChecker, type InvariantChecker } from '../../../src/sim/invariants/invariant-checker.ts'
import { drawKvScenario } from '../../../src/sim/kv-workload/scenario.ts'
import { FAULT_FREE_NETWORK, type NetworkProfile } from '../../../src/sim/world/network.ts'
import { SimTrace } from '../../../src/sim/world/trace.ts'
import { World } from '../../../src/sim/world/world.ts'
import { datagramsOf, RUN } from '../../runtime/node/support.ts'
import { toyMode } from '../toy-mode.ts'

test('a held message is checked when sent, not again on release, as the sender may have lost its disk since', () => {
  const judged: unknown[] = []
  const scenario = drawKvScenario(toyMode, 7)
  const monitor = {
    ...createNoopChecker(),
    onSend: (_from: string, _to: string, message: unknown) => judged.push(message),
  }
  const world = new World({ mode: toyMode, bug: 'none', scenario, checker: monitor, trace: new SimTrace(null), onResult: () => {} })
  const [bytes = new Uint8Array()] = datagramsOf('n1', 'n2', [{ type: 'said' }])
  world.network.hold('n1', 'n2')
  world.transmit('n1', 'n2', bytes)
  expect(judged).toEqual([{ type: 'said' }])
  world.releaseHeld()
  world.network.hold('n1', 'n2')
  world.transmit('n1', 'n2', bytes)
  world.healNetwork()
  expect(judged).toHaveLength(2)
  expect(world.stats.messages).toBe(2)
})

test('a skew that changes nothing leaves the clock as it is, since no replay repeats it', () => {
  const scenario = drawKvScenario(toyMode, 7)
  const world = new World({ mode: toyMode, bug: 'none', scenario, checker: createNoopChecker(), trace: new SimTrace(null), onResult() {} })
  const [node] = world.nodes
  world.skewClock(node, 0.95, 0)
  const untouched = node.clock.copy()
  world.runUntil(1_001)
  world.skewClock(node, 0.95, 0)
  expect(node.clock.localUs(2_000)).toBe(untouched.localUs(2_000))
})

/** Sends one message from n1 to n2 over a network with these faults. Returns the objects that the checker and n2 got. */
function sendOnce(faults: Partial<NetworkProfile>): { checked: unknown[]; received: unknown[] } {
  const checked: unknown[] = []
  const received: unknown[] = []
  const scenario = { ...drawKvScenario(toyMode, RUN - 1), network: { ...FAULT_FREE_NETWORK, ...faults } }
  const checker: InvariantChecker = {
    ...createNoopChecker(),
    onSend: (_from, _to, message) => checked.push(message),
    onStep: ({ input }) => received.push(...input.inputs.flatMap((one) => (one.kind === 'message' ? [one.message] : []))),
  }
  const world = new World({ mode: toyMode, bug: 'none', scenario, checker, trace: new SimTrace(null), onResult: () => {} })
  world.boot()
  for (const bytes of datagramsOf('n1', 'n2', [{ type: 'said' }])) world.transmit('n1', 'n2', bytes)
  world.runUntil(10_000)
  return { checked, received }
}

test('a message is decoded once for the checker and its receiver', () => {
  const { checked, received } = sendOnce({})
  expect(received).toEqual([{ type: 'said' }])
  expect(received[0]).toBe(checked[0])
})

test('the copies of a duplicated message are separate objects', () => {
  const { received } = sendOnce({ duplicate: 1 })
  expect(received).toEqual([{ type: 'said' }, { type: 'said' }])
  expect(received[0]).not.toBe(received[1])
})

test('a corrupted datagram is dropped, although its message was decoded for the checker', () => {
  expect(sendOnce({ corrupt: 1 })).toEqual({ checked: [{ type: 'said' }], received: [] })
})
