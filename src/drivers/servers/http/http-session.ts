/** The connections of one operation to a server. It follows redirects, but never to another server. */
import type { Socket } from 'node:net'
import type { Address, Session } from '../types.ts'
import { exchange, type HttpAnswer, type HttpRequest, openSocket, redirectOf } from './exchange.ts'
import { HttpOperation, type HttpTarget, type Send } from './http-operation.ts'

const MAX_REDIRECTS = 10

export async function openHttpSession(target: HttpTarget, address: Address, signal: AbortSignal): Promise<Session> {
  let socket: Socket = await openSocket(address, signal)
  let isUsed = false
  return {
    get isClosed() {
      return socket.destroyed
    },
    close: () => void socket.destroy(),
    perform(operation, client) {
      const send: Send = async (first, maxBytes, followed) => {
        for (let request = first, redirects = 0; ; redirects++) {
          if (isUsed) socket = await openSocket(address, client.signal)
          isUsed = true
          const answer = await exchange(socket, request, maxBytes)
          const next = followed.includes(answer.status) ? redirected(request, answer, address) : null
          if (next === null || redirects === MAX_REDIRECTS) return answer
          request = next
        }
      }
      return new HttpOperation(target, send).perform(operation)
    },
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
