import { expect, test } from 'vitest'
import { SplitWrites } from '../../../src/lab/run/split-writes.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'

const LEFT = ['n1', 'n2']
const RIGHT = ['n3', 'n4']

function setUp() {
  const plan = new NetworkPlan()
  for (const id of [...LEFT, ...RIGHT, 'c0', 'c1']) plan.addEndpoint(id)
  const writes = new SplitWrites(plan)
  const put = (value: string, node: string, over: readonly string[] = [], client = 'c0'): readonly string[] | null =>
    writes.record({ client, key: 'trip', value }, { node, lineage: { made: value, over } })
  return { plan, put }
}

test('the second put of one client names another client that reaches the first side', () => {
  const { plan, put } = setUp()
  plan.partition([LEFT, [...RIGHT, 'c1']])
  expect(put('New York', 'n1')).toBeNull()
  expect(put('Oslo', 'n3', ['New York'])?.at(-1)).toMatch(/: put trip "New York" as=c2 via=n1$/)
})

test.each([
  ['on the same side', 'n2', ['Rome'], 'c0'],
  ['without the context', 'n3', [], 'c0'],
  ['by another client', 'n3', ['Rome'], 'c1'],
])('a second put %s gets no note', (_, node, over, client) => {
  const { plan, put } = setUp()
  plan.partition([LEFT, RIGHT])
  put('Rome', 'n1')
  expect(put('Oslo', node, over, client)).toBeNull()
})

test('both puts must be made in the partition', () => {
  const { plan, put } = setUp()
  put('Rome', 'n1')
  plan.partition([LEFT, RIGHT])
  expect(put('Oslo', 'n3', ['Rome'])).toBeNull()
  plan.heal()
  expect(put('Bern', 'n1', ['Oslo'])).toBeNull()
})
