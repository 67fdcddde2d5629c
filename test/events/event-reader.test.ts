/** The reader of events.jsonl migrates format 1, passes today's format on unchanged, and refuses a newer one. */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { EVENTS_FORMAT, EVENTS_HEADER } from '../../src/events/stored/event-format.ts'
import { collectEvents, readEvents } from '../../src/events/stored/event-reader.ts'
import { EventStream } from '../../src/lab/run/recording/event-stream.ts'
import { runFolder, started } from '../report/run-folder-builder.ts'

const read = (events) => collectEvents(runFolder({ events }), () => true)
const link = (words: string) => ({ from: 'n1', to: 'n2', cut: false, words })
const answerOfSet = (status: string) => ({ time: 1, type: 'answer', command: 'set r=1 w=3', author: 'person', answer: { status, ms: 0 } })

const MIGRATIONS = [
  [{ type: 'stall', ms: 80 }, { labMs: 80 }],
  [{ type: 'fault', text: 'chaos: killed n1', command: 'kill n1' }, { author: 'chaos' }],
  [
    { type: 'undone', text: 'n2 woke' },
    { author: 'person', command: 'wake n2' },
  ],
  [{ type: 'undone', command: 'undo kill n1' }, { resolved: 'undo' }],
  [
    { type: 'links', bent: ['held, 5 ms', '5 ms, 100 % loss', '10 % loss'].map(link) },
    { bent: [{ held: true }, { held: false, loss: 1 }, { held: false }] },
  ],
  [started({ driver: 'redis', settings: { app: 'node app.js SECRET', 'app-dir': '.' } }), { maskedSettings: ['app'] }],
]

test.each(MIGRATIONS)('an event of format 1 gets the fields of today: %j', async (fields, added) => {
  const event = { time: 1, ...fields }
  expect(await read([event])).toMatchObject([added])
  expect(await read([EVENTS_HEADER, event])).toEqual([event])
})

test('a `set` of format 1 becomes setting events, unless it failed or the run has its own', async () => {
  const settingsIn = async (events) => (await read(events)).filter(({ type }) => type === 'setting').map(({ name, value }) => [name, value])
  expect(await settingsIn([answerOfSet('ok')])).toEqual([
    ['r', '1'],
    ['w', '3'],
  ])
  expect(await settingsIn([answerOfSet('refused')])).toEqual([])
  expect(await settingsIn([{ time: 1, type: 'setting', name: 'r', value: '1' }, answerOfSet('ok')])).toEqual([['r', '1']])
})

test('a run writes the header first, and the reader does not pass it on', async () => {
  const folder = runFolder({})
  const stream = new EventStream(join(folder, 'events.jsonl'), () => 5)
  stream.emit('note', 'one')
  await stream.close()
  const [header] = readFileSync(join(folder, 'events.jsonl'), 'utf8').split('\n')
  expect(JSON.parse(header)).toEqual({ time: 0, type: 'format', format: 2 })
  expect(await Array.fromAsync(readEvents(folder))).toEqual([{ time: 5, type: 'note', text: 'one' }])
})

test('a newer format is refused', async () => {
  await expect(read([{ ...EVENTS_HEADER, format: EVENTS_FORMAT + 1 }, started()])).rejects.toMatchObject({ code: 'usage' })
})

test('damaged lines are counted and left out', async () => {
  const skipped = { lines: 0 }
  const folder = runFolder({ events: [EVENTS_HEADER, { time: 1, type: 'speed' }, started()], torn: '{"time":2,' })
  expect([await Array.fromAsync(readEvents(folder, skipped)), skipped.lines]).toEqual([[started()], 2])
})

test('every event that a release has stored is read, with all its fields', async () => {
  const files = globSync('test/fixtures/releases/*/stored/*/events.jsonl')
  expect(files.length).toBeGreaterThan(20)
  for (const file of files) {
    const lines = readFileSync(file, 'utf8').trim().split('\n')
    const events = lines.map((line) => JSON.parse(line)).filter(({ type }) => type !== 'format')
    expect(await Array.fromAsync(readEvents(dirname(file))), file).toMatchObject(events)
  }
})
