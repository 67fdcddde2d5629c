/**
 * Tests the query for the terminal's background colour. However late or fragmented the reply is, it sets the theme and never reaches the
 * prompt.
 */

import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { ReadStream, WriteStream } from 'node:tty'
import { describe, expect, test, vi } from 'vitest'
import { styleFromEnvironment, TerminalTheme, withTheme } from '../../../src/tui/style/theme.ts'
import {
  BACKGROUND_QUERY,
  BackgroundReplyParser,
  isLight,
  isLightByColorFgBg,
  type RgbColour,
} from '../../../src/tui/terminal/background-colour.ts'
import { TtyTerminal } from '../../../src/tui/terminal/terminal.ts'

const WHITE = '\x1b]11;rgb:ffff/ffff/ffff\x07'
const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1')

function taken(chunks: readonly string[]): { readonly keys: string; readonly background: RgbColour | null } {
  const answer = new BackgroundReplyParser()
  let background: RgbColour | null = null
  const keys = chunks.map((chunk) => {
    const one = answer.feed(bytes(chunk))
    background ??= one.background
    return Buffer.from(one.keys).toString('latin1')
  })
  return { keys: keys.join(''), background }
}

describe('the background colour reply', () => {
  test.each([
    ['\x1b]11;rgb:ffff/ffff/ffff\x07', [1, 1, 1]],
    ['\x1b]11;rgb:00/80/ff\x1b\\', [0, 128 / 255, 1]],
    ['\x1b]11;rgba:0000/0000/0000/ffff\x1b\\', [0, 0, 0]],
  ])('%j is parsed as a colour', (text, colour) => {
    expect(taken([text])).toEqual({ keys: '', background: colour })
  })

  test('is parsed when split across chunks among keys, leaving the keys intact', () => {
    const text = `put${WHITE} city`
    for (let at = 1; at < text.length; at++) {
      const { keys, background } = taken([text.slice(0, at), text.slice(at)])
      expect(background).toEqual([1, 1, 1])
      // An ESC byte at the end of a chunk may be passed on as a key, because the parser cannot know that a reply follows.
      expect(keys.replace('\x1b', '')).toBe('put city')
    }
    expect(taken([...text]).keys.replace('\x1b', '')).toBe('put city')
  })

  test('other keys pass through at once, and those with the same prefix as soon as they differ', () => {
    expect(taken(['\x1b', '[A', '\x1b[A', '\x1bOP', 'x', '\r'])).toEqual({ keys: '\x1b[A\x1b[A\x1bOPx\r', background: null })
    expect(taken(['\x1b]', 'x'])).toEqual({ keys: '\x1b]x', background: null })
    expect(taken(['\x1b]11;rgb:ff', 'quit\r'])).toEqual({ keys: '\x1b]11;rgb:ffquit\r', background: null })
  })
})

describe('the theme', () => {
  test.each([
    ['#ffffff', [1, 1, 1], true],
    ['Solarized light', [0.99, 0.96, 0.89], true],
    ['Solarized dark', [0, 0.17, 0.21], false],
    ['black', [0, 0, 0], false],
  ] as const)('%s', (_name, background, light) => expect(isLight(background)).toBe(light))

  test('COLORFGBG is used when it names one of the 16 ANSI colours', () => {
    expect(['0;15', '0;default;15', '0;7', '15;0', '15;8', '12;default', '', undefined].map(isLightByColorFgBg)).toEqual([
      true,
      true,
      true,
      false,
      false,
      null,
      null,
      null,
    ])
  })

  test('an explicit theme wins and skips the terminal query; NO_COLOR skips it too', () => {
    const palette = (env: Readonly<Record<string, string>>) => styleFromEnvironment({ TERM: 'xterm-256color', ...env }).palette
    expect([palette({}), palette({ COLORFGBG: '0;15' }), palette({ COLORFGBG: '0;15', SPLITBRAIN_THEME: 'dark' })]).toEqual([
      'dark',
      'light',
      'dark',
    ])
    expect([palette({ SPLITBRAIN_THEME: 'light' }), palette({ SPLITBRAIN_THEME: 'pink' }), palette({ TERM: 'linux' })]).toEqual([
      'light',
      'dark',
      'sixteen',
    ])
    const asks = (env: Readonly<Record<string, string>>): boolean => new TerminalTheme({ TERM: 'xterm', ...env }, {}).needsBackground
    expect([asks({}), asks({ SPLITBRAIN_THEME: 'light' }), asks({ NO_COLOR: '1' }), asks({ TERM: 'linux' })]).toEqual([
      true,
      false,
      false,
      false,
    ])
    expect(styleFromEnvironment(withTheme({ SPLITBRAIN_THEME: 'dark' }, 'light')).palette).toBe('light')
    const dark = new TerminalTheme({ SPLITBRAIN_THEME: 'dark' }, {})
    dark.setBackground([1, 1, 1])
    expect(dark.style.palette).toBe('dark')
  })
})

describe('a terminal', () => {
  function terminal() {
    const input = Object.assign(new PassThrough(), { raw: [] as boolean[], setRawMode: (on: boolean) => void input.raw.push(on) })
    const output = new PassThrough()
    let written = ''
    output.on('data', (data) => {
      written += String(data)
    })
    const look = new TerminalTheme({ TERM: 'xterm' }, output)
    const tty = new TtyTerminal(input as unknown as ReadStream, output as unknown as WriteStream, look)
    let typed = ''
    const type = (keys: Uint8Array): void => {
      typed += Buffer.from(keys).toString()
    }
    const handlers = { input: type, resize: vi.fn(), end: vi.fn() }
    tty.start(handlers)
    return { input, look, tty, handlers, written: () => written, typed: () => typed }
  }

  test('is queried once, is drawn before it replies, and is redrawn after the reply', async () => {
    const { input, look, tty, handlers, written, typed } = terminal()
    expect(look.style.palette).toBe('dark')
    input.write(`a${WHITE}b`)
    await nextTurn()
    expect(typed()).toBe('ab')
    expect(look.style.palette).toBe('light')
    expect(handlers.resize).toHaveBeenCalledOnce()
    tty.stop()
    tty.start(handlers)
    expect(written().split(BACKGROUND_QUERY)).toHaveLength(2)
    expect(input.raw).toEqual([true, false, true])
    tty.stop()
    await tty.drainInput()
  })

  test('that is stopped at once still has its reply consumed before the shell gets the input', async () => {
    const { input, tty, typed } = terminal()
    tty.stop()
    expect(input.raw).toEqual([true])
    input.write(WHITE.slice(0, 9))
    input.write(WHITE.slice(9))
    await tty.drainInput()
    expect(input.raw).toEqual([true, false])
    expect(typed()).toBe('')
  })

  test('that is suspended to the shell leaves raw mode at once, without waiting for the reply', () => {
    const { input, tty } = terminal()
    tty.stop(true)
    expect(input.raw).toEqual([true, false])
    expect(input.listenerCount('data')).toBe(0)
  })

  test('that never replies still leaves raw mode', async () => {
    const { input, tty } = terminal()
    tty.stop()
    await tty.drainInput()
    expect(input.raw).toEqual([true, false])
  })
})
