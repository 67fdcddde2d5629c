import { describe, expect, it } from 'vitest'
import type { LanguageContext } from '../../src/language/parse-context.ts'
import { complete } from '../../src/language/tab-completion.ts'
import { five, parsed, refused } from './mode-syntax-fixtures.ts'

const external: LanguageContext = { ...five, mode: { ...five.mode, name: 'outside', driver: 'outside', operations: ['get'] } }

describe('a mode with another driver', () => {
  it.each([
    ['log n1', 'log'],
    ['peek city', 'peek'],
    ['before n1:1 n2:1', 'before'],
    ['offset n1 n2', 'offset'],
    ['join n6', 'join'],
    ['leave n2', 'leave'],
    ['expect local(city,n1) = a', 'local'],
    ['expect lamport(n1:1) = 1', 'lamport'],
    ['let a = sent(c1)', 'sent'],
  ])('refuses %s', (line, word) => {
    expect(refused(line, external)).toContain(`${word} does not work in outside mode, whose nodes are external programs: `)
  })

  it('keeps stderr, and a membership command that the mode lists as an operation', () => {
    expect(parsed('stderr n1', external).text).toBe('stderr n1')
    expect(parsed('join n6', { ...external, mode: { ...external.mode, operations: ['join'] } }).text).toBe('join n6')
  })

  it.each(['pee', 'expect lampor'])('does not complete %s, unlike a machine mode', (line) => {
    const candidates = (context: LanguageContext) => complete(line, line.length, context, { nodes: [], keys: [], clients: [] }).candidates
    expect(candidates(five)).toHaveLength(1)
    expect(candidates(external)).toEqual([])
  })
})
