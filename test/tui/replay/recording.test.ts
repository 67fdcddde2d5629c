/** Tests seeking in a recorded run: the scene at a given time follows from the events up to it, regardless of the previous position. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import { emptyScene, type Scene, startingNode } from '../../../src/events/scene/scene.ts'
import { reduceScene } from '../../../src/events/scene/scene-reducer.ts'
import { EventDecoder } from '../../../src/events/stored/event-reader.ts'
import { parseEventLine } from '../../../src/tui/replay/event-parser.ts'
import { openRecording } from '../../../src/tui/replay/seekable-recording.ts'
import { quickOr, SLOW } from '../../quick-tier.ts'

const FIXTURE = join(import.meta.dirname, 'stale-read.jsonl')
const lines = readFileSync(FIXTURE, 'utf8').trimEnd().split('\n')
const decoder = new EventDecoder('events.jsonl')
const events = lines.flatMap((line) => parseEventLine(line, decoder) ?? [])
const folder = mkdtempSync(join(tmpdir(), 'splitbrain-replay-'))
/** The scene before the run's `started` event. */
const opening = { mode: 'raft', nodes: ['n1', 'n2', 'n3'].map(startingNode) }
/** Few, closely spaced checkpoints, so that even this small file exercises every seek path. */
const SMALL = { spacing: 900, places: 7, waypoint: 3 }

afterAll(() => rmSync(folder, { recursive: true, force: true }))

function sceneAt(ns: number): Scene {
  let scene = emptyScene('', [])
  for (const event of events) {
    if (event.time > ns) break
    scene = reduceScene(scene, event)
  }
  return { ...scene, ...(scene.mode === '' ? opening : {}), nowNs: ns }
}

function file(name: string, text: string): string {
  const path = join(folder, name)
  writeFileSync(path, text)
  return path
}

describe('a recorded run', () => {
  it('seeking from any position gives the scene built from the events up to that time', async () => {
    const recording = await openRecording(FIXTURE, () => {}, SMALL)
    const { nowNs } = recording.end
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: nowNs }), { minLength: 1, maxLength: 12 }), (cursors) => {
        for (const cursor of cursors) {
          recording.seek(cursor)
          expect(recording.scene).toEqual(sceneAt(cursor))
        }
      }),
      { numRuns: quickOr(10, 60) },
    )
    recording.close()
  })

  it('steps through every event and back again', async () => {
    const recording = await openRecording(FIXTURE, () => {}, SMALL)
    const times = [...new Set(events.map(({ time }) => time))].sort((a, b) => a - b)
    for (const time of [...times, ...times.toReversed()]) {
      recording.seek(time)
      expect(recording.scene).toEqual(sceneAt(time))
      recording.seek(time - 1)
      expect(recording.scene).toEqual(sceneAt(time - 1))
    }
    recording.close()
  })

  it('clamps a seek to its beginning and end', async () => {
    const recording = await openRecording(FIXTURE)
    recording.seek(Number.MAX_SAFE_INTEGER)
    expect(recording.scene).toEqual(recording.end)
    recording.seek(-5)
    expect(recording.scene).toEqual(emptyScene('raft', ['n1', 'n2', 'n3']))
    recording.close()
  })

  it('skips and counts a torn last line and lines that are not events', async () => {
    const whole = lines.slice(0, 30).join('\n')
    const strange = ['', 'no json', '[]', '{"type":"node"}', '{"time":1e9,"type":"faces"}', `${lines[30]?.slice(0, 40)}`].join('\n')
    const [torn, sound] = [await openRecording(file('torn', whole + strange)), await openRecording(file('sound', whole))]
    expect(torn.end).toEqual(sound.end)
    expect(torn.left).toEqual({ lines: 5, landmarks: 0 })
    torn.seek(torn.end.nowNs)
    expect(torn.scene).toEqual(sound.end)
    torn.close()
    sound.close()
  })

  it('reads a last line without a newline, and gives an empty scene for an empty file', async () => {
    const recording = await openRecording(file('unended', lines.join('\n')))
    expect(recording.left.lines).toBe(0)
    expect(recording.end).toEqual(sceneAt(recording.end.nowNs))
    recording.close()
    const empty = await openRecording(file('empty', ''))
    empty.seek(1e9)
    expect(empty.scene).toEqual(emptyScene('', []))
    empty.close()
  })

  it('ignores events appended after it was opened', async () => {
    const path = join(folder, 'growing')
    copyFileSync(FIXTURE, path)
    const recording = await openRecording(path)
    const { end } = recording
    writeFileSync(path, `${readFileSync(FIXTURE, 'utf8')}{"time":9e12,"type":"note","text":"later"}\n`)
    recording.seek(9e12)
    expect(recording.scene).toEqual(end)
    recording.close()
  })

  it('finds the failure at the end of a soak run with more faults than the landmark limit', SLOW, async () => {
    const faults = Array.from({ length: 20_005 }, (_, i) => `{"time":${(i + 1) * 1e8},"type":"fault","command":"kill n1"}`)
    const found = {
      time: 9e12,
      type: 'check',
      name: 'linearizable',
      verdict: { verdict: 'invalid', why: 'x', witness: [], operations: 1, open: 0 },
    }
    const recording = await openRecording(file('soak', [lines[0], ...faults, JSON.stringify(found)].join('\n')))
    expect(recording.landmarks.at(-1)).toMatchObject({ kind: 'failure', atNs: 9e12 })
    expect(recording.left.landmarks).toBe(5)
    recording.close()
  })

  it('skips an overlong line and reads the lines after it', async () => {
    const long = `{"time":1,"type":"note","text":"${'x'.repeat(8_000_001)}"}`
    const recording = await openRecording(file('long', `${lines[0]}\n${long}\n${lines[1]}\n`))
    expect(recording.left.lines).toBe(1)
    expect(recording.end.nowNs).toBe(events[1]?.time)
    recording.close()
  })
})
