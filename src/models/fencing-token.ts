/**
 * Checks fencing tokens. A write is rejected if its lock has since issued a newer token, as happens when the holder was paused until its
 * lease expired.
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
  return token < newestToken
    ? `${lock} has already issued the newer token ${newestToken}, so this write is rejected`
    : `${lock} has not issued token ${token} yet, so this write is rejected`
}

export function describeMalformedFence(text: string): string {
  return `fence= must be a lock name and a token number, like printer:33, not ${text}`
}
