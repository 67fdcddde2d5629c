/** Compares the times of the space-time diagram with those that the lab records in its history. */

import { expect, it } from 'vitest'
import { drawnRunOf } from '../../../src/browser-lab/diagram/drawn-run.ts'
import { EventLog } from '../../../src/browser-lab/diagram/event-log.ts'
import { describeDiagram } from '../../../src/browser-lab/ui/diagram/describe-diagram.ts'
import { deepOnly } from '../../depth.ts'
import { withRun } from './node-runs.ts'

const WHOLE_RUN = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY }
const ROOM = { processes: ['c0', 'n1', 'n2', 'n3'], width: 600, whenWidth: 60, fontPx: 14 }

/** A line that ends with `&` is not waited for. */
function play(lines: readonly string[]) {
  return withRun({ mode: 'raft', settings: { nodes: '3' } }, async (run) => {
    const log = new EventLog(run)
    const recordedMs: number[] = []
    const tick = async () => {
      await run.tick()
      log.endTick()
    }
    const give = async (line: string) => {
      let isPending = !line.endsWith('&')
      void run.command(line.replace(' &', '')).answer.then(
        () => (isPending = false),
        () => {},
      )
      do await tick()
      while (isPending)
    }
    for (const line of ['speed 1/5', 'reset', 'speed 1', 'expect healthy within 10s']) await give(line)
    log.take()
    run.lab.run.history.recorder.listen(({ client, time }) => client === 'c0' && recordedMs.push(time / 1e6))
    for (const line of lines) await give(line)
    const drawn = drawnRunOf(log.take(), WHOLE_RUN, false)
    const { events } = describeDiagram({ ...ROOM, run: drawn, views: [], shownMs: run.nowMs, chosen: undefined })
    const operations = drawn.steps.filter(({ kind }) => kind === 'invoke' || kind === 'complete')
    const pauses = events.flatMap(({ when }) => (when === null ? [] : Number.parseFloat(when)))
    return { recordedMs, drawnMs: operations.map(({ labMs }) => labMs), pauses }
  })
}

it.each([
  ...deepOnly(['at speed 1', ['get a', 'wait 2s', 'get a']]),
  ['in slow motion', ['speed 1/20', 'get a', 'wait 2s', 'get a']],
  ['across changes of speed', ['speed 1/100', 'get a', 'speed 1', 'wait 1800ms', 'speed 1/5', 'get a']],
  ...deepOnly(['in steps', ['speed 0', 'get a &', 'step 20', 'get a &', 'step 20']]),
])("has the lab's times %s", async (_, lines) => {
  const { recordedMs, drawnMs, pauses } = await play(lines)
  expect(recordedMs).toHaveLength(4)
  expect(drawnMs).toEqual(recordedMs.map((ms) => expect.closeTo(ms, 0)))
  expect(pauses).toEqual([Number(((recordedMs[2] - recordedMs[1]) / 1_000).toFixed(1))])
})
