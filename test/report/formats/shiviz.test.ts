import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { stampedEventOfMessage } from '../../../src/events/causality/stamped-events.ts'
import type { MessageRecord } from '../../../src/events/event-types.ts'
import { SHIVIZ_REGEX, shivizLog } from '../../../src/report/formats/shiviz.ts'

const sent = (atUs: number, from: string, to: string, stamp: string, fate = 'passed'): MessageRecord => [
  atUs,
  from,
  to,
  'append',
  fate,
  5,
  stamp,
]

type Events = readonly { host: string; clock: Readonly<Record<string, number>>; event: string }[]

/** Parses a file as ShiViz parses an upload: line 1 is the regular expression (anchored), line 2 the delimiter, and the rest the log. */
function uploaded(file: string): Events {
  const [expression, delimiter, ...log] = file.split('\n')
  expect(delimiter).toBe('')
  return read(log.join('\n'), `^${expression}$`)
}

/** Parses a log as ShiViz does: matches `expression` over the whole text and applies ShiViz's rules for each host's vector clocks. */
function read(log: string, expression: string): Events {
  const events = [...log.matchAll(new RegExp(expression, 'gm'))].map(({ groups }) => ({
    host: groups?.host ?? '',
    clock: JSON.parse(groups?.clock ?? '') as Record<string, number>,
    event: groups?.event ?? '',
  }))
  const counts = new Map<string, number>()
  for (const { host } of events) counts.set(host, (counts.get(host) ?? 0) + 1)
  for (const host of counts.keys()) {
    const own = events.flatMap((event) => (event.host === host ? [event.clock[host] ?? 0] : [])).sort((a, b) => a - b)
    expect(own, 'an own entry begins at 1 and grows by one').toEqual(own.map((_, i) => i + 1))
  }
  for (const { clock } of events)
    for (const [host, count] of Object.entries(clock)) {
      expect(count).toBeGreaterThan(0)
      expect(count, `${host} has so many events`).toBeLessThanOrEqual(counts.get(host) ?? 0)
    }
  return events
}

it('produces a valid ShiViz log when only some events were recorded', () => {
  const records = [
    sent(10, 'n1', 'n2', '40 n1:40 n2:7'),
    sent(20, 'n2', 'n3', '55 n2:12 n1:40'),
    sent(30, 'n1', 'n3', '60 n1:52 n2:11 c1:3', 'cut'),
    sent(40, 'n1', 'n2', '4 n1/2:4 n1:52'),
    sent(50, 'n3', 'n1', '90 n3:8 n1/2:4 n1:52 n2:12'),
  ]
  const file = shivizLog(records.flatMap((record) => stampedEventOfMessage(record) ?? []))
  expect(read(file, SHIVIZ_REGEX), 'pasted whole').toEqual(uploaded(file))
  expect(uploaded(file)).toEqual([
    { host: 'n1', clock: { n1: 1 }, event: 'append to n2 (n1:40)' },
    { host: 'n2', clock: { n2: 1, n1: 1 }, event: 'append to n3 (n2:12)' },
    { host: 'n1', clock: { n1: 2 }, event: 'append to n3, dropped (n1:52)' },
    { host: 'n1', clock: { n1: 3 }, event: 'append to n2 (n1/2:4)' },
    { host: 'n3', clock: { n3: 1, n1: 3, n2: 1 }, event: 'append to n1 (n3:8)' },
  ])
})

it('docs/guides/faults.md contains the ShiViz regex', () => {
  expect(readFileSync('docs/guides/faults.md', 'utf8')).toContain(`\n${SHIVIZ_REGEX}\n`)
})
