/** The shapes in which a model application answers, each with the statement that describes it. */
import type { HttpAnswer } from '../../../../src/drivers/servers/http/exchange.ts'

export interface Row {
  readonly pk: number
  readonly ref: string
}

type Answer = Partial<HttpAnswer>
const json = (value: unknown): Answer => ({ body: JSON.stringify(value) })
const lines = (texts: readonly string[]): Answer => ({ body: texts.join('\r\n') })
const halves = (rows: Row[]): Row[][] => [0, 1].map((half) => rows.filter(({ pk }) => pk % 2 === half))

export const WRITE_SHAPES: Record<string, { success: object; answer(isOk: boolean, id: string): Answer }> = {
  status: { success: { status: 201 }, answer: (isOk) => ({ status: isOk ? 201 : 503 }) },
  graphql: { success: { json: '$.data.id' }, answer: (isOk, id) => json(isOk ? { data: { id } } : { errors: [id], data: null }) },
  word: { success: { json: '.state == "saved"' }, answer: (isOk, id) => json({ id, state: isOk ? 'saved' : 'refused' }) },
  code: { success: { json: 'code == 0' }, answer: (isOk) => json({ code: isOk ? 0 : 7 }) },
  text: { success: { text: 'Saved {id}' }, answer: (isOk, id) => ({ body: `${isOk ? 'Saved' : 'Cannot save'} ${id}` }) },
  form: {
    success: { redirect: '/orders/*' },
    answer: (isOk, id) => ({ status: 303, headers: { location: `${isOk ? '' : '/login?next='}/orders/${id}` } }),
  },
}

/** Only a shape with `hasEnvelope` can carry a cursor. */
export const LIST_SHAPES: Record<string, { ids: string; key?: string; hasEnvelope?: true; answer(rows: Row[], envelope: object): Answer }> =
  {
    bare: { ids: '$', answer: (rows) => json(rows.map(({ ref }) => Number(ref))) },
    columns: { ids: '$[*][1]', key: '$[*][0]', answer: (rows) => json(rows.map(({ pk, ref }) => [pk, ref, `/orders/${ref}`])) },
    table: { ids: '$.*.ref', key: '$.*.pk', answer: (rows) => json(Object.fromEntries(rows.map((row) => [`k${row.pk}`, row]))) },
    rich: {
      ids: '.data[].ref',
      key: '.data[].pk',
      hasEnvelope: true,
      answer: (rows, envelope) =>
        json({ ...envelope, data: rows.map((row) => ({ first: rows[0]?.ref, ...row, tags: [row.ref, row.ref], phone: '912345678' })) }),
    },
    views: {
      ids: 'all.#.ref',
      key: 'all.#.pk',
      hasEnvelope: true,
      answer: (rows, envelope) => json({ ...envelope, recent: rows.slice(-2), all: rows }),
    },
    groups: { ids: '$.*[*].ref', key: '$.*[*].pk', answer: (rows) => json({ north: halves(rows)[0], south: halves(rows)[1] }) },
    nested: { ids: '$[*][*]', answer: (rows) => json(halves(rows).map((half) => half.map(({ ref }) => ref))) },
    csv: { ids: 'lines', key: '/^\\d+/', answer: (rows) => lines(rows.map(({ pk, ref }) => `${pk},${ref},/orders/${ref}`)) },
    commas: { ids: '/\\d+/', answer: (rows) => lines([rows.map(({ ref }) => ref).join()]) },
    html: {
      ids: '/<td>(\\d+)/',
      answer: (rows) => lines([`<h1>${rows[0]?.ref}`, ...rows.flatMap(({ ref }) => [`<td>${ref}`, `<a href="/${ref}">`])]),
    },
  }

export const PAGINGS = {
  none: 'none',
  number: { number: 'page' },
  offset: { offset: 'from' },
  link: undefined,
  overlap: undefined,
  next: { next: '$.more' },
  cursor: { cursor: '$.end', parameter: 'from' },
} as const

export const ORDERS: Record<string, (a: Row, b: Row) => number> = {
  oldest: (a, b) => a.pk - b.pk,
  newest: (a, b) => b.pk - a.pk,
  scattered: (a, b) => ((a.pk * 37) % 101) - ((b.pk * 37) % 101),
}

export function pageOf(
  rows: Row[],
  paging: string,
  size: number,
  query: URLSearchParams,
): { rows: Row[]; envelope: object; link?: string } {
  if (paging === 'none') return { rows, envelope: {} }
  const from = paging === 'number' ? Number(query.get('page')) * size : Number(query.get('from'))
  const end = from + size < rows.length ? from + size : null
  return {
    rows: rows.slice(from, from + size + (paging === 'overlap' ? 1 : 0)),
    envelope: { end, more: end && `/?from=${end}`, self: `/after/${rows[from - 1]?.ref}` },
    ...(end !== null && ['link', 'overlap'].includes(paging) && { link: `</?from=${end}>; rel="next"` }),
  }
}
