/** The reference for a table that is split by columns. It has one row, whose two changing columns lie in different fragments. */
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import type { HistoryOperation } from '../../../src/history/operation-pairing.ts'
import { Groups } from '../../modes/sharded/tables/in-memory-groups.ts'
import type { Answer } from './generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from './reference.ts'

/** The row's `fname` and `city`, or null if a read does not show the row. */
type Row = readonly [fname: string, city: string] | null

const FIRST = ['Ada', 'Oslo'] as const
const ROWS = ['Ada', 'Eve'].flatMap((fname) => ['Oslo', 'Rome'].map((city): Row => [fname, city]))
const ONLY_ROME = ['city=Rome', 'city>Oslo user_id=1..2']
const textOf = (row: Row): string => `1 ${row?.[0]} L ${row?.[1]} N Normal null`
const shownOf = (row: Row, query: unknown): Row => (ONLY_ROME.includes(String(query)) && row?.[1] !== 'Rome' ? null : row)
const updated = (row: Row, text: unknown): Row => [
  /fname=(\w+)/.exec(String(text))?.[1] ?? row?.[0] ?? '',
  /city=(\w+)/.exec(String(text))?.[1] ?? row?.[1] ?? '',
]

const answers = new Map<string, Answer>()

/** The checker reads the facts, which the real statement produces. The reference reads the value. */
function answerOf({ f }: HistoryEvent, row: Row): Answer {
  const known = answers.get(`${f} ${row}`)
  if (known !== undefined) return known
  const groups = new Groups('users', 'columns')
  if (row !== null) groups.run('insert', textOf(row))
  const answer = { value: row, facts: groups.run(f === 'table' ? f : 'select').facts ?? {} }
  answers.set(`${f} ${row}`, answer)
  return answer
}

/** Some order of the updates explains the last scan, and each select that no update overlaps. */
export const splitRow: Reference = {
  name: 'update select table',
  store(random) {
    let row: Row = FIRST
    const key = 'users'
    const update = (): string =>
      `1 ${random
        .shuffle([random.pick(['fname=Ada', 'fname=Eve']), random.pick(['city=Oslo', 'city=Rome'])])
        .slice(random.between(0, 1))
        .join(' ')}`
    return {
      first: [{ f: 'insert', key, value: textOf(FIRST) }],
      last: [{ f: 'table', key }],
      ask: () =>
        random.chance(0.7) ? { f: 'update', key, value: update() } : { f: 'select', key, value: random.pick(['', ...ONLY_ROME]) },
      apply(invoke) {
        if (invoke.f === 'update') row = updated(row, invoke.value)
        return invoke.f === 'update' || invoke.f === 'insert' ? {} : answerOf(invoke, shownOf(row, invoke.value))
      },
      spoil: (event) => (event.f === 'update' ? undefined : answerOf(event, random.pick([null, ...ROWS]))),
    }
  },
  judge(operations) {
    const [scan] = succeeded(operations, 'table')
    if (scan === undefined) return 'unknown'
    const updates = attempted(operations, 'update')
    const canRead = (read: HistoryOperation, accepts: (row: Row) => boolean): boolean =>
      possible<Row>([...updates, read], FIRST, (row, { f, invoke }) =>
        f === 'update' ? [updated(row, invoke.value)] : accepts(row) ? [row] : [],
      )
    const isWrong = (read: HistoryOperation): boolean =>
      !canRead(read, (row) => String(shownOf(row, read.invoke.value)) === String(resultOf(read)))
    if (isWrong(scan)) return 'invalid'
    const wrong = succeeded(operations, 'select').filter(isWrong)
    // A select is judged only if the history leaves no doubt about the row.
    const isCertain = (select: HistoryOperation): boolean =>
      updates.every(({ begin, end }) => end < select.begin || begin > select.end) &&
      ROWS.filter((row) => canRead(select, (other) => String(other) === String(row))).length === 1
    return wrong.some(isCertain) ? 'invalid' : wrong.length > 0 ? 'any' : 'valid'
  },
}
