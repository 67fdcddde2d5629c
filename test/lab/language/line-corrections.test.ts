import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseLine } from '../../../src/lab/language/parser/command-parser.ts'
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
])('"%s" gets the suggestion "%s", which parses', (line, suggestion) => {
  expect(suggestionFor(line)).toBe(suggestion)
  expect(parseLine(suggestion, five).ok).toBe(true)
})

test.each(['after 1s sleep 2s', 'sleep n9 5s', 'put color # later'])('"%s" gets no suggestion, since none would parse', (line) => {
  expect(suggestionFor(line)).toBeUndefined()
})

test('a suggested partition parses, and has "rest" only if a node is left', () => {
  const nodes = fc.array(fc.tuple(fc.constantFrom(' ', ',', ', '), fc.integer({ min: 1, max: 5 })), { maxLength: 6 })
  fc.assert(
    fc.property(nodes, (more) => {
      const suggestion = suggestionFor(`partition n1${more.map(([separator, node]) => `${separator}n${node}`).join('')}`) ?? ''
      expect(parsed(suggestion).name).toBe('partition')
      if (suggestion.endsWith('rest')) expect(new Set(suggestion.match(/n\d/g)).size).toBeLessThan(5)
    }),
  )
})
