/** What the answers of an application prove. Each doubt ends with the line by which the user can remove it. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { ListingFacts } from '../../models/id-workload.ts'
import type { OperationResult } from '../../protocol/machine.ts'
import type { HttpWorkload } from '../../protocol/mode.ts'

export interface Evidence {
  /** Whether the read is known to list all records, and not one page of them. */
  readonly isComplete: boolean
  /** Whether an acknowledged write is known to be one that the read should list. */
  readonly isSuccessKnown: boolean
}

/** What a test write proves if the list grows by it. */
export const FULL_EVIDENCE: Evidence = { isComplete: true, isSuccessKnown: true }

type Listing = Pick<OperationResult, 'data' | 'facts'>

/** What follows from the user's statements. Stated paging counts once it has led to a second page, since it may have a typing error. */
export function statedEvidence({ write, read }: Pick<HttpWorkload, 'write' | 'read'>, { pages = 1 }: ListingFacts): Evidence {
  const isComplete = read !== null && (read.hasId || read.pages?.kind === 'none' || (read.pages !== null && pages > 1))
  return { isComplete, isSuccessKnown: write.success !== null }
}

/** A full page either leaves a further write out, or drops another record for it. So a list that has grown by `id` was complete. */
export function hasGrownBy(id: string, before: Listing, after: Listing): boolean {
  const earlier = before.data as readonly string[]
  const later = after.data as readonly string[]
  const listed = new Set(later)
  const isLonger = later.length > earlier.length && Number(after.facts?.size) > Number(before.facts?.size)
  return isLonger && [id, ...earlier].every((one) => listed.has(one))
}

/** Returns why a write's completion is neither a clear success nor a clear error, or null. */
export function doubtAboutSuccess(completion: HistoryEvent | null): string | null {
  const { unclear, answer } = completion?.facts ?? {}
  if (unclear === undefined) return null
  return `the lab cannot tell whether an answer of ${completion?.node} means success (${answer}); under "write:", add a line such as ${unclear}`
}

/** Returns why the absence of an acknowledged write is no proof of a loss, or null. */
export function doubtAboutAbsence(facts: ListingFacts, evidence: Evidence, listsOthers: boolean): string | null {
  if (facts.ambiguity === 'stray') return doubtAboutRecords(facts)
  if (!listsOthers && !evidence.isSuccessKnown)
    return `it lists none (${facts.answer ?? 'no id'}), so the writes may have failed, or other digits may stand directly next to the ids. Under "write:", add a line such as success: { status: 200, text: saved }`
  if (evidence.isComplete) return null
  const ids = facts.inferred === undefined ? '' : ` and "ids: '${facts.inferred}'"`
  const paging = `name the first page in the request, as in ?page=1, and add "pages: { number: page }"${ids}`
  return `the answer may be one page of several. Under "read:", add "pages: none" if it lists everything. Otherwise ${paging}`
}

/** Returns why the records of a read cannot be counted, or null. */
export function doubtAboutRecords(facts: ListingFacts): string | null {
  if (facts.ambiguity === undefined) return null
  if (facts.ambiguity === 'stray')
    return `the records cannot be counted, because the answer also has an id outside its list of records; ${idsAdvice(facts)}`
  if (facts.ambiguity === 'lists')
    return `an id appears in several parts of the answer, so the lab cannot tell how often it is stored; ${idsAdvice(facts)}`
  const ids = facts.inferred === undefined ? '' : `ids: '${facts.inferred}' and `
  return `an id appears on two pages, which may overlap; under "read:", add ${ids}the path of the primary key, such as key: '$[*].id'`
}

export function idsAdvice({ inferred }: ListingFacts): string {
  return `under "read:", add a line that selects each stored record once, such as ids: '${inferred}'`
}
