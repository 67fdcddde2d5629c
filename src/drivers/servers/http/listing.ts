/** Joins the pages of a read into its outcome: the ids, once for each record, and the `ListingFacts` that the checkers need. */

import type { ListingFacts } from '../../../models/id-workload.ts'
import type { Selector } from '../../../protocol/answer-statements.ts'
import type { ReadDescription } from '../../../protocol/mode.ts'
import type { Secrets } from '../../../secrets/secrets.ts'
import type { Outcome } from '../types.ts'
import { excerptOf, UnusableAnswer } from './failures.ts'
import { inferRecords } from './inferred-records.ts'
import { distinctIds, type Page, selectRecords } from './listed-ids.ts'

export interface ListingContext {
  readonly read: ReadDescription
  /** The ids of all writes of this run. No other number counts. */
  readonly written: ReadonlySet<string>
  /** How often each write was sent again, because the application had refused its login. */
  readonly resent?: ReadonlyMap<string, number>
  readonly secrets: Secrets
}

interface Listing {
  readonly byPage: readonly (readonly string[])[]
  readonly facts: ListingFacts
}

/** `only` restricts the ids to one, unless it is empty. Throws UnusableAnswer. */
export function listingOutcome(pages: readonly Page[], context: ListingContext, only: string): Outcome {
  const { read, written, resent, secrets } = context
  const { byPage, facts } = read.ids === null ? infer(pages, written) : selectStated(pages, read.ids, context)
  const seen = new Set<string>()
  const fresh = byPage.map((ids) => {
    const unseen = ids.filter((id) => !seen.has(id))
    for (const id of ids) seen.add(id)
    return unseen
  })
  const repeats = byPage.flatMap((ids, at) => (ids.length === 0 ? [] : [ids.length !== fresh[at]?.length])).slice(1)
  const mayOverlap = repeats.includes(true) && !arePagesDisjoint(read, repeats)
  const ids = withoutResent((mayOverlap ? fresh : byPage).flat(), resent).filter((id) => only === '' || id === only)
  const all: ListingFacts = {
    ...(mayOverlap && { ambiguity: 'pages' }),
    ...facts,
    format: pages[0]?.json === undefined ? 'text' : 'json',
    pages: pages.length,
    ...('command' in read.source && { source: 'command' }),
    ...(ids.length === 0 && { answer: excerptOf(pages[0]?.body ?? '', secrets) }),
  }
  return { outcome: 'ok', value: String(ids.length), data: ids, facts: all }
}

/** An application may store a write before it refuses the login. The second record is then the lab's doing, and no duplicate. */
function withoutResent(ids: readonly string[], resent: ListingContext['resent']): readonly string[] {
  const seen = new Map<string, number>()
  return ids.filter((id) => {
    const extra = resent?.get(id)
    if (extra === undefined) return true
    const earlier = seen.get(id) ?? 0
    seen.set(id, earlier + 1)
    return earlier === 0 || earlier > extra
  })
}

/** `repeats` tells for each page after the first whether it repeats an id. A cursor that includes its own record does so on every page. */
function arePagesDisjoint({ key, pages }: ReadDescription, repeats: readonly boolean[]): boolean {
  if (key !== null || pages?.kind === 'number' || pages?.kind === 'offset') return true
  return pages !== null && repeats.includes(false)
}

function infer(pages: readonly Page[], written: ReadonlySet<string>): Listing {
  const inferred = pages.map((page) => inferRecords(page, written))
  const byPage = inferred.map(({ ids }) => ids)
  const listed = new Set(byPage.flat())
  const hasStrayId = pages.some(({ body }) => distinctIds(body, written).some((id) => !listed.has(id)))
  const facts: ListingFacts = {
    inferred: inferred.find(({ selector }) => selector !== undefined)?.selector ?? '$.orders[*].id',
    size: inferred.reduce((sum, { size }) => sum + size, 0),
    ...(inferred.some(({ isInSeveralLists }) => isInSeveralLists) && { ambiguity: 'lists' }),
    ...(hasStrayId && { ambiguity: 'stray' }),
  }
  return { byPage, facts }
}

function selectStated(pages: readonly Page[], selector: Selector, { read, written }: ListingContext): Listing {
  const seenKeys = new Set<string>()
  let size = 0
  const byPage = pages.map((page) => {
    const records = selectRecords(page, selector)
    const keys = read.key === null ? null : selectRecords(page, read.key)
    if (keys !== null && keys.length !== records.length)
      throw new UnusableAnswer(
        `answers with ${records.length} values for "ids:" and ${keys.length} for "key:", but each record needs one of each`,
      )
    size += records.length
    return records.flatMap((record, at) => {
      const ids = distinctIds(record, written)
      if (ids.length > 1)
        throw new UnusableAnswer(`answers with several ids in one value of ${selector.text}; change "ids:" to select one id per value`)
      if (keys === null) return ids
      const key = `${keys[at]} ${ids}`
      if (seenKeys.has(key)) return []
      seenKeys.add(key)
      return ids
    })
  })
  const elsewhere = byPage.every((ids) => ids.length === 0) ? infer(pages, written) : null
  if (elsewhere?.byPage.some((ids) => ids.length > 0))
    throw new UnusableAnswer(`answers with ids, but none at ${selector.text}; try ids: '${elsewhere.facts.inferred}'`)
  return { byPage, facts: { size } }
}
