import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { quickOr } from '../quick-tier.ts'
import { five, parsed } from './mode-syntax-fixtures.ts'

function suggestionFor(line: string): string | undefined {
  const result = parseLine(line, five)
  if (result.ok) throw new Error(`${line} parses`)
  return result.error.nearest
}

test.each([
  ['sleep leader 5s', 'sleep leader for=5s'],
  ['sleep n2 for 2s', 'sleep n2 for=2s'],
  ['sleep 500ms n1 n2', 'sleep n1 n2 for=500ms'],
  ['after 1s sleep n2 for 2 seconds', 'after 1s sleep n2 for=2s'],
  ['sleep 2s', 'wait 2s'],
  ['sleep 0.5', 'wait 0.5s'],
  ['sleep 10', 'wait 10s'],
  ['link n1 | n2 delay 50ms loss = 5%', 'link n1 | n2 delay=50ms loss=5%'],
  ['get city via n1 &', 'get city via=n1 &'],
  ['put color #ff0000', 'put color "#ff0000"'],
  ['cas color #f00 #0f0 via=n1 # green', 'cas color "#f00" "#0f0" via=n1'],
  ['partition n1,n2 n3,n4,n5', 'partition n1,n2 | n3,n4,n5'],
  ['partition n1,n2 n3', 'partition n1,n2 | n3 | rest'],
  ['partition n1 n2 rest', 'partition n1 n2 | rest'],
  ['partition leader followers', 'partition leader | followers'],
  ['partition n1 n2 n3 n4 n5', 'partition halves'],
  ['partition all', 'partition halves'],
  ['partition n1 for=5s', 'partition n1 | rest for=5s'],
  ['heal n1', 'heal n1 | rest clients'],
  ['heal all', 'heal'],
  ['heal in 5s', 'after 5s heal'],
  ['cut n1 n2', 'cut n1 | n2'],
  ['cut n1 <-> n2', 'cut n1 | n2'],
  ['cut n1 to n2 for 5s', 'cut n1 -> n2 for=5s'],
  ['link n1 delay=100ms', 'link n1 | rest delay=100ms'],
  ['latency n1 n2 100', 'link n1 | n2 delay=100ms'],
  ['loss 0.1', 'link all | all loss=10%'],
  ['clock n1 5s', 'clock n1 +5s'],
  ['disk full n1', 'disk n1 full'],
  ['restart n1 for=5s', 'kill n1 for=5s'],
  ['stop load', 'load stop'],
  ['after 2 kil n1 &', 'after 2s kill n1 &'],
  ['ps', 'nodes'],
  ['dynamo', 'reset mode=dynamo'],
  ['tutorial', 'learn'],
  ['put city New York', 'put city "New York"'],
  ['set city Oslo', 'put city Oslo'],
  ['kill -STOP n1', 'sleep n1'],
  ['docker network connect bridge n1', 'heal n1 | rest clients'],
  ['kubectl get pods -A', 'nodes'],
  ['kubectl delete pod/n1', 'kill n1'],
  ['kubectl scale --replicas=7', 'reset nodes=7'],
  ['toxiproxy-cli toxic add -t latency -a latency=100 n1', 'link n1 | rest delay=100ms'],
  ['kill --help', 'help kill'],
  ['kill n1 -h', 'help kill'],
  ['status --help', 'help status'],
  ['add node', 'join n6'],
  ['add node n7', 'join n7'],
  ['who is leader', 'status'],
  ['who is the leader?', 'status'],
  ['bump-time n1', 'clock n1 +60s'],
  ['bump-time n1 5s', 'clock n1 +5s'],
  ['load 10 for 2s', 'load start rate=10/s for=2s'],
  ['load 50/s', 'load start rate=50/s'],
  [':partition-random-halves', 'partition halves'],
])('"%s" gets the suggestion "%s", which parses', (line, suggestion) => {
  expect(suggestionFor(line)).toBe(suggestion)
  expect(parseLine(suggestion, five).ok).toBe(true)
})

test.each(['after 1s sleep 2s', 'sleep n9 5s', 'put color # later'])('"%s" gets no suggestion, since none would parse', (line) => {
  expect(suggestionFor(line)).toBeUndefined()
})

test.each([
  ['scale 7', true],
  ['kubectl scale --replicas=7', true],
  ['dynamo', true],
  ['reset 7', false],
])('the suggestion of "reset" for "%s" warns about the data: %s', (line, warns) => {
  const result = parseLine(line, five)
  expect(!result.ok && result.error.message.includes('data is lost')).toBe(warns)
})

test('a command for another terminal is written as the host says, with its whole path', () => {
  const program = `node ${'/folder'.repeat(10)}/splitbrain.js`
  const result = parseLine('top', { ...five, shellHint: (command) => command.replace('splitbrain', program) })
  expect(result).toMatchObject({ error: { message: expect.stringContaining(`${program} top`) } })
})

test('any way to say a fault on a node gets a line that parses, with that node and duration', async () => {
  const guesses = fc.record({
    prefix: fc.constantFrom('', 'docker ', 'after 1s '),
    verb: fc.constantFrom('kill', 'crash', 'stop', 'pause', 'sleep', 'isolate', 'block', 'cut', 'partition', 'hold', 'Kill', 'isolat'),
    node: fc.constantFrom('n2', 'N2', 'node2', 'node n2'),
    duration: fc.constantFrom('for=5s', 'for 5s', '5s', 'for=5', 'duration=5s', '--for=5s', 'for 5 seconds'),
  })
  await fc.assert(
    fc.property(guesses, ({ prefix, verb, node, duration }) => {
      const line = `${prefix}${verb} ${node} ${duration}`
      const command = parsed(parseLine(line, five).ok ? line : (suggestionFor(line) ?? line))
      const fault = command.name === 'after' ? command.command : command
      expect(fault).toMatchObject({ forMs: 5000, text: expect.stringContaining('n2') })
    }),
    { numRuns: quickOr(15, 200) },
  )
})

test('a suggested partition parses, and has "rest" only if a node is left', async () => {
  const nodes = fc.array(fc.tuple(fc.constantFrom(' ', ',', ', '), fc.integer({ min: 1, max: 5 })), { maxLength: 6 })
  await fc.assert(
    fc.property(nodes, (more) => {
      const suggestion = suggestionFor(`partition n1${more.map(([separator, node]) => `${separator}n${node}`).join('')}`) ?? ''
      expect(parsed(suggestion).name).toBe('partition')
      if (suggestion.endsWith('rest')) expect(new Set(suggestion.match(/n\d/g)).size).toBeLessThan(5)
    }),
  )
})

function problemOf(line: string) {
  const result = parseLine(line, five)
  if (result.ok) throw new Error(`${line} parses`)
  return result.error
}

test.each([
  ['stop n2', 'kill n2'],
  ['split', 'partition halves'],
  ['netsplit for=5s', 'partition halves for=5s'],
  ['partition', 'partition n1 n2 | rest'],
  ['cut for=5s', 'cut n1 | n2 n3 for=5s'],
  ['kill leader; get city', 'kill leader'],
  ['stop n1 && get city', 'kill n1'],
  ['put a "x; get b"; get a', 'put a "x; get b"'],
  ['kill n1 n2, and then get a', 'kill n1 n2'],
  ['status;nodes', 'status'],
  ['kill n1;', 'kill n1'],
  ['kil n9', 'kill n9'],
  ['kill n9', undefined],
])('after "%s", the prompt suggests %s', (line, correction) => {
  expect(problemOf(line).correction).toBe(correction)
})

test.each(['n1', 'show n1', 'describe n1', 'status leader', 'look at node-2', 'kubectl describe pod n1'])(
  '"%s" names the keys of the node view',
  (line) => {
    expect(problemOf(line)).toMatchObject({ message: expect.stringContaining('Esc'), correction: 'nodes' })
  },
)
