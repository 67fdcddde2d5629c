/** Follows the redirects of a request, but never to another server. */
import type { Address } from '../types.ts'
import { type HttpAnswer, type HttpRequest, redirectOf } from './exchange.ts'

const MAX_REDIRECTS = 10
/** These ask for the same request at another path, so a write has not been performed yet. */
export const REPEATING_REDIRECTS: readonly number[] = [307, 308]
export const REDIRECTS: readonly number[] = [301, 302, 303, ...REPEATING_REDIRECTS]

/** Follows the redirects with the given statuses, and returns the last answer. */
export async function followRedirects(
  first: HttpRequest,
  address: Address,
  followed: readonly number[],
  send: (request: HttpRequest) => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  for (let request = first, redirects = 0; ; redirects++) {
    const answer = await send(request)
    const next = followed.includes(answer.status) ? redirected(request, answer, address) : null
    if (next === null || redirects === MAX_REDIRECTS) return answer
    request = next
  }
}

/** Returns null if the redirect leads away from the server. The method changes as RFC 9110, section 15.4, allows. */
function redirected(request: HttpRequest, answer: HttpAnswer, { host, port }: Address): HttpRequest | null {
  const url = redirectOf(answer)
  const origins = [new URL(answer.url).origin, ...[host, 'localhost', '[::1]'].map((name) => `http://${name}:${port}`)]
  if (url === null || !origins.includes(url.origin)) return null
  const becomesGet = answer.status === 303 || (answer.status < 303 && request.method === 'POST')
  return { ...request, path: url.pathname + url.search, ...(becomesGet && { method: 'GET', body: null }) }
}
