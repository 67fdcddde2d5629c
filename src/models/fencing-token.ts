/**
 * Fencing tokens: a write names a lock and a token, and is rejected once the lock has issued a newer token. This stops writes from a holder
 * that was paused past its lease, and writes that arrive late.
 */

export interface Fence {
  readonly lock: string
  readonly token: number
}

export function parseFence(text: unknown): Fence | null {
  const match = typeof text === 'string' ? /^(.+):([1-9]\d{0,14})$/s.exec(text) : null
  return match === null ? null : { lock: match[1] ?? '', token: Number(match[2]) }
}

export function fenceRejection({ lock, token }: Fence, newestToken: number): string | null {
  if (token === newestToken) return null
  return token < newestToken ? `${lock} has given out token ${newestToken} since` : `${lock} has not given out token ${token} yet`
}
