import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { FrameSink, PAINT_MS } from '../../../src/tui/render/frame-diff-writer.ts'
import type { Area } from '../../../src/tui/screen/types.ts'
import { Cells } from '../emulated-terminal.ts'

function start(size: Area = { columns: 10, rows: 4 }) {
  const cells = new Cells(size)
  const port = {
    size,
    ready: true,
    written: [] as string[],
    write: (text: string) => void port.written.push(text),
    now: () => performance.now(),
  }
  const sink = new FrameSink(port)
  /** Flushes any pending frame to the emulator and returns the screen's rows. */
  const settle = async (): Promise<readonly string[]> => {
    sink.flush()
    for (const text of port.written.splice(0)) {
      bytes.push(text)
      await new Promise<void>((done) => cells.emulator.write(text, done))
    }
    return cells.rows()
  }
  const bytes: string[] = []
  return { sink, cells, port, settle, bytes }
}

describe('the frame diff writer', () => {
  it('draws a frame exactly, including the last column and the last row', async () => {
    const { sink, settle } = start()
    sink.write('0123456789\nab\n\nlast row..')
    expect(await settle()).toEqual(['0123456789', 'ab', '', 'last row..'])
  })

  it('writes only the rows that changed', async () => {
    const { sink, settle, bytes } = start()
    sink.write('one\ntwo\nthree\nfour')
    await settle()
    sink.write('one\nTWO\nthree\nfour')
    expect(await settle()).toEqual(['one', 'TWO', 'three', 'four'])
    expect(bytes.at(-1)).toContain('TWO')
    expect(bytes.at(-1)).not.toMatch(/one|three|four/)
  })

  it('a shorter row or frame leaves no stale content', async () => {
    const { sink, settle } = start()
    sink.write('0123456789\n0123456789\nx\ny')
    await settle()
    sink.write('01\n\nx')
    expect(await settle()).toEqual(['01', '', 'x'])
  })

  it('writes nothing for an unchanged frame, and never clears or scrolls the screen', async () => {
    const { sink, settle, bytes } = start()
    sink.write('a\nb\nc\nd')
    await settle()
    sink.write('a\nb\nc\nd')
    await settle()
    expect(bytes).toHaveLength(1)
    expect(bytes.join('')).not.toMatch(/\x1b\[[23]J|\n/)
  })

  it('paints only the newest of a burst of frames', async () => {
    const { sink, settle, bytes } = start()
    for (let n = 0; n < 50; n++) sink.write(`frame ${n}`)
    expect(await settle()).toEqual(['frame 49'])
    expect(bytes).toHaveLength(1)
  })

  it('positions and hides the cursor on request', async () => {
    const { sink, cells, settle, bytes } = start()
    sink.write('> ab')
    sink.setCursor({ row: 0, column: 3 })
    await settle()
    expect(cells.cursor()).toEqual({ row: 0, column: 3 })
    sink.setCursor({ row: 0, column: 4 })
    await settle()
    expect(cells.cursor()).toEqual({ row: 0, column: 4 })
    // Only moving the cursor must not hide it, which would cause flicker.
    expect(bytes.at(-1)).not.toContain('\x1b[?25l')
    sink.setCursor(null)
    await settle()
    expect(bytes.at(-1)).toContain('\x1b[?25l')
  })

  it('repaints everything after another program used the screen or after a resize', async () => {
    const { sink, cells, port, settle } = start()
    sink.write('one\ntwo')
    await settle()
    await new Promise<void>((done) => cells.emulator.write('\x1b[1;1Hrubbish\x1b[4;1Hrubbish', done))
    sink.invalidate()
    expect(await settle()).toEqual(['one', 'two'])
    cells.emulator.resize(6, 3)
    port.size = { columns: 6, rows: 3 }
    sink.invalidate()
    sink.write('first\nsecond\nthird\nout of sight')
    expect(await settle()).toEqual(['first', 'second', 'third'])
  })

  it('under backpressure, writes the newest frame once the terminal is ready', () => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const { sink, port } = start()
    port.ready = false
    sink.write('old')
    vi.advanceTimersByTime(5 * PAINT_MS)
    sink.write('new')
    expect(port.written).toEqual([])
    port.ready = true
    vi.advanceTimersByTime(5 * PAINT_MS)
    expect(port.written).toHaveLength(1)
    expect(port.written[0]).toContain('new')
    expect(port.written[0]).not.toContain('old')
  })

  it('on close, paints the pending frame and ignores later ones', async () => {
    const { sink, settle, bytes } = start()
    sink.write('last words')
    sink.close()
    expect(await settle()).toEqual(['last words'])
    sink.write('too late')
    await settle()
    expect(bytes).toHaveLength(1)
  })
})
