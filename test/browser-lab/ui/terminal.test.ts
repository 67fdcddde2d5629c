import { describe, expect, it } from 'vitest'
import { isForBrowser } from '../../../src/browser-lab/ui/terminal/browser-keys.ts'
import { fontSizeFor } from '../../../src/browser-lab/ui/terminal/font-size.ts'

describe("the terminal's font size", () => {
  it.each([
    ['fits 80 columns on a laptop', 604, 650, false, 12.5],
    ['grows on a projector', 860, 920, false, 17.5],
    ['fits a lesson beside the lab', 800, 610, true, 12],
    ['falls back to 80 columns for a lesson', 604, 650, true, 12.5],
    ['keeps 30 rows in a wide, low box', 1200, 540, false, 15],
    ['stays readable on a phone', 360, 570, false, 11],
  ])('%s', (_, width, height, isLesson, size) => {
    expect(fontSizeFor({ width, height }, isLesson, (px) => ({ width: px * 0.6, height: px * 1.2 }))).toBe(size)
  })
})

describe("the browser's keys", () => {
  const isLeft = (keys: string, context = {}): boolean => {
    const parts = keys.split(' ')
    const [ctrlKey, shiftKey, altKey, metaKey] = [
      parts.includes('ctrl'),
      parts.includes('shift'),
      parts.includes('alt'),
      parts.includes('cmd'),
    ]
    return isForBrowser({ key: parts.at(-1) ?? '', ctrlKey, shiftKey, altKey, metaKey }, { hasSelection: false, isMac: false, ...context })
  }

  it.each(['shift Tab', 'F5', 'F6', 'ctrl v', 'ctrl r', 'ctrl +', 'ctrl 0', 'ctrl shift C', 'cmd c'])('include %s', (keys) => {
    expect(isLeft(keys)).toBe(true)
  })

  it.each(['Tab', 'Escape', 'f', '0', 'ctrl c', 'ctrl b', 'ctrl alt 7'])('do not include %s', (keys) => {
    expect(isLeft(keys)).toBe(false)
  })

  it('include ctrl-c only to copy a selection, and no ctrl key on a Mac', () => {
    expect(isLeft('ctrl c', { hasSelection: true })).toBe(true)
    expect(isLeft('ctrl r', { isMac: true })).toBe(false)
  })
})
