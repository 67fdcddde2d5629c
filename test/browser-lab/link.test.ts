import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { cardOf, isLine, linkOf, namesPictureAlone, parseLink, withView } from '../../src/browser-lab/run/link.ts'
import { LIMITS, LINE_INPUTS, NUMBER_INPUTS, PLAIN_INPUTS, Refused, TICK_MS } from '../../src/browser-lab/run/recording.ts'
import { PINNED_DEFAULTS } from '../../src/protocol/pinned-defaults.ts'
import { codePoint } from '../code-point.ts'

const END = 'until=1000&build=0.3.0-abc&hash=0123456789abcdef'
const line = fc.oneof(fc.string({ unit: codePoint }), fc.string({ unit: fc.constantFrom(...'%3A2F&=#+:/ a') })).filter(isLine)
const input = fc.oneof(
  fc.record({ type: fc.constantFrom(...LINE_INPUTS), line }),
  fc.record({ type: fc.constantFrom(...NUMBER_INPUTS), index: fc.nat(LIMITS.inputs) }),
  fc.record({ type: fc.constantFrom(...PLAIN_INPUTS) }),
)
const recording = fc
  .tuple(
    fc.oneof(
      fc.constant({ mode: 'raft' }),
      line.map((value) => ({ mode: 'raft', settings: { nodes: '3', retry: value } })),
      fc.record({ lesson: line }),
    ),
    fc.array(fc.tuple(input, fc.nat(50))),
    fc.constantFrom(['0.3.0-1a2b3c4d', true], ['0.8.0-1a2b3c4d', true], ['0.8.0-1a2b3c4d', false], ['0.70.0-1a2b3c4d', false]),
  )
  .map(([setup, steps, [build, isOfEarlierBuild]]) => {
    let atMs = 0
    const inputs = steps.map(([one, ticks]) => {
      atMs += ticks * TICK_MS
      return { ...one, atMs }
    })
    const origin = { build, hash: '0123456789abcdef' }
    return { setup: { ...setup, ...(isOfEarlierBuild && { defaults: PINNED_DEFAULTS }) }, inputs, untilMs: atMs + TICK_MS, origin }
  })

describe('a link', () => {
  it('gives back its recording, after a browser has parsed it as a URL', async () => {
    const property = fc.property(recording, (original) => {
      expect(parseLink(new URL(`file:///page.html#${linkOf(original)}`).hash.slice(1))).toEqual(original)
    })
    await fc.assert(property)
  })

  it('is refused if it was cut anywhere after its setup', () => {
    const link = `mode=raft&do=200:kill+n1&advance=400&${END}`
    for (let length = 'mode=raft&d'.length; length < link.length; length++) expect(() => parseLink(link.slice(0, length))).toThrow(Refused)
  })

  it('is a recording or is refused, whatever its text', async () => {
    const piece = fc.constantFrom(
      'mode=raft',
      'lesson=',
      '&',
      'do=',
      'cancel=',
      '20',
      ':',
      '%',
      '%0A',
      '-',
      '__proto__=',
      END,
      'x',
      '&r=1',
      '&view=picture',
    )
    const property = fc.property(fc.string({ unit: piece, maxLength: 14 }), (text) => {
      try {
        expect(parseLink(linkOf(parseLink(text)))).toEqual(parseLink(text))
      } catch (error) {
        expect(error).toBeInstanceOf(Refused)
      }
    })
    await fc.assert(property, { numRuns: 1_000 })
  })

  it('may name only a mode or a lesson', () => {
    expect(parseLink('mode=dynamo')).toEqual({ setup: { mode: 'dynamo' }, inputs: [], untilMs: 0 })
    expect(parseLink('lesson=election/split-vote').setup).toEqual({ lesson: 'election/split-vote' })
  })

  it("may name a lesson's mode and its card", () => {
    const link = 'card=5&mode=dynamo&lesson=dynamo/cap'
    expect([linkOf(parseLink(link)), cardOf(link)]).toEqual(['lesson=dynamo/cap&mode=dynamo', 4])
    expect(cardOf('mode=raft&card=5')).toBeUndefined()
    for (const card of ['0', '-1', 'five', '', '1&card=2']) expect(() => cardOf(`lesson=a&card=${card}`), card).toThrow(Refused)
  })

  it('may name settings and the view, in any order', async () => {
    const property = fc.property(fc.shuffledSubarray(['mode=dynamo', 'nodes=3', 'r=1', 'view=picture'], { minLength: 4 }), (fields) => {
      const link = fields.join('&')
      expect(parseLink(link)).toEqual({ setup: { mode: 'dynamo', settings: { nodes: '3', r: '1' } }, inputs: [], untilMs: 0 })
      expect([link, withView(link, false)].map(namesPictureAlone)).toEqual([true, false])
    })
    await fc.assert(property)
  })

  it('does not become a handwritten one if it is cut within its settings', () => {
    const link = linkOf({ ...parseLink(`mode=raft&${END}`), setup: { mode: 'raft', settings: { nodes: '12', seed: '34' } } })
    for (let length = 'mode=raft&u'.length; length < link.length; length++) expect(() => parseLink(link.slice(0, length))).toThrow(Refused)
  })

  it.each([
    ['a setting for a lesson', 'lesson=a&nodes=3'],
    ['a setting twice', 'mode=raft&nodes=3&nodes=4'],
    ['a setting without a value', 'mode=raft&nodes'],
    ['a second line in a setting', 'mode=raft&bug=a%0Ab'],
    ['two modes for a lesson', 'mode=raft&lesson=a&mode=dynamo'],
    ['an unknown view', 'mode=raft&view=pic'],
    ['a protocol file', 'mode=./mine.ts'],
    ['too long a run', `mode=raft&${END.replace('1000', String(LIMITS.ms + TICK_MS))}`],
    ['an endless run', `mode=raft&${END.replace('1000', '9'.repeat(400))}`],
    ['too many commands', `mode=raft&${'do=200:status&'.repeat(LIMITS.inputs + 1)}${END}`],
    ['too long a command', `mode=raft&do=200:put+k+${'v'.repeat(LIMITS.lineLength)}&${END}`],
    ['too many characters', `mode=raft&${`do=200:put+k+${'v'.repeat(1_900)}&`.repeat(300)}${END}`],
    ['an escape sequence', `mode=raft&do=200:put+k+%1B[2J&${END}`],
    ['a second line', `mode=raft&do=200:status%0A>+exec+ls&${END}`],
    ['inputs out of order', `mode=raft&do=400:status&do=200:status&${END}`],
    ['an input after its end', `mode=raft&do=1000:status&${END}`],
    ['a time between two ticks', `mode=raft&do=201:status&${END}`],
    ['an unknown input', `mode=raft&exec=200:ls&${END}`],
  ])('is refused with %s', (_, link) => {
    expect(() => parseLink(link)).toThrow(Refused)
  })
})
