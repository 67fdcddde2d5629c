/** Tests that malformed lines in foreign or hand-edited run files are skipped and never prevent the page from being generated. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { parseSavedResult } from '../../../src/report/recording/result-reader.ts'
import { readRecording } from '../../../src/report/recording/run-folder-reader.ts'
import { block, check, suite } from '../result-fixtures.ts'
import { operation, runFolder, started } from '../run-folder-builder.ts'

const kept = { format: 1, kind: 'lab', status: 'passed', version: '0.1.0', node: 'v20', platform: 'linux x64', ...suite() }
const whole = JSON.parse(
  JSON.stringify({
    ...kept,
    checks: [check({ verdict: 'invalid', witness: operation(1, 2) as never, rows: [['a', 'b']], key: 'x' })],
    stalls: [{ time: 1, ms: 2, where: 'lab' }],
    incidents: [{ time: 1, kind: 'death', text: 'n1', explained: null }],
    hostLoss: [{ where: 'shim', datagrams: 1 }],
    verdicts: [{ name: 'linearizable', verdict: 'valid' }],
    earlier: ['/runs/1'],
  }),
)

const odd = {
  'no check': { checks: [null] },
  'a check without a witness': { checks: [{ ...check(), witness: undefined }] },
  'a witness of nobody': { checks: [check({ witness: [null] as never })] },
  'a witness whose client is a number': { checks: [check({ witness: [{ ...operation(1, 2)[0], client: 5 }] as never })] },
  'a table of anything': { checks: [check({ rows: [null] as never })] },
  'no case': { cases: [null] },
  'a case without commands': { cases: [{ ...block(), commands: undefined }] },
  'a command without an answer': { cases: [block({ commands: [{ line: 1 }] as never })] },
  'an incident without a text': { incidents: [{ time: 1, kind: 'death' }] },
  'no stall': { stalls: [7] },
  'no clusters before': { earlier: [null] },
  'no count': { operations: {} },
  'a setting that is an object': { settings: { preset: {} } },
}

describe('a result file of another format is ignored and the page still renders', () => {
  it('a result written by the runner is accepted', () => {
    expect([kept, whole].map((one) => parseSavedResult(JSON.stringify(one))?.status)).toEqual(['passed', 'passed'])
  })

  it.each(Object.entries(odd))('%s', async (_, changed) => {
    const folder = runFolder({ events: [started()], result: { ...kept, ...changed } })
    expect((await readRecording(folder)).result).toBeNull()
    expect(await renderPageWithinLimit(folder)).toContain('no result')
  })

  it('a result with an arbitrary value at any path is either rejected or well-typed', async () => {
    const paths = pathsIn(whole)
    const value = fc.constantFrom<unknown>(null, 5, 'x', [], {}, [null], [5], true)
    await fc.assert(
      fc.property(fc.constantFrom(...paths), value, (path, given) => {
        const changed = structuredClone(whole)
        const holder = path.slice(0, -1).reduce<Record<string, unknown>>((at, step) => at[step] as Record<string, unknown>, changed)
        holder[path.at(-1) ?? ''] = given
        const taken = parseSavedResult(JSON.stringify(changed))
        // If the result is accepted, every field that the page iterates over must be present and well-typed.
        for (const { witness, rows } of taken?.checks ?? [])
          expect([...witness, ...(rows ?? []).flat()].includes(null as never)).toBe(false)
        for (const { commands } of taken?.cases ?? []) for (const { actual } of commands) expect(typeof actual).toBe('string')
      }),
    )
  })
})

it('skips a history line whose client, key or node is not a string', async () => {
  const [invoke = {}, ok = {}] = operation(1, 2)
  const history = [
    { ...invoke, client: 5 },
    { ...ok, client: 5 },
    { ...invoke, process: 2, key: {} },
    { ...invoke, process: 3 },
    { ...ok, process: 3, node: [] },
    { ...ok, process: 3 },
  ]
  const folder = runFolder({ events: [started()], history })
  const { clients } = await readRecording(folder)
  expect(clients.map(({ client, counts }) => [client, counts.ok])).toEqual([['c1', 1]])
  expect(await renderPageWithinLimit(folder)).toContain('c1')
})

it('skips and counts an event with a malformed field, and keeps the others', async () => {
  const fault = { time: 1, type: 'fault', command: 'kill n1' }
  const events = [started(), { ...fault, command: 5 }, { time: 2, type: 'messages', records: [['bad']], left: 0 }, { ...fault, time: 3 }]
  const { story, unread } = await readRecording(runFolder({ events }))
  expect([story.marks, unread]).toEqual([[{ atNs: 3, kind: 'fault', text: 'kill n1' }], 2])
})

it('shows an operation as unanswered if the line of its answer is missing', async () => {
  const history = [operation(1, 2)[0] ?? {}, ...operation(3, 4)]
  const { clients } = await readRecording(runFolder({ events: [started()], history }))
  expect(clients[0]?.counts).toEqual({ ok: 1, fail: 0, info: 1 })
})

/** Returns the path to every nested field and array item in `value`. */
function pathsIn(value: unknown, before: readonly string[] = []): readonly (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, inner]) => [[...before, name], ...pathsIn(inner, [...before, name])])
}
