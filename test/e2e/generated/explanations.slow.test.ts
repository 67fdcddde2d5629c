/** Generates labs with one or two faults, and compares the data of each request's explanation with itself and with the client's result. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { explainRequest } from '../../../src/lab/why/explain-request.ts'
import type { Explanation } from '../../../src/lab/why/explanation.ts'
import { type ChosenRequest, requestsOfUser } from '../../../src/lab/why/request-choice.ts'
import { recordOfRun } from '../../../src/lab/why/run-record.ts'
import { NOTICEABLE_NS, type TimeShare } from '../../../src/lab/why/time-spent.ts'
import { deepOnly, repetitions } from '../../depth.ts'
import { give, withRun } from '../browser-lab/node-runs.ts'

/** A longer wait at a process has a cause. */
const BLAME_NS = 150e6
const NODES = ['n1', 'n2', 'n3']

const some = fc.subarray(NODES, { minLength: 1, maxLength: 2 }).map((ids) => ids.join(' '))
const impairment = fc.constantFrom('loss=100%', 'loss=40%', 'delay=60ms', 'delay=400ms', 'corrupt=100%', 'dup=50%')
const fault = fc.oneof(
  fc.tuple(fc.constantFrom('kill', 'sleep', 'isolate'), some).map((words) => [words.join(' ')]),
  some.map((ids) => [`wipe ${ids}`, `restart ${ids}`]),
  fc.tuple(some, fc.constantFrom('slow=200ms', 'slow=4s', 'full')).map(([ids, how]) => [`disk ${ids} ${how}`]),
  fc.tuple(some, fc.constantFrom('rest', 'c0'), impairment).map(([ids, other, how]) => [`link ${ids} | ${other} ${how}`]),
  fc.tuple(some, fc.constantFrom('rest', 'c0')).map(([ids, other]) => [`cut ${ids} -> ${other}`]),
  some.map((ids) => [`partition ${ids} | rest`]),
)
const plan = fc.record({
  faults: fc.array(fault, { minLength: 1, maxLength: 2 }),
  pause: fc.constantFrom('10ms', '1s'),
  hasZones: fc.constantFrom(false, false, true),
})

function explanationsOf(mode: string, { faults, pause, hasZones }) {
  return withRun(
    { mode, settings: { nodes: mode === 'sharded' ? '6' : '3', ...(hasZones && { zones: '3', 'zone-delay': '20ms' }) } },
    async (run) => {
      for (const line of ['put a 1', ...faults.flat(), `wait ${pause}`, 'put a 2 timeout=1s', 'get a timeout=1s', 'wait 500ms'])
        await give(run, line)
      const record = recordOfRun(run.lab.run)
      const requests = requestsOfUser(record.mode, run.lab.run.record.requests.all, record.nowNs).slice(1)
      let isPending = true
      const explained = Promise.all(
        requests.map(async (request) => ({ request, explanation: await explainRequest(record, request) })),
      ).finally(() => {
        isPending = false
      })
      while (isPending) await run.tick()
      return explained
    },
  )
}

/** Returns the names of the properties that the explanation breaks. */
function breaches(request: ChosenRequest, { rows, reason, shares, quotes, faults }: Explanation): string[] {
  const { client, beginNs, endNs, isServed } = request
  const own = rows.filter(({ isCertain }) => isCertain)
  const inTime = own.filter(({ kind }) => kind === 'arrived' || kind === 'delayed')
  const came = (from: string, to: string) => inTime.some((row) => row.from.includes(from) && row.to.includes(to))
  const fromClient = own.filter(({ from, label }) => from.includes(client) && label !== 'map-wanted')
  const toClient = own.filter(({ to }) => to.includes(client))
  const processes = [...new Set(rows.flatMap(({ from, to }) => [...from, ...to]))]
  const hasFault = (id: string) =>
    faults.some(({ fault }) =>
      'node' in fault ? fault.node === id : [...NODES, ...processes].some((other) => fault.covers(id, other) || fault.covers(other, id)),
    )
  const reasonsOf = (id: string) => quotes.filter(({ nodes }) => nodes.includes(id))
  const awaitedBy = (id: string) => [
    ...own.filter(({ from }) => from.includes(id)).flatMap(({ to }) => to),
    ...reasonsOf(id).flatMap(({ reason }) => reason.from ?? []),
    // A process whose reason is about the whole cluster, such as the monitor, holds up every server.
    ...quotes.filter(({ reason }) => reason.about.kind === 'cluster').flatMap(({ nodes }) => nodes),
  ]
  const isExplained = (id: string) => {
    const chain = new Set([id])
    for (const waiter of chain) for (const other of awaitedBy(waiter)) if (other !== client) chain.add(other)
    return [...chain].some(hasFault)
  }
  // A share of a node is about a part of the request's time, so a reply may follow it. That of the client's wait lasts to the end.
  const hasReplied = (id: string, { kind, nodes }: TimeShare) => {
    const replies = inTime.filter(({ from, to }) => from.includes(id) && nodes.every((node) => to.includes(node)))
    return replies.some(({ atNs, transitNs }) => kind === 'answer' || atNs + transitNs < beginNs + NOTICEABLE_NS / 2)
  }
  const holdsForCode = {
    'not-sent': fromClient.length === 0,
    'not-delivered': fromClient.length > 0 && !fromClient.some((row) => inTime.includes(row)),
    'answer-missed': toClient.some((row) => !inTime.includes(row)),
    refused: toClient.some((row) => inTime.includes(row)),
    answered: reason.answeredBy !== undefined,
  }
  const properties = {
    codeAgreesWithRows: holdsForCode[reason.code] ?? !isServed,
    missingRepliesHaveNoRow: shares.every((share) => share.ns <= NOTICEABLE_NS || !share.missed.some((id) => hasReplied(id, share))),
    answererAnswered: reason.answeredBy === undefined || came(reason.answeredBy, client),
    servedIsNoRefusal: !isServed || toClient.some(({ from, label }) => from.includes(reason.answeredBy) && !/refus|unmet/.test(label)),
    blameHasCause: shares.every(({ ns, nodes }) => ns < BLAME_NS || nodes.length === 0 || nodes.some(isExplained)),
    timesAddUp:
      own.length === 0 || (shares.every(({ ns }) => ns > 0) && Math.abs(shares.reduce((sum, { ns }) => sum + ns, beginNs) - endNs) < 1e3),
  }
  return Object.keys(properties).filter((name) => !properties[name])
}

it.each(['raft', 'dynamo', ...deepOnly('primary', 'sharded')])('no explanation in %s mode is wrong', { timeout: 600_000 }, async (mode) => {
  await fc.assert(
    fc.asyncProperty(fc.noShrink(plan), async (given) => {
      const explained = await explanationsOf(mode, given)
      expect(explained).toHaveLength(2)
      for (const { request, explanation } of explained) expect(breaches(request, explanation), JSON.stringify(explanation)).toEqual([])
    }),
    { numRuns: repetitions(3, 60) },
  )
})

it('finds each kind of wrong explanation', async () => {
  const [{ request, explanation }] = await explanationsOf('raft', { faults: [], pause: '10ms', hasZones: false })
  const after = (change: Partial<Explanation>) => breaches(request, { ...explanation, ...change })
  expect(after({})).toEqual([])
  expect(after({ reason: { ...explanation.reason, answeredBy: 'n9' } })).toContain('answererAnswered')
  expect(after({ reason: { ...explanation.reason, code: 'not-sent' } })).toEqual(['codeAgreesWithRows'])
  const slowLeader = { kind: 'node', nodes: [explanation.reason.answeredBy], ns: 1e9, missed: NODES } as const
  const excuse = { nodes: slowLeader.nodes, reason: { about: { kind: 'cluster' }, code: 'busy', decision: 'waits' } } as const
  expect(after({ shares: [slowLeader], quotes: [excuse] })).toContain('blameHasCause')
  expect(after({ shares: [slowLeader], quotes: [] })).toEqual(['missingRepliesHaveNoRow', 'blameHasCause', 'timesAddUp'])
})
