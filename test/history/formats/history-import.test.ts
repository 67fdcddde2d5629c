import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { importHistory } from '../../../src/history/formats/history-importer.ts'
import { SLOW } from '../../quick-tier.ts'
import { type Entry, ednEntry, printed } from './format-writers.ts'

const read = (bytes: string | Buffer, size = 1 << 16) => {
  const all = Buffer.from(bytes)
  const pieces = Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.subarray(at * size, (at + 1) * size))
  return importHistory(Readable.from(pieces), 'h')
}
const refusal = async (text: string | Buffer): Promise<string> => {
  const history = await read(text).catch((error: Error) => error)
  return history instanceof Error ? history.message : 'read'
}
const lines = (entries: readonly object[]): string => entries.map((entry) => `${JSON.stringify(entry)}\n`).join('')

const REGISTER: readonly Entry[] = [
  { process: 0, type: 'invoke', f: 'write', value: 4 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 0, type: 'ok', f: 'write', value: 4 },
  { process: 1, type: 'ok', f: 'read', value: 'Bodø' },
  { process: 1, type: 'invoke', f: 'cas', value: [4, 5] },
  { process: 1, type: 'fail', f: 'cas', value: [4, 5] },
]
const told = (entries: readonly Entry[]) => entries.map((entry) => expect.objectContaining(entry))

describe('notations', () => {
  const vector = `; by hand\n[${REGISTER.map(ednEntry).join('\n ')}]\n`
  test.each<[string, string | Buffer, readonly number[]]>([
    ['JSON Lines', lines(REGISTER), [1, 2, 3, 4, 5, 6]],
    ['JSON Lines as Windows saves them', lines(REGISTER).replaceAll('\n', '\r\n'), [1, 2, 3, 4, 5, 6]],
    ['JSON Lines with a byte-order mark', `\ufeff${lines(REGISTER)}`, [1, 2, 3, 4, 5, 6]],
    ['UTF-16 with a mark', Buffer.from(`\ufeff${lines(REGISTER)}`, 'utf16le'), [1, 2, 3, 4, 5, 6]],
    ['UTF-16, the other way round', Buffer.from(`\ufeff${lines(REGISTER)}`, 'utf16le').swap16(), [1, 2, 3, 4, 5, 6]],
    ['gzip', gzipSync(lines(REGISTER)), [1, 2, 3, 4, 5, 6]],
    ['a JSON list', JSON.stringify(REGISTER), [1, 1, 1, 1, 1, 1]],
    ['a JSON list laid out to be read', JSON.stringify(REGISTER, null, 1), [2, 8, 14, 20, 26, 35]],
    ['JSON, an entry a line with commas', `[\n${REGISTER.map((entry) => JSON.stringify(entry)).join(',\n')}\n]`, [2, 3, 4, 5, 6, 7]],
    ['EDN, a vector', vector, [2, 3, 4, 5, 6, 7]],
    ['EDN, a map a line', REGISTER.map(ednEntry).join('\n'), [1, 2, 3, 4, 5, 6]],
    ['EDN records', REGISTER.map((entry) => `#jepsen.history.Op${ednEntry(entry)}`).join('\n'), [1, 2, 3, 4, 5, 6]],
    ['history.txt', REGISTER.map(printed).join('\n'), [1, 2, 3, 4, 5, 6]],
    ['a log', REGISTER.map((entry) => `INFO  jepsen.util - ${printed(entry)}`).join('\n'), [1, 2, 3, 4, 5, 6]],
  ])('%s', async (_, text, expected) => {
    for (const size of [1 << 16, 3]) {
      const { events, lines: at, notes } = await read(text, size)
      expect(events).toEqual(told(REGISTER))
      expect(at).toEqual(expected)
      expect(notes).toEqual([])
    }
  })

  test.each<[string, string | Buffer, string]>([
    ['Latin-1', Buffer.from(lines(REGISTER), 'latin1'), 'h:4: not UTF-8, so its characters cannot be read reliably'],
    ['UTF-16 without a mark', Buffer.from(lines(REGISTER), 'utf16le'), 'h:1: has zero bytes'],
    ['half a gzip file', gzipSync(lines(REGISTER)).subarray(0, 50), 'h: is a damaged or incomplete gzip file'],
    ['no history at all', 'time;client;value\n1;2;3\n', 'h:1: not JSON, not EDN, and not a Jepsen log line: time;client;value'],
    ['a broken line', `${lines(REGISTER)}{"process":1,\n${lines(REGISTER)}`, 'h:7: not JSON'],
    [
      'a missing bracket',
      lines(REGISTER).replace('"value":4}', '"value":4'),
      'h:3: expected a colon after the field name, in the entry that begins on line 1',
    ],
    [
      'a value beyond all depth, beside a long number',
      `${lines(REGISTER)}{"process":1,"type":"ok","f":"read","value":${'['.repeat(300)}${']'.repeat(300)},"time":1700000000000000000}\n`,
      'h:7: values are nested more than 200 levels deep',
    ],
    [
      'a value one level too deep',
      `${lines(REGISTER)}{"process":1,"type":"ok","f":"read","value":${'['.repeat(201)}${']'.repeat(201)}}\n`,
      'h:7: values are nested more than 200 levels deep',
    ],
    ['a list in a line', `${lines(REGISTER)}[1,2]\n`, 'h:7: an entry must have the fields "process", "type", "f" and "value"'],
    ['half a process', '{"process":1.5,"type":"ok","f":"read"}\n', 'h:1: the field "process" must be an integer or a name'],
    ['a date as time', '{"process":1,"type":"ok","f":"read","time":"noon"}\n', 'h:1: the field "time" must be a number of nanoseconds'],
  ])('%s is rejected with its line number', async (_, text, why) => {
    expect(await refusal(text)).toContain(why)
  })

  test('every line of history.txt must be an operation; other lines in a log are counted', async () => {
    const text = REGISTER.map(printed).join('\n')
    expect(await refusal(`${text}\nconnection reset\n`)).toBe('h:7: not JSON, not EDN, and not a Jepsen log line: connection reset')
    expect(await refusal(text.replace(':ok\t:write\t4', ':ok\t:write\t\n'))).toBe(
      'h:3: the value of this operation cannot be read (write nil for no value)',
    )
    expect(await refusal(text.replace(':ok\t:write\t4', ':ok\t:write\t4 ℃'))).toContain('h:3: the value of this operation cannot be read')
    const log = ['INFO  jepsen.core - Worker 1 starting', ...REGISTER.map((entry) => `INFO  jepsen.util - ${printed(entry)}`)]
    expect((await read(log.join('\n'))).notes).toEqual(['skipped entries that are not client operations: 1 line of a log'])
    expect(await refusal(log.join('\n').replace('\t:ok', '\t:okay'))).toContain('h:4: ')
  })

  test('a long word with many colons in a log does not slow down parsing', SLOW, async () => {
    const log = ['INFO  a:'.padEnd(1_000_000, 'a:'), ...REGISTER.map((entry) => `INFO  jepsen.util - ${printed(entry)}`)]
    // This would take half an hour if the parser rescanned the word from each colon.
    expect((await read(log.join('\n'))).events).toHaveLength(REGISTER.length)
  })

  test('a missing bracket is reported at the entry where it was opened', async () => {
    const text = REGISTER.map(ednEntry).join('\n').replace('4}', '4')
    expect(await refusal(text)).toBe('h:1: the entry that begins here is not closed')
  })
})

describe('process ids', () => {
  test('a quoted number is that process; a named process gets a new number and keeps its name', async () => {
    const { events } = await read(
      lines([
        { process: 'reader', type: 'invoke', f: 'read' },
        { process: '3', type: 'invoke', f: 'read' },
        { process: 3, type: 'ok', f: 'read' },
        { process: 'reader', type: 'ok', f: 'read' },
      ]),
    )
    expect(events.map(({ process, client }) => [process, client])).toEqual([
      [4, 'process reader'],
      [3, undefined],
      [3, undefined],
      [4, 'process reader'],
    ])
  })

  test('entries that are not operations are skipped and counted', async () => {
    const nemesis = '{:process :nemesis, :type :info, :f :kill}\n'
    const { events, notes } = await read(`${nemesis}${REGISTER.map(ednEntry).join('\n')}\n${nemesis}{:type :fault, :time 3, :text "cut"}`)
    expect(events).toHaveLength(REGISTER.length)
    expect(notes).toEqual(['skipped entries that are not client operations: 2 lines of nemesis, 1 fault'])
  })
})

describe('order', () => {
  const at = (time: number | string | null, process: number, type: string, f = 'put') => ({
    process,
    type,
    f,
    ...(f === 'put' && { value: 1 }),
    ...(time === null ? {} : { time }),
  })
  const order = async (entries: readonly object[]) => {
    const { events, notes } = await read(lines(entries))
    return { order: events.map(({ time, process, type }) => `${time} ${process} ${type}`), notes }
  }
  const MOVED = ['the lines of the history were not in time order, so the check sorted them by time']

  test('concatenated logs are sorted by time; a client keeps its own order on a tie', async () => {
    const joined = [at(5, 0, 'invoke'), at(7, 0, 'ok'), at(7, 0, 'invoke'), at(9, 0, 'ok'), at(3, 1, 'invoke'), at(7, 1, 'ok')]
    expect(await order(joined)).toEqual({ order: ['3 1 invoke', '5 0 invoke', '7 0 ok', '7 0 invoke', '7 1 ok', '9 0 ok'], notes: MOVED })
  })

  test('operations that touch are concurrent, also in sorted lines; without timestamps the line order is used', async () => {
    expect(await order([at(5, 0, 'invoke'), at(5, 0, 'ok'), at(5, 1, 'invoke')])).toEqual({
      order: ['5 0 invoke', '5 1 invoke', '5 0 ok'],
      notes: [],
    })
    expect((await order([at(null, 0, 'invoke'), at(null, 0, 'ok')])).order).toEqual(['1000000 0 invoke', '2000000 0 ok'])
    expect((await order([at(5, 0, 'invoke'), at(null, 0, 'ok'), at(8, 1, 'invoke')])).order).toEqual(['5 0 invoke', '5 0 ok', '8 1 invoke'])
  })

  test('apparently concatenated logs without timestamps get a note, and so do reads without a value', async () => {
    const client = (process: number) => [
      at(null, process, 'invoke', 'read'),
      at(null, process, 'ok', 'read'),
      at(null, process, 'invoke', 'read'),
    ]
    expect((await order([...client(0), ...client(1)])).notes).toEqual([
      expect.stringContaining('the lines of each process are grouped and have no time'),
      '2 answered reads have no value, which is treated as null (not found)',
    ])
    expect((await order([...client(0), ...client(1), at(null, 0, 'ok', 'write')])).notes).toEqual([
      '2 answered reads have no value, which is treated as null (not found)',
    ])
  })

  test('nanosecond Unix timestamps keep their precision, quoted or not', async () => {
    const text =
      '{"process":0,"type":"invoke","f":"read","time":1700000000000000002}\n{"process":1,"type":"invoke","f":"read","time":"1700000000000000001"}\n'
    const { events, notes } = await read(text)
    expect(events.map(({ process, time }) => [process, time])).toEqual([
      [1, 0],
      [0, 1],
    ])
    expect(notes).toEqual(MOVED)
  })

  test.each([
    ['a line without a time', [at(5, 0, 'invoke'), at(null, 0, 'ok'), at(3, 1, 'invoke')], 'h:2: has no time'],
    [
      'two clients of one number',
      [at(5, 0, 'invoke'), at(6, 0, 'ok'), at(3, 0, 'invoke')],
      'h:3: the time of process 0 is earlier here than on line 2',
    ],
  ])('%s cannot be sorted', async (_, entries, why) => expect(await refusal(lines(entries))).toContain(why))

  test('per-client logs concatenated in any order reproduce the original history', async () => {
    const history = fc.array(fc.record({ process: fc.nat(3), gap: fc.nat(2) }), { minLength: 2, maxLength: 20 }).map((steps) => {
      const busy = new Map<number, boolean>()
      let time = 0
      return steps.map(({ process, gap }) => {
        const type = busy.get(process) === true ? 'ok' : 'invoke'
        busy.set(process, type === 'invoke')
        time += gap + 1
        return at(time, process, type)
      })
    })
    await fc.assert(
      fc.property(history, fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 }), async (entries, clients) => {
        const joined = clients.flatMap((client) => entries.filter(({ process }) => process === client))
        expect((await order(joined)).order).toEqual((await order(entries)).order)
      }),
      { numRuns: 100 },
    )
  })
})

describe('a truncated file', () => {
  const question = '{"process":0,"type":"invoke","f":"write","value":1,"time":5}\n'

  test('the truncated last line is reported, and its operation has no completion', async () => {
    for (const [text, line] of [
      [`${question}{"process":0,"type":"ok","f":"wri`, 2],
      [`[{:process 0, :type :invoke, :f :write, :value 1}\n {:process 0, :type :o`, 2],
    ] as const) {
      const { events, cutOffLine } = await read(text)
      expect([events.length, cutOffLine]).toEqual([1, line])
    }
  })

  test('truncation inside a multi-byte character is reported too', async () => {
    const text = Buffer.from(`${question}{"process":0,"type":"ok","f":"write","value":"Bodø`)
    expect((await read(text.subarray(0, -1))).cutOffLine).toBe(2)
  })

  test('a truncated invoke among unsorted lines is rejected, since it may explain what others read', async () => {
    const earlier = question.replace('"process":0', '"process":1').replace('5}', '3}')
    expect(await refusal(`${question}${earlier}{"process":2,"type":"inv`)).toContain('h:3: this line was cut off')
    expect(await refusal(`${question}${earlier}{"process":1,"type":"ok","f"`)).toBe('read')
  })
})

describe('values', () => {
  test('[key, value] pairs are read as independent keys', async () => {
    const pairs = [
      { process: 0, type: 'invoke', f: 'cas', value: [7, [1, 2]] },
      { process: 1, type: 'invoke', f: 'read', value: [8, null] },
      { process: 0, type: 'info', f: 'cas', value: 'timeout' },
      { process: 1, type: 'ok', f: 'read', value: [8, 3] },
    ]
    const { events } = await read(lines(pairs))
    expect(events.map(({ key, value }) => [key, value])).toEqual([
      ['7', [1, 2]],
      ['8', null],
      ['7', [1, 2]],
      ['8', 3],
    ])
    const mixed = [...pairs, { process: 2, type: 'invoke', f: 'write', value: 5 }]
    expect(await refusal(lines(mixed))).toBe('h:5: the value must be [key, value], as on line 2')
  })

  test('a write with no value in its invoke and no completion to supply one is rejected', async () => {
    const write = (process: number, type: string, value: unknown = null) => ({ process, type, f: 'write', value })
    const asked = [write(0, 'invoke'), write(0, 'ok', 1), write(1, 'invoke')]
    const why = 'h:3: this write has no value in either its invoke or its answer'
    expect(await refusal(lines(asked))).toBe(why)
    expect(await refusal(lines([...asked, write(1, 'info', ':timeout')]))).toBe(why)
    expect((await read(lines([...asked, write(1, 'info', 5)]))).events[2]?.value).toBe(5)
    expect(await refusal(lines([...asked, write(1, 'fail')]))).toBe('read')
    const nothing = [write(0, 'invoke'), write(0, 'ok'), write(1, 'invoke'), write(1, 'info', ':timeout')]
    expect((await read(lines(nothing))).events.map(({ value }) => value)).toEqual([null, null, null, ':timeout'])
  })

  test('a drain expands to one dequeue per returned element', async () => {
    const drain = [
      { process: 0, type: 'invoke', f: 'drain' },
      { process: 0, type: 'ok', f: 'drain', value: [1, 2] },
    ]
    const { events, lines: from } = await read(lines(drain))
    expect(events.map(({ process, type, f, value }) => [process, type, f, value])).toEqual([
      [1, 'invoke', 'dequeue', null],
      [2, 'invoke', 'dequeue', null],
      [3, 'invoke', 'dequeue', null],
      [1, 'ok', 'dequeue', 1],
      [2, 'ok', 'dequeue', 2],
      [3, 'fail', 'dequeue', null],
    ])
    expect(from).toEqual([1, 1, 1, 2, 2, 2])
    expect(await refusal(lines(drain.slice(0, 1)))).toBe('h:1: this drain operation has no answer, so the dequeued elements are unknown')
  })
})
