/** Tests the event file: it is written during the run, holds only complete lines, and loses nothing on close. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { EventStream } from '../../../src/lab/run/recording/event-stream.ts'
import { freshFolder } from '../real-lab.ts'

function stream(): { readonly events: EventStream; lines(): readonly string[] } {
  const path = join(freshFolder(), 'events.jsonl')
  let time = 0
  // The first line is the header.
  const lines = (): readonly string[] => readFileSync(path, 'utf8').split('\n').slice(1, -1)
  return { events: new EventStream(path, () => ++time), lines }
}

test('events are flushed to the file without a close, since the lab may be killed', async () => {
  const { events, lines } = stream()
  events.emit('note', 'one')
  events.emit('tempo', undefined, { ok: 3 })
  while (lines().length < 2) await pause(10)
  expect(lines().map((line) => JSON.parse(line))).toEqual([
    { time: 1, type: 'note', text: 'one' },
    { time: 2, type: 'tempo', ok: 3 },
  ])
  await events.close()
})

test('close flushes the remaining events in order, and later events are dropped', async () => {
  const { events, lines } = stream()
  const heard: unknown[] = []
  events.listen(({ n }) => heard.push(n))
  for (let n = 0; n < 20_000; n++) {
    events.emit('note', 'x'.repeat(100), { n })
    if (n % 5_000 === 0) await pause(0)
  }
  const closing = events.close()
  events.emit('note', 'too late')
  await Promise.all([closing, events.close()])
  expect(lines().map((line) => JSON.parse(line).n)).toEqual(Array.from({ length: 20_000 }, (_, n) => n))
  expect(heard).toHaveLength(20_000)
})

test('samples do not evict text events from the buffer of recent events', () => {
  const { events } = stream()
  events.emit('note', 'first')
  for (let i = 0; i < 6_000; i++) events.emit('traffic', undefined, { links: [] })
  expect(events.recent().map(({ text }) => text)).toEqual(['first'])
})
