import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { followHistory } from '../../../src/report/recording/history-follower.ts'
import { toShownOperations } from '../../../src/report/recording/operation-pairing.ts'

const folder = mkdtempSync(join(tmpdir(), 'history-follower-'))
const file = join(folder, 'history.jsonl')
afterAll(() => rmSync(folder, { recursive: true }))

it('reads lines that span several reads, and keeps an unanswered operation', async () => {
  const events = Array.from(
    { length: 201 },
    (_, time): HistoryEvent => ({ process: 0, type: time % 2 === 0 ? 'invoke' : 'ok', f: 'put', key: 'é'.repeat(500), value: 'v', time }),
  )
  writeFileSync(file, '')
  const reading = followHistory(folder, Promise.resolve())
  appendFileSync(file, events.map((event) => `${JSON.stringify(event)}\n`).join(''))
  expect(await reading).toEqual(toShownOperations(events).map(({ confirmed, ...ofHistory }) => ofHistory))
})

it.each(['not JSON\n', '{"process":0'])('leaves the damaged history %j to the ordinary reader', async (text) => {
  writeFileSync(file, text)
  expect(await followHistory(folder, Promise.resolve())).toBeNull()
})
