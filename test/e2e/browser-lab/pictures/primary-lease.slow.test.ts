/** Looks at each frame that the page can play while the lease of a paused primary runs out, and at the diagram of that time. */
import { expect, test } from 'vitest'
import { drawnRunOf } from '../../../../src/browser-lab/diagram/drawn-run.ts'
import { EventLog } from '../../../../src/browser-lab/diagram/event-log.ts'
import { FineTrace } from '../../../../src/browser-lab/playback/fine-trace.ts'
import { withRun } from '../node-runs.ts'

const LEASE_MS = 3_000
/** An idle picture is drawn five times a second, from a status of the monitor that is up to one ping old. */
const MAX_LAG_MS = 320

function failover(setting: string) {
  const settings = { nodes: '3', panel: 'lease', lease: `${LEASE_MS}ms`, failover: setting }
  return withRun({ mode: 'primary', settings }, async (run) => {
    const [trace, log] = [new FineTrace(run), new EventLog(run)]
    const ask = async (...lines: string[]) => {
      for (const line of lines) {
        let status: string | undefined
        void run.command(line).answer.then((answer) => (status = answer.status))
        while (status === undefined) {
          await run.tick()
          trace.endTick()
          log.endTick()
        }
        expect(status, line).toBe('ok')
      }
    }
    await ask('expect healthy within 20s', 'wait 1s', 'sleep n1')
    const pausedMs = run.nowMs
    if (setting === 'manual') await ask('expect lease(v0) = 0 within 20s', 'wait 500ms', 'set failover=auto')
    await ask('expect primary = n2 within 20s', 'wait 500ms')
    const points = []
    for (let at = trace.indexAt(pausedMs); trace.point(at) !== undefined; at++) points.push(trace.point(at))
    const replacedMs = run.nowMs
    await ask('wake n1', 'expect role(n1) = backup within 20s', 'wait 500ms')
    return { points, pausedMs, replacedMs, endMs: run.nowMs, events: log.take() }
  })
}

function barOf({ picture }, id: string) {
  const row = picture.panels[0].rows.find(({ label }) => label.startsWith(id))
  const sizeOf = (items) => items.reduce((sum, { size }) => sum + size, 0)
  return row && { label: row.label, leftMs: (LEASE_MS * sizeOf(row.items.filter(({ tentative }) => !tentative))) / sizeOf(row.items) }
}

test.for(['auto', 'manual'])('with failover=%s, every frame has the lease to scale, and the diagram its end', async (setting) => {
  const { points, pausedMs, replacedMs, endMs, events } = await failover(setting)
  const [end, ...others] = events.filter(({ kind, holds }) => kind === 'condition' && holds)
  expect(others).toEqual([])
  expect(Math.abs(end.atMs - pausedMs - LEASE_MS)).toBeLessThan(MAX_LAG_MS)
  for (const point of points) {
    const { label, leftMs } = barOf(point, 'n1')
    expect(JSON.stringify(point.picture)).not.toMatch(/null|undefined|NaN|mistake/)
    expect(Math.abs(leftMs - Math.max(0, end.atMs - point.atMs))).toBeLessThan(MAX_LAG_MS)
    expect(Number(label.match(/\d\.\d/) ?? 0)).toBe(Math.ceil(leftMs / 100) / 10)
    if (barOf(point, 'n2') !== undefined) expect(leftMs).toBe(0)
    if (point.atMs > pausedMs + MAX_LAG_MS) expect(point.picture.nodes.n1.holds[0].style === 'bad').toBe(leftMs === 0)
  }
  expect(points.some((point) => barOf(point, 'n1').leftMs > 0 && barOf(point, 'n1').leftMs < LEASE_MS / 6)).toBe(true)
  expect(barOf(points.at(-1), 'n2').leftMs).toBeGreaterThan(LEASE_MS - MAX_LAG_MS)

  const stepsFrom = (fromMs: number) => drawnRunOf(events, { fromMs, untilMs: endMs }, false).steps.filter(({ text }) => text !== '')
  const orderFrom = (fromMs: number) =>
    stepsFrom(fromMs).map(({ kind, text, isElected }) => (text === end.text ? 'end' : isElected ? 'elected' : kind))
  expect(orderFrom(pausedMs).filter((kind) => kind !== 'fault')).toEqual(['sleep', 'end', 'elected', 'restart'])
  expect(orderFrom(replacedMs)).toEqual(['sleep', 'end', 'restart'])
  expect(orderFrom(endMs)).toEqual([])
})
