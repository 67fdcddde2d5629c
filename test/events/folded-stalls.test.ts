import { expect, test } from 'vitest'
import type { LabEvent } from '../../src/events/event-types.ts'
import { foldStalls } from '../../src/events/folded-stalls.ts'
import { readRecording } from '../../src/report/recording/run-folder-reader.ts'
import { TranscriptLog } from '../../src/tui/transcript/transcript-log.ts'
import { lastEventsOf } from '../../src/tui/views/node/node-events.ts'
import { runFolder } from '../report/run-folder-builder.ts'
import { drawn, raft } from '../tui/views/scene-fixtures.ts'

const stall = (time: number, ms: number): LabEvent => ({
  time,
  type: 'stall',
  text: `your computer was busy for ${ms} ms: n1`,
  ms,
  labMs: ms,
})
const note = (time: number): LabEvent => ({ time, type: 'note', text: 'n1 did something' })
const BUSY = [stall(1, 60), note(2), stall(3, 90), note(4), stall(5, 70), note(6)]

test('small stalls become one event in the place of the latest, also with other events between them', () => {
  expect(foldStalls(BUSY)).toMatchObject([note(2), note(4), { time: 5, type: 'stall', count: 3, ms: 90, sinceNs: 1 }, note(6)])
  expect(foldStalls([stall(1, 60), note(2)])).toEqual([stall(1, 60), note(2)])
})

test('a long stall is merged only with its neighbour, and a suspension never', () => {
  const suspended = { ...stall(5, 3000), stopped: true }
  const events = [stall(1, 1500), stall(2, 2000), note(3), stall(4, 1200), suspended]
  expect(foldStalls(events)).toMatchObject([{ count: 2, ms: 2000 }, note(3), stall(4, 1200), suspended])
  const transcript = new TranscriptLog()
  for (const event of events) transcript.addEvent(event, 0)
  expect(transcript.items).toHaveLength(4)
})

test("view 5, a node's last events and the report each have one such row", async () => {
  const scene = raft(3, { events: BUSY })
  expect(drawn('events', scene, { columns: 80, rows: 20 }).filter((row) => row.includes('busy'))).toHaveLength(1)
  const { story } = await readRecording(runFolder({ events: BUSY }))
  for (const events of [lastEventsOf('n1', scene, null, 10), story.told])
    expect(events.map(({ type }) => type)).toEqual(['note', 'note', 'stall', 'note'])
})
