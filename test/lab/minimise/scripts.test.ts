import fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseLine } from '../../../src/lab/language/parser/command-parser.ts'
import { removableLines, removeLastUndos, spareProcesses } from '../../../src/lab/minimise/edits.ts'
import { recordedCommands } from '../../../src/lab/minimise/recorded-commands.ts'
import { commandOf } from '../../../src/lab/minimise/request-commands.ts'
import { linesOf, without } from '../../../src/lab/minimise/script.ts'
import { commandsOf } from '../../../src/lab/minimise/script-commands.ts'
import { faultsInForce } from '../../../src/lab/minimise/steps.ts'
import { isSameViolation } from '../../../src/lab/minimise/violation.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { findMode } from '../../../src/modes/core-modes.ts'

const cluster = optionsFromSettings(findMode('raft'), [])
const UNDO = /^(?:heal|restart|wake|recover)|=0| ok$/

/** One command every 100 ms, while n2 leads. */
function scriptOf(commands, usesRoles = false) {
  const events = commands.map((command, at) => {
    const time = at * 1e8
    if (/^(?:put|get|load) /.test(command)) return { type: 'answer', time, sinceNs: time, command, answer: { status: 'ok' } }
    return { type: UNDO.test(command) ? 'undone' : 'fault', time, command }
  })
  return {
    lines: linesOf(
      recordedCommands(events, cluster.mode, () => 'n2'),
      true,
    ),
    tailMs: 0,
    usesRoles,
  }
}

const textsOf = (script) => commandsOf(script, cluster).flatMap(({ text }) => (text.startsWith('wait') ? [] : text))

const OVERLAPPING = [
  ...['kill n1 n4', 'partition n2 | n1 n3 n4 n5', 'restart n1', 'cut n3 -> n5', 'heal n2 | n1 n3 n4 n5', 'restart n4', 'heal n3 -> n5'],
  ...['disk n1 n2 slow=50ms', 'sleep n3', 'disk n1 n2 ok', 'wake n3', 'link n1 | n2 loss=5%', 'link n1 | n2 loss=0%', 'kill n5', 'recover'],
]

it('never has faults in force together that the original had not', () => {
  const original = scriptOf(OVERLAPPING)
  const statesOf = ({ lines }) => lines.map((_, at) => faultsInForce(lines.slice(0, at + 1)).map(({ id }) => id))
  fc.assert(
    fc.property(fc.subarray(removableLines(original)), (removed) => {
      const reduced = without(original, removed)
      for (const script of [reduced, ...removeLastUndos(reduced), ...spareProcesses(reduced)]) {
        for (const state of statesOf(script)) expect(statesOf(original).some((had) => state.every((id) => had.includes(id)))).toBe(true)
        for (const usesRoles of [false, true])
          for (const text of textsOf({ ...script, usesRoles })) expect(parseLine(text, { mode: cluster.mode }).ok, text).toBe(true)
      }
    }),
    { numRuns: 30 },
  )
})

it('removes an undo with its fault, and keeps the times of the other steps', () => {
  const script = scriptOf(['put a 1', 'kill n1', 'sleep n3', 'restart n1', 'wake n3'])
  const { lines } = without(script, [script.lines[1]])
  expect(lines.map(({ text, pauseMs }) => [pauseMs, text])).toEqual([
    [0, 'put a 1'],
    [200, 'sleep n3'],
    [200, 'wake n3'],
  ])
})

it.each([
  [
    ['partition n2 n4 | n1 n3 n5', 'heal n2 n4 | n1 n3 n5'],
    ['partition leader follower | rest', 'heal'],
  ],
  [
    ['isolate n2', 'get a via=n2'],
    ['let old = leader', 'isolate $old', 'get a via=$old'],
  ],
  [
    ['kill n1 n3', 'restart n1 n3'],
    ['kill followers(2)', 'restart dead'],
  ],
  [['powercut n1 n2 n3 n4 n5 torn'], ['powercut all torn']],
  [
    ['put n2 n1', 'kill n2'],
    ['put n2 n1', 'kill leader'],
  ],
  [['partition n2 l1 | n1 n3 n4 n5 l2'], ['partition leader | rest']],
  [
    ['load start clients=2', 'partition n2 l1 | n1 n3 n4 n5 l2'],
    ['load start clients=2', 'partition leader l1 | rest l2'],
  ],
])('names the nodes of %j by role', (commands, expected) => {
  expect(textsOf(scriptOf(commands, true))).toEqual(expected)
})

it('finds the end of a timed sleep in the run of an earlier version', () => {
  const events = [
    { type: 'fault', time: 0, command: 'sleep n2' },
    { type: 'undone', time: 3e8, text: 'n2 woke' },
  ]
  expect(recordedCommands(events, cluster.mode, () => null)[1]).toMatchObject({ kind: 'undo', text: 'wake n2', beginMs: 300, undoes: [0] })
})

it.each([
  [{ f: 'cas', key: 'k', value: [null, 'none'] }, 'cas k none "none"'],
  [{ f: 'put', key: 'two words', value: 'a#b' }, 'put "two words" "a#b"'],
  [{ f: 'lock', key: 'door', value: '1s' }, 'lock door for=1s'],
  [{ f: 'mine', key: null, value: null }, null],
])('writes the operation %j as a command', (invocation, command) => {
  expect(commandOf(invocation, cluster.mode)).toBe(command)
})

it.each([
  [{ why: 'Stale read of key city: c0 read Oslo' }, true],
  [{ why: 'Double write to key k1: c0 read ab' }, false],
  [{ cause: 'sync: never' }, false],
  [{ check: 'nothing-lost' }, false],
])('takes a violation with %j for the same one: %s', (change, isSame) => {
  const violation = { check: 'linearizable', why: 'Stale read of key k2: l5 read no value', cause: 'reads: any', witness: [] }
  expect(isSameViolation(violation, { ...violation, ...change })).toBe(isSame)
})
