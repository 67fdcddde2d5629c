import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fitColumn, joinCells } from '../../../src/tui/draw/cell-rows.ts'
import { horizontalBar, levelGlyph, sparkline, sparkRows } from '../../../src/tui/draw/sparkline.ts'
import { formatMicros, formatRunOffset, formatRunTime } from '../../../src/tui/draw/time-format.ts'
import { fitRow, rowWidth, span } from '../../../src/tui/style/styled-text.ts'
import { textWidth } from '../../../src/util/text-width.ts'

const unicode = { colour: false, ascii: false }
const ascii = { colour: false, ascii: true }
const S = 1_000_000_000

describe('sparklines and bars', () => {
  it('braille shows two samples per cell at four heights, filled from below, newest on the right', () => {
    expect(sparkline([1, 2, 3, 4, 0, 4], 3, unicode)).toBe('⣠⣾⢸')
    expect(sparkline([4], 3, unicode)).toBe('  ⢸')
    expect(sparkline([9, 9, 9, 1, 2], 1, unicode)).toBe('⣼')
  })

  it('two rows give eight heights, and the ASCII fallback has the same orientation', () => {
    expect(sparkRows([1, 8], 1, 2, unicode)).toEqual(['⢸', '⣸'])
    expect(sparkRows([1, 14], 1, 2, ascii)).toEqual(['#', '#'])
    expect(sparkRows([1, 3, 14, 14], 2, 2, ascii)).toEqual([' #', '-#'])
  })

  it('a small nonzero sample stays visible next to a huge one, and a missing sample is blank', () => {
    expect(sparkline([1, null, 100_000, 100_000], 2, unicode)).toBe('⡀⣿')
    expect(sparkline([null, null], 2, ascii)).toBe('  ')
  })

  it('bars and levels fill in eighths and never overflow', () => {
    expect([
      horizontalBar(0, 4, unicode),
      horizontalBar(0.001, 4, unicode),
      horizontalBar(0.5, 4, unicode),
      horizontalBar(1.5, 4, unicode),
    ]).toEqual(['    ', '▏   ', '██  ', '████'])
    expect([horizontalBar(0.01, 4, ascii), horizontalBar(0.5, 4, ascii), horizontalBar(Number.NaN, 4, ascii)]).toEqual([
      '#   ',
      '##  ',
      '    ',
    ])
    expect([0, 0.01, 0.5, 1].map((share) => levelGlyph(share, unicode)).join('')).toBe(' ▁▄█')
  })
})

describe('time formatting', () => {
  it('stays short at every magnitude', () => {
    expect([0, 12.34 * S, 185.29 * S].map(formatRunOffset)).toEqual(['+0.0s', '+12.3s', '+3:05.2'])
    expect([340, 1_240, 45_400, 2_310_000].map(formatMicros)).toEqual(['340us', '1.2ms', '45ms', '2.3s'])
    expect(formatRunTime(1_001_000_000, true)).toBe('1.001s')
    // Even after hours, the offset fits the eight-character time column of the event list.
    expect([5_999.94 * S, 6_005 * S, 60_065.5 * S].map(formatRunOffset)).toEqual(['+99:59.9', '+100:05', '+1001:05'])
  })
})

describe('rows', () => {
  it('adjacent cells of the same tone merge into one span', () => {
    const cells = [...'ab c'].map((sign) => ({ sign, tone: sign === ' ' ? ('plain' as const) : ('good' as const) }))
    expect(joinCells(cells)).toEqual([span('ab c', 'good')])
  })

  it('a column is padded or truncated to the requested width', () => {
    expect([fitColumn('ab', 4, 'right'), fitColumn('abcdef', 4), fitColumn('a', 4, 'centre')]).toEqual(['  ab', 'abc…', ' a  '])
  })

  it('rendered output never exceeds the requested width', async () => {
    const grapheme = fc.string({ unit: 'grapheme', maxLength: 20 })
    await fc.assert(
      fc.property(fc.array(grapheme, { maxLength: 6 }), fc.integer({ min: 0, max: 40 }), (texts, cells) => {
        const row = texts.map((one) => span(one))
        expect(rowWidth(fitRow(row, cells))).toBeLessThanOrEqual(cells)
        for (const one of texts) expect(textWidth(fitColumn(one, cells))).toBe(cells)
      }),
    )
  })
})
