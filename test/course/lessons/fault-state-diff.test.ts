import { expect, test } from 'vitest'
import {
  applyFaultDiff,
  diffFaultStates,
  type FaultState,
  type NodeFaultState,
} from '../../../src/course/lessons/student-changes/fault-state-diff.ts'

const sound = { lost: false, skewMs: 0, drift: 0, slowMs: 0, full: false, fail: false }
const node = (id: string, change: Partial<NodeFaultState> = {}): NodeFaultState => ({ id, state: 'live', ...sound, ...change })
const nodes = (...changed: readonly NodeFaultState[]): NodeFaultState[] =>
  ['n1', 'n2', 'n3', 'n10'].map((id) => changed.find((one) => one.id === id) ?? node(id))
const still: FaultState = {
  cluster: 'run-1',
  nodes: nodes(),
  network: [],
  chaos: null,
  load: null,
  loadRate: null,
  settings: { n: '3' },
  transactions: [],
}
const between = (was: Partial<FaultState>, now: Partial<FaultState>) => diffFaultStates({ ...still, ...was }, { ...still, ...now })

test('an unchanged fault state gives no diff', () => {
  expect(between({ network: ['cut n1 | n2'] }, { network: ['cut n1 | n2'] })).toBeNull()
})

test("a student's transaction is ended, and one of the lesson that the student ended needs a fresh cluster", () => {
  const open = { client: 'c1', txn: 1, heldAt: null }
  const held = { client: 'c2', txn: 2, heldAt: 'decided' } as const
  expect(between({}, { transactions: [open, held] })?.commands).toEqual(['abort as=c1 timeout=10s', 'go as=c2 timeout=10s'])
  expect(between({ transactions: [open] }, { transactions: [open] })).toBeNull()
  expect(between({ transactions: [open] }, {})).toEqual({ words: ['ended the transaction of c1'], commands: null })
})

test('every node state transition has a description and undo commands, with nodes in numeric order', () => {
  const step = (was: NodeFaultState['state'], now: NodeFaultState['state']) =>
    between(
      { nodes: nodes(node('n10', { state: was }), node('n2', { state: was })) },
      { nodes: nodes(node('n10', { state: now }), node('n2', { state: now })) },
    )
  expect(step('live', 'dead')).toEqual({ words: ['killed n2 n10'], commands: ['restart n2 n10'] })
  expect(step('live', 'asleep')).toEqual({ words: ['put n2 n10 to sleep'], commands: ['wake n2 n10'] })
  expect(step('asleep', 'live')).toEqual({ words: ['woke n2 n10'], commands: ['sleep n2 n10'] })
  expect(step('asleep', 'dead')).toEqual({ words: ['killed n2 n10'], commands: ['restart n2 n10', 'sleep n2 n10'] })
  expect(step('dead', 'live')).toEqual({ words: ['restarted n2 n10'], commands: ['kill n2 n10'] })
  expect(step('dead', 'asleep')).toEqual({ words: ['restarted n2 n10 and put it to sleep'], commands: ['kill n2 n10'] })
})

test('a removed network fault is reapplied; an extra one first clears all faults of its kind', () => {
  expect(between({ network: ['cut n1 | n2', 'hold n1 -> n3'] }, { network: ['hold n1 -> n3'] })).toEqual({
    words: ['undid cut n1 | n2'],
    commands: ['cut n1 | n2'],
  })
  expect(
    between({ network: ['partition n1 | n2 n3', 'link n1 | n2 delay=50ms'] }, { network: ['isolate n3', 'link n1 | n2 delay=50ms'] }),
  ).toEqual({
    words: ['made isolate n3', 'undid partition n1 | n2 n3'],
    commands: ['heal', 'partition n1 | n2 n3'],
  })
  expect(between({ network: ['link n1 | n2 delay=50ms'] }, { network: ['link n1 | n2 delay=9ms'] })?.commands).toEqual([
    'link clear',
    'link n1 | n2 delay=50ms',
  ])
  expect(between({}, { network: ['hold n1 | n2'] })?.commands).toEqual(['release'])
})

test('clocks and disks are restored before their nodes are restarted', () => {
  const was = nodes(node('n1', { skewMs: -60_000, drift: 0.01 }), node('n2', { slowMs: 200, full: true }))
  expect(between({ nodes: was }, { nodes: nodes(node('n2', { slowMs: 200, full: true, fail: true, state: 'dead' })) })).toEqual({
    words: ['killed n2', 'corrected the clock of n1', 'damaged the disk of n2'],
    commands: ['clock n1 ok', 'clock n1 -60000ms', 'clock n1 drift=1%', 'disk n2 ok', 'disk n2 slow=200ms', 'disk n2 full', 'restart n2'],
  })
})

test('the diff includes settings, chaos and load', () => {
  const load = 'load start clients=2'
  expect(between({ load }, { chaos: 'chaos start', settings: { n: '2' } })).toEqual({
    words: ['set n=2', 'started chaos', 'stopped load'],
    commands: ['set n=3', 'chaos stop', load],
  })
})

test("the lesson's rate is restored after the student changed it or stopped the load", () => {
  const running = { ...still, load: 'load start', loadRate: 0 }
  expect(between(running, { ...running, loadRate: 5 })?.commands).toEqual(['load set rate=max'])
  expect(between({ ...running, loadRate: 0.5 }, still)?.commands).toEqual(['load start', 'load set rate=0.5/s'])
  expect(between(still, running)?.commands).toEqual(['load stop'])
  expect(applyFaultDiff(running, running, { ...running, loadRate: 5 }).loadRate).toBe(5)
})

test('a reset, a membership change or data loss can be undone only by a fresh cluster', () => {
  expect(between({}, { cluster: 'run-2' })).toEqual({ words: ['reset the cluster'], commands: null })
  expect(between({}, { nodes: [...nodes(), node('n11')].slice(1) })).toEqual({ words: ['added n11', 'removed n1'], commands: null })
  expect(between({}, { nodes: nodes(node('n3', { lost: true })) })).toEqual({ words: ['wiped n3'], commands: null })
})

test("the expected fault state takes in the lab's later changes but not the student's", () => {
  const meddled = { ...still, nodes: nodes(node('n1', { state: 'dead' })), network: ['cut n1 | n2'], settings: { n: '2' } }
  const later: FaultState = {
    ...meddled,
    nodes: [...nodes(node('n1', { state: 'dead' }), node('n2', { slowMs: 5 })).filter(({ id }) => id !== 'n3'), node('n4')],
    network: ['cut n1 | n2', 'isolate n4'],
    load: 'load start',
  }
  expect(applyFaultDiff(still, meddled, later)).toEqual({
    ...still,
    nodes: [node('n1'), node('n2', { slowMs: 5 }), node('n10'), node('n4')],
    network: ['isolate n4'],
    load: 'load start',
  })
  const fresh = { ...later, cluster: 'run-2' }
  expect(applyFaultDiff(still, meddled, fresh)).toBe(fresh)
})
