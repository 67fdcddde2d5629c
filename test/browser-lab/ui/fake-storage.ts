import { vi } from 'vitest'

/** Replaces `localStorage`. Like the browser's, it has its items as its own properties. */
export function stubStorage(initial: Record<string, string> = {}) {
  const quota = { isFull: false }
  const methods = {
    getItem: (key: string) => items[key] ?? null,
    setItem(key: string, text: string) {
      if (quota.isFull) throw new DOMException('full', 'QuotaExceededError')
      items[key] = text
    },
  }
  const items: Record<string, string> = Object.assign(Object.create(methods), initial)
  vi.stubGlobal('localStorage', items)
  return { items, quota }
}
