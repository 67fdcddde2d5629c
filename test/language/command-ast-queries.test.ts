import { expect, test } from 'vitest'
import { bindsLeader, namesNode, withNestedCommands } from '../../src/language/command-ast-queries.ts'
import { parsed, refused } from './mode-syntax-fixtures.ts'

test.each([
  ['kill n2', true],
  ['kill 2', true],
  ['after 1s partition 1 2 | rest', true],
  ['get city via=n3', true],
  ['expect leader = n1', true],
  ['kill leader', false],
  ['put n1 n2', false],
])('%s names a node: %s', (line, expected) => {
  expect(namesNode(parsed(line))).toBe(expected)
})

test('a let binds the leader only if its value is the leader', () => {
  expect(bindsLeader(parsed('let old = leader'), 'leader')).toBe(true)
  expect(bindsLeader(parsed('let old=leader'), 'leader')).toBe(true)
  expect(bindsLeader(parsed('let leader = follower'), 'leader')).toBe(false)
})

test('scheduled commands are listed from the outside in', () => {
  expect(withNestedCommands(parsed('at 1s wipe n1')).map(({ name }) => name)).toEqual(['at', 'wipe'])
})

test('a count in a set may be as large as the maximum cluster size', () => {
  expect(parsed('kill random(128)')).toMatchObject({ nodes: { items: [{ count: 128 }] } })
  expect(JSON.stringify(refused('kill random(129)'))).toContain('129')
})
