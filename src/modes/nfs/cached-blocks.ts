/** Compares a client's cached file with the server's, for the view and the picture. No process has this knowledge. */
import { type CachedFile, isDirty } from './client-state.ts'
import type { Blocks } from './messages.ts'

export interface CachedBlock {
  readonly value: string | null
  readonly state: 'dirty' | 'unstable' | 'old' | 'safe'
}

export function cachedBlocks({ blocks, pending }: CachedFile, onServer: Blocks): CachedBlock[] {
  const size = Math.max(blocks?.length ?? 0, ...pending.map(({ block }) => block + 1))
  return Array.from({ length: size }, (_, block) => {
    const write = pending.find((candidate) => candidate.block === block)
    if (write !== undefined) return { value: write.value, state: isDirty(write) ? 'dirty' : 'unstable' }
    const value = blocks?.[block] ?? null
    return { value, state: blocks === null || value === (onServer[block] ?? null) ? 'safe' : 'old' }
  })
}
