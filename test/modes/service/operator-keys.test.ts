/** Tests the keys `actions`, `leave` and `join` of a service file, and the lab's commands that follow from them. */
import { expect, test } from 'vitest'
import { roundAsGiven } from '../../../src/chaos/rounds/round.ts'
import { actionRecoveryCommands } from '../../../src/chaos/rounds/round-recovery.ts'
import { actLine } from '../../../src/lab/commands/action-command.ts'
import { partsOf, printCommand, withNames } from '../../../src/language/command-parts.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { parseServiceFile } from '../../../src/modes/service/service-file-parser.ts'
import { serviceMode } from '../../../src/modes/service/service-mode.ts'
import { YamlFileError } from '../../../src/util/yaml-reader.ts'

function modeOf(keys) {
  const spec = parseServiceFile(`ports: { client: 7001 }\nstart: [server]\n${keys}`, { defaultName: 'mine', reservedNames: [] })
  return serviceMode({ kind: 'service', path: '/mine.yaml', compiled: JSON.stringify(spec) })
}

test('the traits of an action combine those of its roles', () => {
  const { faults } = modeOf(`client-role: front
roles:
  back:
    actions: { move: { run: [a, "{other.real}"], overlap: false, within: 1m }, flush: { run: [a, "{{key}}"], recovers: 2m } }
  front:
    actions: { move: { run: [a, "{key}"], recovers: false } }`)
  expect(faults.actionTraits).toEqual({
    move: { takesOther: true, takesKey: true, overlaps: false, mustRecover: false, withinMs: 60_000 },
    flush: { takesOther: false, takesKey: false, overlaps: true, mustRecover: true, recoversWithinMs: 120_000, withinMs: 30_000 },
  })
})

test.each([
  'actions: { a: [a, "{leader.real}"] }',
  'actions: { a: [a, "{n10.real}"] }',
  'actions: { a: { run: [a], overlap: maybe } }',
  'actions: { a: { run: [a], recovers: 5 } }',
  'init: [a, "{key}"]',
  'after-start: [a, "{other.real}"]',
  'stop: { signal: SIGKILL }',
  'stop: [a]',
  'leave: [a]\njoin: { run: [a], after-start: [b], while: running }',
  'leave: { run: [a], after-start: [b] }\njoin: [a]',
])('%s is refused', (keys) => {
  expect(() => modeOf(keys)).toThrow(YamlFileError)
})

test('a fixed node must be one of the cluster', () => {
  const mode = modeOf('actions: { a: [a, "{n4.real}"] }')
  const settings = Object.fromEntries(mode.settings.map(({ name, defaultValue }) => [name, defaultValue]))
  expect([3, 4].map((nodes) => mode.validateSettings(settings, nodes) === null)).toEqual([false, true])
})

test.each(['n1', '-a', 'a b', 'a"b\\', '$x', 'a|b #c &', 'none'])('the key %s survives the printing of a lab', (key) => {
  const mode = modeOf('actions: { move: [a, "{key}"] }')
  const { command } = parseLine(actLine({ name: 'move', node: 'n1', other: 'n1', number: 7 }, key), { mode })
  const printed = printCommand(withNames(partsOf(command), () => 'n2'))
  expect(parseLine(printed, { mode }).command).toMatchObject({ key, other: { text: 'n2' } })
})

test('a key that no client could use is refused', () => {
  const mode = modeOf('actions: { move: [a, "{key}"] }')
  for (const key of ['""', 'k'.repeat(257), '"a\\nb"']) expect(parseLine(`act n1 move key=${key}`, { mode }).ok).toBe(false)
})

test('a round checks its actions only if one must recover', () => {
  const commandsOf = (keys) => actionRecoveryCommands(roundAsGiven({ mode: modeOf(keys), settings: [], checks: [], seed: 1 }))
  expect(commandsOf('actions: { a: [a] }')).toEqual(['check actions-recover'])
  expect(commandsOf('actions: { a: { run: [a], recovers: false } }')).toEqual([])
})

test('a round does not demand an action again that cannot be repeated without faults', () => {
  const mode = modeOf('actions: { a: [a], b: [b], c: [c] }')
  const commandsOf = (oneTimeActions) => actionRecoveryCommands(roundAsGiven({ mode, settings: [], checks: [], seed: 1, oneTimeActions }))
  expect(commandsOf(['a', 'b', 'c'])).toEqual([])
  expect(parseLine(commandsOf(['a', 'c'])[0], { mode }).command).toMatchObject({ checker: 'actions-recover', except: ['a', 'c'] })
  for (const line of ['check except=a', 'check actions-recover except=d']) expect(parseLine(line, { mode }).ok).toBe(false)
})
