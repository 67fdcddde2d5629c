/** So many at once as the machine bears: one fewer after each that it disturbed, one more while it is calm and has time to spare. */
import type { Room } from './room.ts'

/** `work` answers whether the machine left it in peace. */
export async function inCrowd<T>(items: readonly T[], room: Omit<Room, 'few'>, work: (item: T) => Promise<boolean>): Promise<void> {
  let allowed = room.sure
  let look: Promise<void> | null = null
  const running = new Set<Promise<void>>()
  const start = (item: T): void => {
    const one = work(item).then((calm) => {
      if (!calm) allowed = Math.max(1, allowed - 1)
      else if (allowed < room.sure) allowed++
      running.delete(one)
    })
    running.add(one)
  }
  const lookForMore = async (): Promise<void> => {
    if (await room.isIdle()) allowed++
    look = null
  }
  for (const item of items) {
    while (running.size >= allowed) {
      if (allowed >= room.sure && allowed < room.most) look ??= lookForMore()
      await Promise.race(look === null ? running : [...running, look])
    }
    start(item)
  }
  await Promise.all(running)
}
