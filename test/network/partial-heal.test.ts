import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { NetworkPlan } from '../../src/network/fault-plan.ts'
import { linksBetween } from '../../src/network/link-blocking-faults.ts'
import { quickOr } from '../quick-tier.ts'

const NODES = ['n1', 'n2', 'n3', 'n4']
const IDS = [...NODES, 'c0']

function newPlan(ids = IDS) {
  const plan = new NetworkPlan()
  for (const id of ids) plan.addEndpoint(id)
  return plan
}

const blockedIn = (plan) => plan.endpoints.flatMap((a) => plan.endpoints.filter((b) => !plan.isOpen(a, b)).map((b) => `${a}>${b}`))

function type(plan, command) {
  const [, name, left, separator, right] = /^(\w+) (.+?)(?: (\||->) (.+))?$/.exec(command)
  if (name === 'isolate') plan.isolate(left.split(' '))
  else if (name === 'partition') plan.partition([left.split(' '), right.split(' ')])
  else plan.cut(left.split(' '), right.split(' '), separator === '->')
}

const twoSides = (ids, minLength) =>
  fc.tuple(fc.shuffledSubarray(ids, { minLength }), fc.nat()).map(([some, at]) => {
    const size = 1 + (at % (some.length - 1))
    return [some.slice(0, size), some.slice(size)]
  })
const fault = fc.oneof(
  fc.constantFrom(...IDS).map((id) => `isolate ${id}`),
  twoSides(IDS, IDS.length).map(([a, b]) => `partition ${a.join(' ')} | ${b.join(' ')}`),
  fc.tuple(twoSides(IDS, 2), fc.constantFrom('|', '->')).map(([[a, b], sign]) => `cut ${a.join(' ')} ${sign} ${b.join(' ')}`),
)

test('it opens exactly the named links, and the listed faults describe what is left', async () => {
  const property = fc.property(fc.array(fault, { maxLength: 4 }), twoSides(IDS, 2), fc.boolean(), (faults, [a, b], oneWay) => {
    const [plan, retyped] = [newPlan(), newPlan()]
    for (const command of faults) type(plan, command)
    const left = blockedIn(plan).filter((link) => !linksBetween(a, b, oneWay).has(link))
    plan.healBetween(a, b, oneWay)
    for (const command of plan.commands()) type(retyped, command)
    expect([blockedIn(plan), blockedIn(retyped)]).toEqual([left, left])
  })
  await fc.assert(property, { numRuns: quickOr(50, 300) })
})

test("chaos adds its partition to the user's, and heals only its own", () => {
  const plan = newPlan()
  plan.partition([['n1'], ['n2', 'n3', 'n4']])
  plan.partition(
    [
      ['n1', 'n2'],
      ['n3', 'n4'],
    ],
    'chaos',
  )
  expect([plan.isOpen('n1', 'n2'), plan.isOpen('n2', 'n3')]).toEqual([false, false])
  plan.healBetween(['n1', 'n2'], ['n3', 'n4'], false, 'chaos')
  expect(plan.describe()).toEqual(['partition n1 | n2 n3 n4'])
})

test('a helper is healed with its node, and a disconnection in both directions', () => {
  const plan = newPlan(['n1', 'n2', 's1'])
  plan.placeBeside('s1', 'n1')
  plan.partition([['n1'], ['n2']])
  plan.healBetween(['n1'], ['n2'], false)
  plan.disconnect(['n1'], ['n2'])
  plan.healBetween(['n2'], ['n1'], true)
  expect(plan.describe()).toEqual([])
})
