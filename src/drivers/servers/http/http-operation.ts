/** Performs a write or a read of `models/id-workload.ts` as the HTTP requests that the user has described. */

import { WRITE } from '../../../models/id-workload.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import type { HttpRequestTemplate, HttpWorkload, ReadDescription } from '../../../protocol/mode.ts'
import { parseJson } from '../../../util/json-path.ts'
import { quotation } from '../../../util/quotation.ts'
import type { Outcome } from '../types.ts'
import { type HttpAnswer, type HttpRequest, MAX_ANSWER_BYTES, redirectOf, TOO_LARGE } from './exchange.ts'
import { excerptOf, failureOf, UnusableAnswer, unusableOutcome } from './failures.ts'
import { hasList, type Page, selectRecords } from './listed-ids.ts'
import { type ListingContext, listingOutcome } from './listing.ts'
import { isPastLastPage, nextRequest } from './paging.ts'
import { REDIRECTS, REPEATING_REDIRECTS } from './redirects.ts'
import { fillRequest, type Values } from './request-values.ts'
import { is2xx, mayReportError, meetsSuccess, type UsualAnswer } from './success.ts'
import { suggestSuccess } from './success-suggestion.ts'

const MAX_PAGES = 10_000
const MAX_WRITE_ANSWER_BYTES = 1024 * 1024
const ABSENT_STATUSES: readonly number[] = [404, 410]
/** With these, repeating a read of all ids cannot help. */
const NO_ROUTE_STATUSES: readonly number[] = [404, 405]
const EMPTY_JSON = /^\s*(null|false|\[\s*\]|\{\s*\})\s*$/

/** Sends a request, and follows the redirects with the given statuses. */
export type Send = (request: HttpRequest, maxBytes: number, followed: readonly number[]) => Promise<HttpAnswer>

export interface HttpTarget extends Omit<ListingContext, 'read'>, Pick<HttpWorkload, 'write' | 'read'> {
  readonly server: EndpointId
  readonly usual: UsualAnswer
  isBeforeFaults(): boolean
}

export class HttpOperation {
  readonly #target: HttpTarget
  readonly #send: Send
  readonly #values: Values

  constructor(target: HttpTarget, send: Send, values: Values = new Map()) {
    this.#target = target
    this.#send = send
    this.#values = values
  }

  async perform({ f, key, value }: Pick<Operation, 'f' | 'key' | 'value'>): Promise<Outcome> {
    const { write, read, server } = this.#target
    if (f === WRITE) return this.#write(write, String(value))
    if (read === null || 'command' in read.source) throw new Error('the workload defines no HTTP request under "read:"')
    const reading = read.hasId ? this.#readOne(read, read.source, key) : this.#readAll(read, read.source, key)
    return reading.catch((error: unknown) => unusableOutcome(server, error))
  }

  async #write(template: HttpRequestTemplate, id: string): Promise<Outcome> {
    const { success } = template
    const answer = await this.#send(this.#fill(template, id), MAX_WRITE_ANSWER_BYTES, REPEATING_REDIRECTS)
    if (success !== null) return meetsSuccess(success, answer, id) ? { outcome: 'ok' } : this.#failure(answer)
    const target = redirectOf(answer)
    if (target !== null) {
      const pattern = this.#target.secrets.mask(target.pathname).replace(/[^/]*\d[^/]*/g, '*') + (target.search && '?*')
      return this.#failure(answer, this.#excerpt(`success: { redirect: "${pattern}" }`))
    }
    if (!is2xx(answer)) return this.#failure(answer)
    const { usual, isBeforeFaults } = this.#target
    if (usual.accepts(answer, isBeforeFaults())) return { outcome: 'ok' }
    const example = usual.example === undefined ? '' : ` (the first answer was: ${this.#excerpt(usual.example.body)})`
    return this.#failure(answer, this.#excerpt(suggestSuccess(usual.example, answer)) + example)
  }

  async #readOne({ ids }: ReadDescription, template: HttpRequestTemplate, id: string): Promise<Outcome> {
    const found = (isThere: boolean): Outcome => ({ outcome: 'ok', value: isThere ? '1' : '0', data: isThere ? [id] : [] })
    const page = await this.#get(this.#fill(template, id), MAX_ANSWER_BYTES)
    if (ABSENT_STATUSES.includes(page.status)) return found(false)
    if (!isAnswered(template, page, id)) return this.#failure(page)
    const isNamed = page.body.includes(id)
    if (ids !== null) {
      const records = selectRecords(page, ids).filter((record) => record !== 'null')
      if (records.some((record) => record.includes(id))) return found(true)
      if (!isNamed || (records.length === 0 && hasList(page, ids))) return found(false)
      throw new UnusableAnswer(`answers with the id, but not at ${ids.text} (${this.#excerpt(page.body)}); correct "ids:" under "read:"`)
    }
    if (isNamed || EMPTY_JSON.test(page.body)) return found(isNamed)
    throw new UnusableAnswer(
      `answers ${page.status} without the id (${this.#excerpt(page.body)}); under "read:", add a line such as ids: $.order.id`,
    )
  }

  async #readAll(read: ReadDescription, template: HttpRequestTemplate, only: string): Promise<Outcome> {
    const pages: Page[] = []
    const asked = new Set<string>()
    let bytes = 0
    for (let request: HttpRequest | null = this.#fill(template, ''); request !== null;) {
      const { method, path, body } = request
      if (asked.has(path + body) || pages.length === MAX_PAGES)
        throw new UnusableAnswer(`answers with an endless sequence of pages, at ${quotation(this.#target.secrets.mask(path))}`)
      asked.add(path + body)
      const page = await this.#get(request, MAX_ANSWER_BYTES - bytes)
      bytes += page.bytes
      if (bytes > MAX_ANSWER_BYTES) throw new UnusableAnswer(TOO_LARGE)
      if (isPastLastPage(read, pages, page)) break
      if (NO_ROUTE_STATUSES.includes(page.status))
        throw new UnusableAnswer(
          `answers ${method} ${quotation(this.#target.secrets.mask(path))} with ${page.status}; correct the request under "read:"`,
        )
      if (!isAnswered(template, page, '')) return this.#failure(page)
      if (read.ids !== null && !hasList(page, read.ids) && !EMPTY_JSON.test(page.body))
        return this.#failure({ ...page, body: `nothing at ${read.ids.text} in ${page.body}` })
      pages.push(page)
      request = nextRequest(read, request, page)
    }
    return listingOutcome(pages, { ...this.#target, read }, only)
  }

  async #get(request: HttpRequest, maxBytes: number): Promise<HttpAnswer & Page> {
    const answer = await this.#send(request, maxBytes, REDIRECTS)
    return { ...answer, json: parseJson(answer.body) }
  }

  #failure(answer: HttpAnswer, unclear?: string): Outcome {
    return failureOf(answer, this.#target.secrets, unclear)
  }

  #excerpt(text: string): string {
    return excerptOf(text, this.#target.secrets)
  }

  #fill(template: HttpRequestTemplate, id: string): HttpRequest {
    return fillRequest(template, new Map([...this.#values, ['id', id]]))
  }
}

function isAnswered({ success }: HttpRequestTemplate, page: HttpAnswer & Page, id: string): boolean {
  if (page.defect !== null) return false
  return success === null ? is2xx(page) && !mayReportError(page.json) : meetsSuccess(success, page, id)
}
