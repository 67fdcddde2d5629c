import { expect, test } from 'vitest'
import type { LabEvent } from '../../../src/events/event-types.ts'
import { ElectionExplainer } from '../../../src/lab/run/host/stall-election-explainer.ts'
import { raft } from '../../../src/modes/raft/mode.ts'

const stall = (seconds: number, ms: number): LabEvent => ({ time: seconds * 1e9, type: 'stall', ms, labMs: ms })
const campaign = (seconds: number): LabEvent => ({ time: seconds * 1e9, type: 'node', event: { type: 'election-started', term: 2 } })
const leads: LabEvent = { time: 1e9, type: 'node', event: { type: 'became-leader', term: 1 } }
const fault = (seconds: number): LabEvent => ({ time: seconds * 1e9, type: 'fault' })

function told(
  events: readonly LabEvent[],
  broken = false,
  elected = 'became-leader',
  changedS = Number.NEGATIVE_INFINITY,
): readonly string[] {
  const lines: string[] = []
  const leastMs = (): number => raft.health.failureTimeoutMs?.({}) ?? Number.NaN
  const changedNs = (): number => changedS * 1e9
  const changesRoles = (word: string): boolean => word === 'transfer'
  const unasked = new ElectionExplainer({
    ...{ elected, minStallMs: leastMs, hasActiveFault: () => broken, lastFaultChangeNs: changedNs, changesRoles },
    report: (text) => void lines.push(text),
  })
  for (const event of events) unasked.onEvent(event)
  return lines
}

const why = 'an election began without a fault, because your computer was busy for 420 ms'

test('an election caused by a stall is explained once, whichever event arrives first', () => {
  expect(told([leads, stall(9, 210), stall(9, 420), stall(9, 300), campaign(9.3), campaign(9.8), stall(10, 400)])).toEqual([why])
  expect(told([leads, campaign(9), stall(9.2, 420), stall(9.2, 410)])).toEqual([why])
})

test('no explanation for a stall without an election, or for one that is too short or too old', () => {
  expect(told([leads, stall(9, 420), stall(12, 420)])).toEqual([])
  expect(told([leads, stall(9, 150), campaign(9.1)])).toEqual([])
  expect(told([leads, stall(9, 420), campaign(12)])).toEqual([])
})

test('a stall is not blamed for an election after the user injected or healed a fault', () => {
  expect(told([leads, fault(8), stall(9, 420), campaign(9.1)])).toEqual([])
  expect(told([leads, stall(9, 420), campaign(9.1)], true)).toEqual([])
})

test('a stall is not blamed for an election shortly after a recover that is still running', () => {
  expect(told([leads, fault(26), stall(33, 420), campaign(33.1)], false, 'became-leader', 32.5)).toEqual([])
  expect(told([leads, fault(26), stall(39, 420), campaign(39.1)], false, 'became-leader', 32.5)).toEqual([why])
})

test('a stall is not blamed for an election after a leadership transfer command', () => {
  const typed = (text: string): LabEvent => ({ time: 8e9, type: 'command', text })
  expect(told([leads, typed('transfer n3'), stall(9, 420), campaign(9.1)])).toEqual([])
  expect(told([leads, typed('put city Oslo'), stall(9, 420), campaign(9.1)])).toEqual([why])
})

test('a stall is not blamed for the first election', () => {
  expect(told([stall(0.9, 420), campaign(0.9), leads, campaign(1.1)])).toEqual([])
})

test('in a mode without an election-start event, the promotion event marks the election', () => {
  const promoted = (seconds: number): LabEvent => ({ time: seconds * 1e9, type: 'node', event: { type: 'became-primary' } })
  expect(told([promoted(1), stall(9, 420), promoted(9.3)], false, 'became-primary')).toEqual([why])
  expect(told([stall(0.9, 420), promoted(1)], false, 'became-primary')).toEqual([])
  expect(told([campaign(0.9), leads, campaign(9), { ...leads, time: 12e9 }, stall(12, 420)])).toEqual([])
})
