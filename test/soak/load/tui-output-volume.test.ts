/** Tests how much output the full screen writes, using only measures independent of machine speed. `bench screen` measures the rest. */

import { setTimeout as pause } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { type FrameCounts, FrameReader } from '../../../src/bench/terminal/frame-reader.ts'
import { freshFolder } from '../../e2e/built-cli-runner.ts'
import { openSession, processesOf, type Session } from '../../e2e/pseudo-terminal.ts'
import { eventually } from '../../wait.ts'

const SIZE = { columns: 120, rows: 40 }
const QUIET_MS = 10_000
const LOADED_MS = 20_000
/** Limits in bytes per frame: twice the 282 (idle) and 1883 (under load) measured on two busy cores. A full redraw is over 5,000. */
const QUIET_FRAME = 560
const LOADED_FRAME = 3_770

interface Window {
  readonly frames: number
  readonly bytesPerFrame: number
}

/** Returns a function that measures the frames written to the terminal while `work` runs. */
function windows(session: Session, reader: FrameReader): (work: () => Promise<unknown>) => Promise<Window> {
  let upTo = 0
  const caughtUp = (): FrameCounts => {
    const bytes = session.bytes()
    reader.feed(bytes.slice(upTo))
    upTo = bytes.length
    return reader.counts
  }
  return async (work) => {
    const before = caughtUp()
    await work()
    const after = caughtUp()
    const frames = after.frames - before.frames
    return { frames, bytesPerFrame: (after.frameBytes - before.frameBytes) / frames }
  }
}

it('frames redraw only changed rows and never clear the screen, idle or under load with a fault', async () => {
  const folder = freshFolder()
  const session = openSession(folder, ['--seed', '7'], SIZE)
  onTestFinished(() => session.end())
  const reader = new FrameReader()
  const windowOf = windows(session, reader)
  await session.sees(/^ ● healthy/m)

  const quiet = await windowOf(() => pause(QUIET_MS))
  session.type('load start rate=200/s\r')
  await session.sees(/undo: load stop/)
  const loaded = await windowOf(async () => {
    session.type('kill follower\r')
    await session.sees(/^ ◐ degraded/m)
    await pause(LOADED_MS / 2)
    session.type('restart last\r')
    await session.sees(/^ ● healthy/m)
    await pause(LOADED_MS / 2)
  })
  session.type('load stop\r')
  await session.sees(/requests +[1-9]\d* ok +\d+ fail/)
  await windowOf(async () => {
    session.type('quit\r')
    await session.sees(/left 0/)
  })

  expect(reader.counts.clears).toBe(0)
  expect(quiet.frames).toBeGreaterThan(5)
  expect(quiet.bytesPerFrame).toBeLessThan(QUIET_FRAME)
  expect(loaded.frames).toBeGreaterThan(20)
  expect(loaded.bytesPerFrame).toBeLessThan(LOADED_FRAME)
  await eventually(() => expect(processesOf(folder)).toEqual([]), 50)
})
