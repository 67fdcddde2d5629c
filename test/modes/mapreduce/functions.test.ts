/** The three lines of the notes: which pairs map makes, where they go, and what reduce makes of them. */
import { expect, test } from 'vitest'
import { type Functions, findBuiltIn, Pieces, placeOf, readGroups, runHere } from '../../../src/modes/mapreduce/functions.ts'

const LINES = ['aba', 'abc', 'cd']
const count = findBuiltIn('count') as Functions

function piecesOf(lines: readonly string[]): Pieces {
  const pieces = new Pieces(2)
  for (const line of lines) for (const [key, value] of count.map(line)) pieces.add(key, value)
  return pieces
}

test('one process counts the letters', () => {
  expect(runHere(count, LINES)).toBe('a 3, b 2, c 2, d 1')
  expect(runHere(findBuiltIn('words') as Functions, ['Ab c', 'ab'])).toBe('ab 2, c 1')
})

test('eight pairs: the first reduce task gets b and d, the second one a and c', () => {
  const pieces = piecesOf(LINES)
  expect(pieces.pairs).toBe(8)
  expect(pieces.texts(null).map((text) => readGroups(text).map(([key, values]) => `${key} ${values.length}`))).toEqual([
    ['b 2', 'd 1'],
    ['a 3', 'c 2'],
  ])
  expect(['a', 'b', 'c', 'd'].map((key) => placeOf(key, 2))).toEqual([1, 0, 1, 0])
})

test('each map task may add up its own pairs first: seven travel', () => {
  expect(LINES.reduce((sum, line) => sum + piecesOf([line]).keys, 0)).toBe(7)
  expect(readGroups(piecesOf(['aba']).texts(count.reduce)[1] ?? '')).toEqual([['a', [2]]])
})

test('combining marks and joiners stay with their word, and an accent has one spelling', () => {
  const words = findBuiltIn('words') as Functions
  expect(runHere(words, ['Cafe\u0301 caf\u00e9', 'किताब น้ำ', 'می\u200cروم a\u200d'])).toBe('a 1, caf\u00e9 2, می\u200cروم 1, किताब 1, น้ำ 1')
  expect(runHere(count, ['e\u0301\u00e9 कि'])).toBe('\u00e9 2, कि 1')
  expect(runHere(words, ['oak '.repeat(20_000)])).toBe('oak 20000')
})
