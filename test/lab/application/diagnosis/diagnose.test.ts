import { describe, expect, it } from 'vitest'
import { withDiagnoses } from '../../../../src/lab/application/diagnosis/diagnose.ts'

const SECOND = 1e9
const END = 30 * SECOND
let position = 0

/** `answer` is `ok`, `waits`, or an HTTP status with a text. */
function write(atSeconds, answer, seconds = 0.01) {
  const invoke = { time: atSeconds * SECOND, value: String(100 + ++position) }
  const time = invoke.time + seconds * SECOND
  if (answer === 'waits') return { begin: position, outcome: 'info', invoke, completion: null }
  if (answer === 'ok') return { begin: position, outcome: 'ok', invoke, completion: { time } }
  return {
    begin: position,
    outcome: 'info',
    invoke,
    completion: { time, error: `http-${answer.slice(0, 3)}`, facts: { answer: answer.slice(4) } },
  }
}

const server = (id, use) => ({
  id,
  isPrimary: false,
  wasPrimary: false,
  isSilent: false,
  open: 0,
  connectedNs: 0,
  sentNs: 0,
  answeredNs: 0,
  ...use,
})
const primary = (use) => server('n2', { isPrimary: true, ...use })
const busy = { open: 1, connectedNs: 11 * SECOND, sentNs: END - 2, answeredNs: END - 1 }
const line = (atSeconds, text, isError = true) => ({ time: atSeconds * SECOND, copy: 'a1', text, shape: text, isError })
const good = Array.from({ length: 25 }, (_, at) => write(5 + at / 10, 'ok'))
const failing = (text) => [...good, write(10, `500 ${text}`), write(29, `500 ${text}`)]
const hanging = [...good, write(10, 'waits')]

function resultOf(evidence, suite = {}) {
  return withDiagnoses(
    { cases: [{ status: 'failed' }], checks: [], verdicts: [], incidents: [], cut: 'none', recovered: 'no', cure: 'auto', ...suite },
    {
      ...{ endNs: END, lastFault: 'kill primary', request: { method: 'POST', path: '/orders/{id}' }, servers: [primary(busy)] },
      ...{
        writes: good,
        lost: [],
        unreplicated: [],
        doubled: [],
        log: [],
        servesRead: false,
        hasWorker: false,
        isPooled: false,
        ...evidence,
      },
    },
  )
}
const causesOf = (evidence, suite) => (resultOf(evidence, suite).diagnoses ?? []).map(({ cause }) => cause)
const violating = (name) => ({ recovered: 'yes', verdicts: [{ name, verdict: 'invalid' }] })

describe('writes that do not recover', () => {
  const silent = server('n1', { isSilent: true, wasPrimary: true, open: 2 })
  it.each([
    ['silent-server', { writes: hanging, servers: [silent, primary()] }],
    ['silent-server', { writes: failing('timeout exceeded when trying to connect'), servers: [silent, primary()] }],
    ['timeout-keeps-connection', { writes: failing('Command timed out'), servers: [silent, primary()] }],
    ['read-only', { writes: failing('cannot execute INSERT in a read-only transaction') }],
    ['read-only', { writes: failing('oops'), log: [line(29, "READONLY You can't write")] }],
    ['read-only', { writes: failing('oops'), servers: [server('n1', { ...busy, wasPrimary: true }), primary()] }],
    ['exhausted-pool', { writes: failing('QueuePool limit of size 5 overflow 10 reached') }],
    ['exhausted-pool', { writes: [...good, write(10, '500 Timeout acquiring a connection', 12), write(22, 'waits')] }],
    ['exhausted-pool', { writes: hanging, isPooled: true, servers: [primary()] }],
    ['forgotten-request', { writes: [...hanging, write(29, 'ok')] }],
    ['forgotten-request', { writes: hanging, isPooled: true, servesRead: true, servers: [primary()] }],
    ['no-reconnect', { writes: hanging, servers: [{ ...silent, open: 0 }, primary()] }],
    ['no-reconnect', { writes: failing('Connection is closed.'), servers: [primary()] }],
    ['uncaught-in-client', { writes: hanging, servers: [primary()], log: [line(10, 'uncaughtException: Socket closed')] }],
    ['stuck-client', { writes: hanging }],
    ['broken-connection', { writes: failing('Client has encountered a connection error and is not queryable') }],
    ['broken-connection', { writes: failing('Client is not queryable'), isPooled: true, servers: [primary()] }],
    ['lost-session', { writes: failing('NOSCRIPT No matching script') }],
    ['needs-login', { writes: [...good, write(29, '401 no session')] }],
  ])('names the cause %s (%#)', (cause, evidence) => expect(causesOf(evidence)).toEqual([cause]))

  it.each([
    ['errors that it does not know', { writes: failing('oops') }],
    ['a read-only error that has ended', { writes: failing('oops'), log: [line(11, 'READONLY')] }],
    ['reads from a replica', { writes: failing('oops'), servers: [server('n3', busy), primary(busy)] }],
    ['a request that waits at the primary', { writes: hanging, isPooled: true, servers: [primary({ ...busy, sentNs: END })] }],
    ['a primary that is still away', { writes: failing('oops'), servers: [primary({ isSilent: true })] }],
  ])('does not guess at %s', (_, evidence) => expect(causesOf(evidence)).toEqual(['unexplained']))

  it.each([
    ['still-starting', [write(1, '503 starting up')]],
    ['fails-without-fault', [write(1, '500 no such table')]],
    ['wrong-request', [write(1, '404 not found')]],
    ['needs-login', [write(1, '401 wrong token')]],
    ['rate-limited', [write(1, 'ok'), write(2, '429 too many requests')]],
  ])('names the cause %s before any fault', (cause, writes) => {
    expect(causesOf({ writes, lastFault: null, endNs: 3 * SECOND })).toEqual([cause])
  })

  it('counts a write whose short timeout has passed as hanging', () => {
    const timedOut = { ...write(27, 'waits'), completion: { time: 29 * SECOND, error: 'timeout' } }
    expect(causesOf({ writes: [...good, timedOut] })).toEqual(['stuck-client'])
  })

  it('names the cause if a single write has ended the lab before its load', () => {
    const evidence = { writes: [write(1, '503 starting up')], lastFault: null, endNs: 2 * SECOND }
    expect(causesOf(evidence, { recovered: 'unknown' })).toEqual(['still-starting'])
  })

  it('quotes the write that waits, and the errors since the last good period, each once', () => {
    const writes = [...good, write(9, '503 harmless'), write(10, 'waits'), write(29, 'ok')]
    const log = [line(1, 'old error'), line(8, 'reset'), line(9, 'reset'), line(12, 'a request', false), line(31, 'after the end')]
    const [{ request, log: quoted }] = resultOf({ writes, log }).diagnoses
    expect(request).toContain(`POST /orders/${writes.at(-2).invoke.value},`)
    expect(quoted).toEqual(['8.000s a1: reset'])
  })
})

describe('a crash', () => {
  const crashed = { incidents: [{ kind: 'death', text: 'a1 crashed', explained: null, lastFault: 'kill primary' }] }
  it.each([
    ['unhandled-event', { code: 1 }, "throw er; // Unhandled 'error' event"],
    ['cannot-connect', { code: 1 }, 'Error: connect ECONNREFUSED'],
    ['uncaught-error', { code: 1, error: 'Error: read ECONNRESET' }, 'handled: connect ECONNREFUSED'],
    ['clean-exit', { code: 0 }, 'bye'],
    ['uncaught-error', { code: 1 }, 'TypeError: socket is null'],
  ])('has the cause %s, which also explains the failed writes', (cause, exit, output) => {
    expect(
      causesOf({ writes: failing('oops'), crashNs: 10 * SECOND, crash: { lastLines: [], ...exit }, log: [line(10, output)] }, crashed),
    ).toEqual([cause])
  })
})

it.each([
  ['early-answer', 'nothing-lost', { lost: [good[3]] }],
  ['early-answer', 'nothing-lost', { lost: good.slice(3), unreplicated: [good[3]] }],
  ['not-replicated', 'nothing-lost', { lost: [good[3]], unreplicated: [good[3]] }],
  ['not-stored', 'nothing-lost', { lost: [good[3]], lastFault: null }],
  ['retried', 'no-duplicates', { doubled: [good[3]] }],
  ['job-repeated', 'no-duplicates', { doubled: [good[3]], hasWorker: true }],
  ['job-dropped', 'work-completes', { lost: [good[3]] }],
  ['worker-stopped', 'work-completes', { lost: good.slice(3) }],
  ['worker-stopped', 'work-completes', { stalled: good[3] }],
  ['worker-on-silent-server', 'work-completes', { stalled: good[3], servers: [server('n1', { isSilent: true, open: 1 })] }],
])('names the cause %s for a violation of %s', (cause, check, evidence) => {
  const { diagnoses } = resultOf(evidence, violating(check))
  expect(diagnoses).toMatchObject([{ cause, request: expect.stringContaining(`/orders/${good[3].invoke.value},`) }])
})

it("resolves `cure: auto`, keeps a lab's own cure, and blames no application whose writes recovered", () => {
  const { cure, diagnoses } = resultOf({ writes: hanging })
  expect(cure).toBe(diagnoses[0].cure)
  expect(resultOf({ writes: hanging }, { cure: 'mine' })).toMatchObject({ cure: 'mine', diagnoses })
  const recovered = resultOf({ writes: failing('oops') }, { recovered: 'yes' })
  expect([recovered.cure, recovered.diagnoses]).toEqual(['', undefined])
})
