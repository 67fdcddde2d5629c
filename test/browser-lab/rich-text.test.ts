import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { passagesOf, type RichText, richBlocks, richInline, type TextContext } from '../../src/browser-lab/lesson/rich-text.ts'
import { MAX_TERMS, type RichTerm } from '../../src/browser-lab/lesson/term-marker.ts'
import { COURSE_TERMS } from '../../src/course/glossary/course-terms.ts'
import { findTerm } from '../../src/language/glossary-entry.ts'
import { glossary as dynamo } from '../../src/modes/dynamo/glossary.ts'
import { glossary as raft } from '../../src/modes/raft/glossary.ts'

const context: TextContext = { lesson: 'mine', mode: 'raft', substitute: (text) => text.replaceAll('$a', 'n4') }
const LONG = 'word '.repeat(30).trim()

it.each([
  ['long paragraphs', [LONG, LONG]],
  ['short paragraphs', ['One.\n\nTwo.', 'Three.']],
  ['a list, a table and code', [`${LONG}\n\n- a\n\n- b`, 'See:\n\n| a |\n|---|\n| 1 |', 'Run:\n\n~~~\na\n\nb\n~~~']],
  ['figures', ['See:\n\n![a](a.svg)', '![b](b.svg)', 'So.']],
])('splits %s into passages', (_, passages) => {
  expect(passagesOf(passages.join('\n\n'))).toEqual(passages)
})

it('hides comments and definitions, but not the text beside them', () => {
  expect(passagesOf('<!-- a\n\nb -->\n\n[a]: a.svg')).toEqual([])
  const paragraphs = ['one', 'two', 'three'].map((text) => ({ kind: 'p', children: [text] }))
  expect(richBlocks('<!-- a --> one\n\nt<!-- b -->wo\n\n[a]: a.svg\nthree', context)).toEqual(paragraphs)
})

it('keeps HTML as text, and substitutes in text and code', () => {
  expect(richInline('<b onclick="x">$a `$a`', context)).toEqual(['<b onclick="x">n4 ', { kind: 'code', children: ['n4'] }])
})

it.each(['https://example.org/a_(b)', '#lesson=dynamo/cart', '#mode=raft&nodes=3'])('links to %s', (href) => {
  expect(richInline(`[leader](${href})`, context)).toEqual([{ kind: 'link', href, children: ['leader'] }])
})

it.each(['javascript:alert(1)', 'data:text/html,a', '//example.org', 'file:///a', 'b.md', '#top'])('does not link to %s', (href) => {
  expect(richInline(`[a](${href})`, context)).toEqual(['a'])
})

it('leaves out every control on request', () => {
  expect(richInline('leader [a](#mode=raft) ![b](b.svg)', context, { hasControls: false }).join('')).toBe('leader a b')
})

it.each(['*', '[', '![', '> '])('gives a tree that can be posted for thousands of nested %s', (mark) => {
  expect(JSON.stringify(structuredClone(richBlocks(`${mark.repeat(9_000)}middle${mark.repeat(9_000)}`, context)))).toContain('middle')
})

it('loses no word of any text in its passages', async () => {
  const piece = fc.constantFrom('Z', ' leader ', '\n', '\n\n', '- ', '1. ', '> ', '# ', '*', '_', '[', ']', '    ', '\n~~~\n', '<b>', '\\')
  const count = (text: string): number => text.split('Z').length
  const keepsWords = fc.property(fc.string({ unit: piece, maxLength: 30 }), (text) => {
    expect(count(JSON.stringify(passagesOf(text).map((passage) => richBlocks(passage, context))))).toBe(count(text))
  })
  await fc.assert(keepsWords, { numRuns: 300 })
})

describe('glossary terms', () => {
  function termsIn(text: string, mode: string): readonly RichTerm[] {
    const nodes: RichText = richInline(text, { ...context, mode, modeTerms: { raft, dynamo }[mode] })
    return nodes.filter((node) => typeof node !== 'string' && node.kind === 'term')
  }

  it.each([
    ['raft', "The leader's entries reach *each* leader.", ['leader', 'entries']],
    ['raft', 'Election\ntimeouts differ. An election timeout ends.', ['Election timeouts']],
    ['raft', 'In terms of cost, Splitbrain has a long-term cap at last: `leader`.', []],
    ['dynamo', 'Grace left the key ranges of 64 partitions in a network partition.', ['key ranges', 'network partition']],
    ['primary', 'It comes back up at least once.', []],
    ['chord', 'The log of the number of entries.', []],
    ['sharded', 'That is a deadlock.', []],
  ])('in %s mode: %s', (mode, text, expected) => {
    expect(termsIn(text, mode).map((term) => term.text)).toEqual(expected)
  })

  it('have the meaning and the example of the mode', () => {
    const means = dynamo.find(({ word }) => word === 'quorum')?.means
    const { dynamo: inDynamo } = findTerm(COURSE_TERMS, 'quorum')?.inMode ?? {}
    expect(termsIn('quorum', 'dynamo')).toMatchObject([{ means, example: inDynamo?.example }])
  })

  it('are limited in one passage', () => {
    expect(termsIn('leader, follower, candidate, term, log, snapshot', 'raft')).toHaveLength(MAX_TERMS)
  })
})

it('begins a new passage with a short paragraph that introduces a part of the page', () => {
  expect(passagesOf('One.\n\nTwo.')).toHaveLength(1)
  expect(passagesOf('One. <!-- show: -->\n\nTwo. <!-- show: data -->')).toHaveLength(2)
})
