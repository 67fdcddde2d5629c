/** In which order a class runs: first many at once, then few at once of those that had to wait, and at last alone what is still open. */
import { inCrowd } from './crowd.ts'
import type { Pile } from './pile.ts'
import type { Room } from './room.ts'

export type Runnable = Pick<Pile, 'begin' | 'confirm' | 'repeat' | 'isOpen' | 'onlyWaited'>

/** Each is called once for each pile. */
export interface PassListener<P> {
  begin(pile: P): void
  finish(pile: P): void
}

export async function inPasses<P extends Runnable>(piles: readonly P[], room: Room, listener: PassListener<P>): Promise<void> {
  const open = new Set(piles)
  const settle = (pile: P): boolean => {
    if (pile.isOpen) return false
    open.delete(pile)
    listener.finish(pile)
    return true
  }
  let running = 0
  let wasCrowded = false
  await inCrowd(piles, room, async (pile) => {
    listener.begin(pile)
    if (++running > room.few) wasCrowded = true
    await pile.begin()
    running--
    return settle(pile)
  })
  const waited = [...open].filter((pile) => pile.onlyWaited)
  // If they had to wait while they were few, other programs were the reason. Then they would wait again.
  if (wasCrowded && room.few > 1 && waited.length > 1) {
    await inCrowd(waited, { ...room, sure: room.few, most: room.few }, async (pile) => {
      await pile.confirm()
      return settle(pile)
    })
  }
  for (const pile of open) {
    await pile.repeat()
    listener.finish(pile)
  }
}
