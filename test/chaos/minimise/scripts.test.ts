import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { linesOf } from '../../../src/chaos/minimise/printing/script-lines.ts'
import { commandOf } from '../../../src/chaos/minimise/recording/recorded-requests.ts'
import { recordedSteps } from '../../../src/chaos/minimise/recording/recorded-steps.ts'
import { faultsInForce, without, withPauses } from '../../../src/chaos/minimise/script.ts'
import { withWatch } from '../../../src/chaos/minimise/search/hardening-edits.ts'
import { removableSteps, removeLastRepairs, spareProcesses } from '../../../src/chaos/minimise/search/reducing-edits.ts'
import { isSameViolation } from '../../../src/chaos/minimise/violation.ts'
import { checkCatalog } from '../../../src/checkers/catalog.ts'
import { optionsFromSettings } from '../../../src/lab/run/options-from-settings.ts'
import { partsOf, printCommand } from '../../../src/language/command-parts.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { findMode } from '../../../src/modes/core-modes.ts'
import { quickOr } from '../../quick-tier.ts'

const cluster = optionsFromSettings(findMode('raft'), [])
const checkers = [...checkCatalog.values()]
const UNDO = /^(?:heal|restart|wake|recover)|=0| ok$/

/** One command every 100 ms, while n2 leads. */
function scriptOf(commands, usesRoles = false) {
  const events = commands.map((command, at) => {
    const time = at * 1e8
    if (/^(?:put|get|load|always) /.test(command)) return { type: 'answer', time, sinceNs: time, command, answer: { status: 'ok' } }
    return { type: UNDO.test(command) ? 'undone' : 'fault', time, command }
  })
  return {
    steps: withPauses(
      recordedSteps(events, cluster.mode, () => 'n2'),
      true,
    ),
    tailMs: 0,
    usesRoles,
  }
}

const textsOf = (script) => linesOf(script, cluster).flatMap(({ text }) => (text.startsWith('wait') ? [] : text))

const OVERLAPPING = [
  ...['kill n1 n4', 'partition n2 | n1 n3 n4 n5', 'restart n1', 'cut n3 -> n5', 'heal n2 | n1 n3 n4 n5', 'restart n4', 'heal n3 -> n5'],
  ...['disk n1 n2 slow=50ms', 'sleep n3', 'disk n1 n2 ok', 'wake n3', 'link n1 | n2 loss=5%', 'link n1 | n2 loss=0%', 'kill n5', 'recover'],
]

it('never has faults in force together that the original had not', async () => {
  const original = scriptOf(OVERLAPPING)
  const statesOf = ({ steps }) => steps.map((_, at) => faultsInForce(steps.slice(0, at + 1)).map(({ id }) => id))
  await fc.assert(
    fc.property(fc.subarray(removableSteps(original)), (removed) => {
      const reduced = without(original, removed)
      for (const script of [reduced, ...removeLastRepairs(reduced), ...spareProcesses(reduced)]) {
        for (const state of statesOf(script)) expect(statesOf(original).some((had) => state.every((id) => had.includes(id)))).toBe(true)
        for (const usesRoles of [false, true])
          for (const text of textsOf({ ...script, usesRoles })) expect(parseLine(text, { mode: cluster.mode }).ok, text).toBe(true)
      }
    }),
    { numRuns: quickOr(4, 30) },
  )
})

it('removes a repair with its fault, and keeps the times of the other steps', () => {
  const script = scriptOf(['put a 1', 'kill n1', 'sleep n3', 'restart n1', 'wake n3'])
  const { steps } = without(script, [script.steps[1]])
  expect(steps.map(({ command, pauseMs }) => [pauseMs, printCommand(command)])).toEqual([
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

it('finds the end of a timed sleep', () => {
  const events = [
    { type: 'fault', time: 0, command: 'sleep n2' },
    { type: 'undone', time: 3e8, command: 'wake n2' },
  ]
  const [, end] = recordedSteps(events, cluster.mode, () => null)
  expect(end).toMatchObject({ role: 'repair', command: { name: 'wake', sides: [['n2']] }, beginMs: 300, ends: [0] })
})

it.each([
  [{ f: 'cas', key: 'k', value: [null, 'none'] }, 'cas k none "none"'],
  [{ f: 'put', key: 'two words', value: 'a#b' }, 'put "two words" "a#b"'],
  [{ f: 'lock', key: 'door', value: '1s' }, 'lock door for=1s'],
  [{ f: 'mine', key: null, value: null }, null],
])('writes the operation %j as a command', (invocation, command) => {
  const parts = commandOf(invocation, cluster.mode)
  expect(parts && printCommand(parts)).toBe(command)
})

it.each([
  [{ why: 'Ada: other words' }, true],
  [{ kind: 'lost' }, true],
  [{ kind: 'twice' }, false],
  [{ cause: 'sync: never' }, false],
  [{ check: 'nothing-lost' }, false],
])('takes a violation with %j for the same one: %s', (change, isSame) => {
  const violation = {
    check: 'linearizable',
    kind: 'stale',
    why: 'Stale read of key k2: l5 read no value',
    cause: 'reads: any',
    witness: [],
  }
  expect(isSameViolation(violation, { ...violation, ...change })).toBe(isSame)
})

it("leaves the user's words as they are, even where they look like ids", () => {
  const commands = ['always local(owner, n1) != c2', 'put c2 l1.2.3', 'put "a  b" "n2 | n1"']
  const events = commands.map((command) => ({ type: 'answer', time: 0, sinceNs: 0, command, answer: { status: 'ok' } }))
  const steps = withPauses(
    recordedSteps(events, cluster.mode, () => 'n2'),
    true,
  )
  expect(textsOf({ steps, tailMs: 0, usesRoles: true })).toEqual(commands)
})

it('repeats a fault of all links, whose resolved form is no command', () => {
  const nodes = ['n1', 'n2', 'n3']
  const fault = {
    type: 'fault',
    time: 0,
    command: 'link all | all dup=5%',
    resolved: 'link n1 n2 n3 | n1 n2 n3 dup=5%',
    sides: [nodes, nodes],
  }
  const steps = withPauses(
    recordedSteps([fault], cluster.mode, () => 'n2'),
    true,
  )
  expect(textsOf({ steps, tailMs: 0, usesRoles: true })).toEqual([fault.command])
})

it('repeats the only fault of a load until the check is violated', () => {
  const script = scriptOf(['load start clients=2', 'partition n2 l1 | n1 n3 n4 n5 l2', 'heal'], true)
  const lines = textsOf(withWatch(script, 'linearizable')[0])
  expect(lines).toEqual([
    'load start clients=2',
    'every 2.5s partition leader l1 | rest l2 for=100ms times=9',
    'expect linearizable for 30s',
  ])
  for (const line of lines) expect(parseLine(line, { mode: cluster.mode, checkers }).ok, line).toBe(true)
})

it('prints each command that it has taken apart as an equal one', async () => {
  const side = (ids) => fc.subarray(ids, { minLength: 1 }).chain((chosen) => fc.constantFrom(' ', ',', ', ').map((gap) => chosen.join(gap)))
  const [left, right] = [side(['n1', 'n2', 'follower']), side(['n3', 'n4', 'c1', 'l2'])]
  const text = fc.oneof(fc.constantFrom('n1', 'c2', 'a=b', '|', '&'), fc.string()).map((word) => JSON.stringify(word))
  const line = fc.oneof(
    fc.tuple(fc.constantFrom('kill', 'isolate', 'powercut', 'wipe'), left),
    fc.tuple(fc.constant('cut'), left, fc.constantFrom('|', '->'), right),
    fc.tuple(fc.constant('link'), left, fc.constant('loss=5%'), fc.constant('|'), right, fc.constant('delay=1s')),
    fc.tuple(fc.constant('clock'), left, fc.constantFrom('+5s', 'drift=5%', 'ok')),
    fc.tuple(fc.constant('put k'), text, fc.constantFrom('', 'via=n1', 'as=c1 timeout=1s')),
  )
  const meaningOf = (command) => JSON.stringify(command, (name, value) => (name === 'text' || name === 'column' ? undefined : value))
  const parse = (source) => parseLine(source, { mode: cluster.mode })
  await fc.assert(
    fc.property(line, (words) => {
      const parsed = parse(words.join(' '))
      fc.pre(parsed.ok)
      expect(meaningOf(parse(printCommand(partsOf(parsed.command))).command)).toBe(meaningOf(parsed.command))
    }),
  )
})
