import { expect, test } from 'vitest'
import { ruleStateOf } from '../../src/user-protocol/rule-state.ts'
import { witnessOfRule } from '../../src/user-protocol/rule-witness.ts'

function stateOf(rule, processes, events = []) {
  const world = { all: () => processes, events: () => events }
  const trace = () => events.map((event) => ({ ...event, incarnation: 1, atMs: 5 }))
  const witness = witnessOfRule({ always: { rule } }, 'rule', { history: [], world, trace })
  const states = processes.map(({ id, disk }) => [id, { disk }])
  return ruleStateOf(witness, rule(world), states).map(({ process, what, value }) => `${process} ${what} ${value}`)
}

test('of a large table, shows the entry that the message names, and the entries of that name elsewhere', () => {
  const table = (last) => ({ ...Object.fromEntries(Array.from({ length: 50_000 }, (_, at) => [`c1.${at}`, true])), 'c2.1': last })
  const processes = [
    { id: 'n1', disk: { open: { 'c2.1': { amount: 3 }, 'c2.2': { amount: 4 } }, ended: {} } },
    { id: 'n2', disk: { ended: table(true) } },
    { id: 'n3', disk: { ended: table(false) } },
  ]
  const rule = (world) => {
    const [a, b] = world.all().slice(-2)
    const id = Object.keys(a.disk.ended).find((id) => a.disk.ended[id] !== b.disk.ended[id])
    return id === undefined || `${id} differs`
  }
  expect(stateOf(rule, processes)).toEqual(['n2 disk.ended.c2.1 true', 'n3 disk.ended.c2.1 false', 'n1 disk.open.c2.1 {amount: 3}'])
})

test('shows only the events that conflict', () => {
  const events = [1, 2, 2].map((term, at) => ({ type: 'elected', from: `n${at + 1}`, term }))
  const rule = (world) => new Set(world.events('elected').map(({ term }) => term)).size === world.events('elected').length || 'twice'
  expect(stateOf(rule, [], events)).toEqual(['n2 emitted elected {term: 2}', 'n3 emitted elected {term: 2}'])
})
