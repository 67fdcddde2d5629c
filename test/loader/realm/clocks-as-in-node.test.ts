import { describe, expect, it } from 'vitest'
import { everyNth } from '../../quick-tier.ts'
import { itMatchesNode, type Program, resultInRole } from './same-as-node.ts'

const IN_BOTH_ROLES: readonly Program[] = [
  [
    'Date and its subclasses',
    `class Day extends Date { get day() { return this.getUTCDate() } }
    const date = new Date(0), isNow = (one) => Math.abs(one - Date.now()) < 60_000
    return [date.constructor === Date, new Day(0).constructor === Day, new Day(0).day, new Day() instanceof Date, date instanceof Day,
      [new Day(), Day.now(), new date.constructor(), date.constructor.now(), Date.parse(Date())].map(isNow), Date.name, Date.length,
      Object.keys(date), require('util').isDeepStrictEqual(date, new Date(0)), require('util').inspect(date)]`,
  ],
  [
    'Intl without a date',
    `const options = { year: 'numeric' }, year = String(new Date().getFullYear())
    class Years extends Intl.DateTimeFormat {}
    return [new Intl.DateTimeFormat('en', options), Intl.DateTimeFormat('en', options), new Years('en', options)].map((one) => [
      one.format() === year, one.formatToParts()[0].value === year, [1e10].map(one.format), one.format === one.format,
      one instanceof Intl.DateTimeFormat, one.constructor === Intl.DateTimeFormat, new Intl.NumberFormat('en').format(1000)])`,
  ],
  [
    'Temporal.Now, where Node has it',
    `if (typeof Temporal === 'undefined') return 'absent'
    const { Now } = Temporal, zoned = Now.zonedDateTimeISO('Asia/Tokyo')
    return [Math.abs(Now.instant().epochMilliseconds - Date.now()) < 60_000, Now.instant() instanceof Temporal.Instant, zoned.timeZoneId,
      Now.timeZoneId(), Now.zonedDateTimeISO().timeZoneId, Now.plainDateISO('UTC').year === new Date().getUTCFullYear(), String(Now),
      [Now.plainDateTimeISO(), Now.plainTimeISO()].map((one) => one[Symbol.toStringTag]), Object.keys(Now)]`,
  ],
  [
    'events and their subclasses',
    `class Tick extends Event { constructor() { super('tick', { cancelable: true }) } }
    const target = new EventTarget(), seen = [], controller = new AbortController()
    target.addEventListener('tick', (event) => seen.push(event instanceof Tick, event instanceof Event, event.cancelable))
    target.dispatchEvent(new Tick())
    controller.signal.onabort = (event) => seen.push(event.type, event instanceof Event, controller.signal.reason)
    controller.abort('why')
    return [seen, new Event('a').constructor === Event, new Tick().constructor === Tick, new Event('a') instanceof Tick, Event.name,
      Event.AT_TARGET, new CustomEvent('a', { detail: 1 }).detail, new MessageEvent('a', { data: 2 }) instanceof Event,
      controller instanceof AbortController, controller.signal instanceof AbortSignal, Object.keys(controller.signal)]`,
  ],
  [
    'marks and measures',
    `const { performance: same, PerformanceMark, PerformanceEntry } = require('perf_hooks')
    const mark = performance.mark('b', { startTime: 30, detail: { a: [1] } })
    performance.mark('a', { startTime: 10 })
    for (const args of [['a', 'b'], [undefined, 'b'], [{ start: 'a', duration: 5, detail: 1 }], [{ end: 'b', duration: 5 }], [{ start: 1, end: 2 }]])
      performance.measure('m', ...args)
    const all = [performance.getEntries(), performance.getEntriesByName('a'), performance.getEntriesByType('measure').length]
    performance.clearMarks('a')
    performance.clearMeasures()
    const errors = [() => performance.measure('m', 'a'), () => performance.mark('c', { startTime: -1 }),
      () => performance.measure('m', { start: 1, end: 2, duration: 1 })].map((call) => { try { call() } catch (error) { return error.code } })
    return [all, errors, performance.getEntries(), same === performance, mark instanceof PerformanceMark, mark instanceof PerformanceEntry]`,
  ],
]

describe.each(everyNth(2, ['object', 'plain'] as const))('the clock of a role of kind %s', (kind) => {
  itMatchesNode(IN_BOTH_ROLES, kind)

  it("gives a mark the node's time", async () => {
    const body = "return [performance.mark('a').startTime - me.now, Math.round(performance.timeOrigin + performance.now() - me.wall)]"
    expect(await resultInRole(body, kind)).toEqual([0, 0])
  })
})

describe('the timeline of an object role', () => {
  itMatchesNode([
    [
      'PerformanceObserver',
      `const seen = [], names = (list) => list.getEntries().map(({ name, entryType }) => name + ' ' + entryType)
      performance.mark('early')
      const observer = new PerformanceObserver((list, self) => seen.push([names(list), self === observer]))
      observer.observe({ type: 'mark', buffered: true })
      observer.observe({ type: 'function' })
      performance.mark('a')
      performance.measure('m')
      seen.push(performance.timerify(function add(a) { return a + 1 })(1))
      while (seen.length < 2) await sleep(1)
      observer.disconnect()
      performance.mark('b')
      await sleep(5)
      return [seen, PerformanceObserver === require('perf_hooks').PerformanceObserver]`,
    ],
    [
      'monitorEventLoopDelay',
      `const delay = require('perf_hooks').monitorEventLoopDelay()
      return [delay.enable(), delay.enable(), delay.disable(), delay.max, delay.percentile(99)]`,
    ],
    ['a replaced Date.now', 'const { now } = Date; Date.now = () => 5; const read = Date.now(); Date.now = now; return read'],
  ])

  it('an event keeps the time at which it was made', async () => {
    const body = `const events = [], controller = new AbortController(), { port1, port2 } = new MessageChannel()
      const keep = (event) => events.push([event, me.now])
      for (const signal of [controller.signal, AbortSignal.any([controller.signal]), AbortSignal.timeout(20)]) signal.onabort = keep
      port2.onmessage = keep
      await sleep(10)
      controller.abort(); port1.postMessage(1); keep(new Event('a'))
      await sleep(500)
      return events.map(([event, madeAt]) => event.timeStamp - madeAt)`
    expect(await resultInRole(body)).toEqual([0, 0, 0, 0, 0])
  })

  it("measures on the node's clock", async () => {
    const body = `const start = me.now; performance.mark('a'); await sleep(500)
      return [performance.measure('m', 'a').duration - (me.now - start), me.now - start >= 500]`
    expect(await resultInRole(body)).toEqual([0, true])
  })
})
