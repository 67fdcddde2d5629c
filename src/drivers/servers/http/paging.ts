/** Finds the request for the next page of a read. */
import { isDeepStrictEqual } from 'node:util'
import type { ReadDescription } from '../../../protocol/mode.ts'
import { isRecord, parseJson, select } from '../../../util/json-path.ts'
import type { HttpAnswer, HttpRequest } from './exchange.ts'
import { UnusableAnswer } from './failures.ts'
import { type Page, selectRecords } from './listed-ids.ts'

const NEXT_KEY = /^(@odata\.)?(next|(has|is)_?(more|next|truncated)|next_?(page|cursor|token|url|link))(_?(page|token|url))?$/i

/** Returns null after the last page. Throws UnusableAnswer. */
export function nextRequest({ pages, ids }: ReadDescription, request: HttpRequest, page: Page & HttpAnswer): HttpRequest | null {
  // Only the path of a link is used, so that no request leaves this server.
  const at = ({ pathname, search }: URL): HttpRequest => ({ ...request, path: pathname + search })
  if (pages === null) {
    const link = /<([^>]*)>[^,]*;\s*rel="?next\b/.exec(String(page.headers.link ?? ''))?.[1] ?? findNext(page.json)
    if (link !== true) return link === false ? null : at(new URL(link, page.url))
    throw new UnusableAnswer(
      `answers with one page of several, and no link to the next; under "read:", add lines such as pages: { cursor: $.cursor, parameter: after }${ids === null ? " and ids: '$.orders[*].id'" : ''}`,
    )
  }
  if (pages.kind === 'none' || ids === null) return null
  const url = new URL(`http://localhost${request.path}`)
  const records = selectRecords(page, ids).length
  if (!('path' in pages)) {
    const step = pages.kind === 'number' ? 1 : records
    url.searchParams.set(pages.parameter, String(Number(url.searchParams.get(pages.parameter)) + step))
    return records === 0 ? null : at(url)
  }
  const next = select(page.json, pages.path).at(-1)
  if (!next) return null
  if (pages.kind === 'next') return at(new URL(String(next), page.url))
  url.searchParams.set(pages.parameter, String(next))
  const body = parseJson(request.body ?? '')
  const following = isRecord(body) ? { ...request, body: withMember(body, { [pages.parameter]: next }) } : at(url)
  return records === 0 && following.path === request.path && following.body === request.body ? null : following
}

/** Past the last page, some applications answer 404. Others repeat its records, perhaps beside a new time or token. */
export function isPastLastPage({ pages, ids }: ReadDescription, earlier: readonly Page[], page: Page & HttpAnswer): boolean {
  const [first] = earlier
  if (first === undefined || ids === null || (pages?.kind !== 'number' && pages?.kind !== 'offset')) return false
  if (page.status === 404) return true
  const records = selectRecords(page, ids)
  if (!isDeepStrictEqual(records, selectRecords(earlier.at(-1) ?? first, ids))) return false
  // Full pages of one value may hold different records. After a single page it is safe to stop, since a test write follows.
  return earlier.length === 1 || new Set(records).size > 1 || records.length < selectRecords(first, ids).length
}

/** GraphQL takes its parameters in `variables`. */
function withMember(body: Readonly<Record<string, unknown>>, member: object): string {
  const variables = { ...(isRecord(body.variables) && body.variables), ...member }
  return JSON.stringify({ ...body, ...(typeof body.query === 'string' ? { variables } : member) })
}

/** Returns the link to the next page; true if the answer only says that there is more. Finding none proves nothing. */
function findNext(value: unknown): string | boolean {
  if (!isRecord(value)) return false
  const found = Object.entries(value).map(([key, member]) => {
    if (!NEXT_KEY.test(key)) return findNext(member)
    const link = isRecord(member) ? member.href : member
    return typeof link === 'string' && /^(https?:|\/|\?)/.test(link) ? link : Boolean(link) && link !== '0'
  })
  return found.find((next) => typeof next === 'string') ?? found.includes(true)
}
