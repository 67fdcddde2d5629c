/** Each command that opens a run folder or a result refuses one of a newer format, and names the file. */
import { expect, test } from 'vitest'
import { EVENTS_FORMAT, EVENTS_HEADER } from '../../src/events/stored/event-format.ts'
import { RESULT_FORMAT } from '../../src/report/formats/json.ts'
import { runFolder, started } from '../report/run-folder-builder.ts'
import { freshFolder, runBuilt } from './built-cli-runner.ts'

const NEWER = {
  'events.jsonl': { events: [{ ...EVENTS_HEADER, format: EVENTS_FORMAT + 1 }, started()] },
  'result.json': { events: [EVENTS_HEADER, started()], result: { format: RESULT_FORMAT + 1 } },
}

test.each([
  ['--resume RUN', 'events.jsonl'],
  ['minimise RUN', 'events.jsonl'],
  ['replay RUN --once', 'events.jsonl'],
  ['clocks RUN n1:1 n2:1', 'events.jsonl'],
  ['report RUN', 'events.jsonl'],
  ['minimise RUN', 'result.json'],
  ['report RUN', 'result.json'],
  ['join RUN', 'result.json'],
])('%s refuses a newer %s', async (command, file) => {
  const folder = runFolder(NEWER[file])
  const args = command.split(' ').map((word) => (word === 'RUN' ? folder : word))
  const { code, err } = await runBuilt(args, '', freshFolder())
  expect([code, err]).toEqual([2, expect.stringContaining(`${file} has format`)])
})
