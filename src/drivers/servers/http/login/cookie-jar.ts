/** The cookies of one login. All requests go to one application, so the attributes that restrict a cookie's use are ignored. */
import { parseSetCookie } from 'set-cookie-parser'
import type { HttpAnswer, HttpRequest } from '../exchange.ts'

export class CookieJar {
  readonly #cookies: Map<string, string>

  /** A later jar's cookies replace those of an earlier one. */
  constructor(...jars: readonly CookieJar[]) {
    this.#cookies = new Map(jars.flatMap((jar) => [...jar.#cookies]))
  }

  get(name: string): string | undefined {
    return this.#cookies.get(name)
  }

  /** Takes over the cookies that an answer sets or removes. */
  update(answer: HttpAnswer): void {
    for (const { name, value, isExpired } of cookiesOf(answer)) {
      if (isExpired) this.#cookies.delete(name)
      else this.#cookies.set(name, value)
    }
  }

  /** A cookie that the request names itself takes precedence. */
  addTo(request: HttpRequest): HttpRequest {
    const own = request.headers.cookie?.split(/;\s*/) ?? []
    const others = [...this.#cookies].filter(([name]) => !own.some((pair) => pair.startsWith(`${name}=`)))
    if (others.length === 0) return request
    return { ...request, headers: { ...request.headers, cookie: [...own, ...others.map((pair) => pair.join('='))].join('; ') } }
  }
}

/** Max-Age takes precedence over Expires (RFC 6265, section 5.3). */
export function cookiesOf({ headers }: HttpAnswer): { readonly name: string; readonly value: string; readonly isExpired: boolean }[] {
  // A value goes back to the application exactly as it came, so it is not decoded.
  const cookies = parseSetCookie([headers['set-cookie'] ?? []].flat(), { decodeValues: false, silent: true })
  return cookies
    .filter(({ name }) => name !== '')
    .map(({ name, value, maxAge, expires }) => {
      const isExpired = maxAge === undefined ? expires !== undefined && expires.getTime() <= Date.now() : maxAge <= 0
      return { name, value, isExpired }
    })
}
