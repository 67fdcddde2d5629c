import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { MAX_MOVES, whyNotMove } from '../../../src/language/challenge/challenge-rules.ts'
import { examplesOf, matchesMove, parseMovePattern } from '../../../src/language/challenge/move-pattern.ts'
import { statedBestOf } from '../../../src/language/challenge/rules-parser.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { findMode } from '../../../src/modes/core-modes.ts'
import { codePoint } from '../../code-point.ts'
import { quickOr } from '../../quick-tier.ts'
import { levelText } from './level-fixture.ts'

const parse = (edits) => parseLab(levelText(edits), 'level.md', labContext)
const { lab } = parse()
const [{ challenge }] = lab.runs
const allows = (line, made = []) =>
  whyNotMove(challenge, made, parseLine(line, { ...labContext, mode: findMode('dynamo') }).command) === null

test('a challenge is simulated, and has its rules and blocks', () => {
  expect(lab).toMatchObject({ simulated: true, checks: false })
  expect(challenge).toMatchObject({ best: 3, pauseMs: 1_000, hints: ['FIRST HINT'], repair: { known: [{ name: 'r', value: '2' }] } })
  expect(challenge.repairs).toHaveLength(3)
  expect([statedBestOf(levelText()), statedBestOf('a challenge\nbest: 3')]).toEqual([3, undefined])
})

test.each(['put seat "Bo" via=2', 'get seat', 'get seat as=c1 via=n2', 'partition n1,n2|rest', 'kill n1 # why not'])(
  '%s is a move',
  (line) => expect(allows(line)).toBe(true),
)

test.each([
  'wipe all',
  'set w=1',
  'reset w=1',
  'put seat Ada via=n1 w=1',
  'put seat Ada',
  'put seat Cy via=n1',
  'put seat Ada blind via=n1',
  'get seat &',
  'kill n1 n2',
  'kill n1,n2',
  'kill all',
  'partition n1 | n2 | n3',
  'partition n1 c0 | rest',
  'at 1s kill n1',
  'expect not linearizable',
])('%s is no move', (line) => expect(allows(line)).toBe(false))

test('a pattern and an attack can be used up', () => {
  expect([allows('kill n2', ['kill n1']), allows('wake n1', ['kill n1'])]).toEqual([false, true])
  expect([MAX_MOVES - 1, MAX_MOVES].map((count) => allows('wake n1', Array(count).fill('get seat')))).toEqual([true, false])
})

test.each([
  ['move: wake NODE', 'move: set w={1,2}'],
  ['move: wake NODE', 'move: exec ls'],
  ['move: wake NODE', 'move: load {stop,start}'],
  ['move: wake NODE', 'move: status'],
  ['move: wake NODE', 'move: wait {1s,soon}'],
  ['move: wake NODE', 'move: put KEY VALUE'],
  ['move: wake NODE', 'move: wake NODE (never)'],
  ['move: wake NODE', 'mvoe: wake NODE'],
  ['move: wake NODE', 'pause: 1h'],
  ['move: wake NODE', 'goal: another'],
  ['repair: w=1', 'repair: w=9'],
  ['repair: w=1', 'repair: seed=2'],
  ['repair: w=1', 'repair: colour=red'],
  ['best: 3', 'best: 31'],
  ['best: 3', 'best: 2', '~~~lab todo attack'],
  ['goal: GOAL', '', '~~~lab challenge'],
  ['seed: 1', '', '~~~lab challenge'],
  ['> partition n3 | n1 n2', '> wipe all'],
  ['> put seat free w=3', '> set r=1'],
  ['> expect not linearizable', '> get other'],
  ['> reset r=2', '> reset w=3', '~~~lab todo repair'],
  ['~~~lab check attack', '~~~lab check attack hidden'],
  ['repair: r=2,3\nrepair: w=1', '', '~~~lab todo repair'],
])('%j as %j is one mistake, at its line', (from, to, at = to) => {
  const lines = levelText({ [from]: to }).split('\n')
  expect(parse({ [from]: to }).problems.map(({ line }) => lines[line - 1])).toEqual([at])
})

test('each example of a pattern matches it, but not with another word or option', async () => {
  const part = fc.constantFrom('NODE', 'NODES', '[NODE]', 'x', '{x,y}', '[{y,z}]', '|', '->')
  const options = fc.subarray(['via=NODE', '[as={c1,c2}]', 'for=1s'])
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 8 }), options, (parts, chosen) => {
      const pattern = parseMovePattern(['do', ...parts, ...chosen].join(' '))
      for (const line of examplesOf(pattern, ['n1', 'n2']))
        expect([line, `${line} q`, `${line} w=1`].map((text) => matchesMove(pattern, text, 'leader'))).toEqual([true, false, false])
    }),
  )
})

test('any line in the rules is read, or reported at its place', async () => {
  const piece = fc.oneof(fc.constantFrom(...'{}[]|,=&"() ', 'kill ', 'put ', 'NODE', 'r', '2'), codePoint)
  const text = fc.array(piece).map((pieces) => pieces.join('').replace(/[\r\n]/g, ''))
  const place = levelText().split('\n').indexOf('move: wake NODE') + 1
  await fc.assert(
    fc.property(fc.constantFrom('move', 'repair', 'pause', 'hint'), text, (key, value) => {
      const { problems = [] } = parse({ 'move: wake NODE': `${key}: ${value}` })
      expect(problems.filter(({ line }) => line !== place)).toEqual([])
    }),
    { numRuns: quickOr(10, 100) },
  )
})
