import type * as execaModule from 'execa'
import { expect, test, vi } from 'vitest'
import { openToy } from '../../cluster/stub-cluster.ts'

/** The event loop turn in which each process was spawned. */
const turns: number[] = []
let turn = 0

vi.mock('execa', async (original) => {
  const real = await original<typeof execaModule>()
  const execa = (program: string, args: readonly string[], options: execaModule.Options): execaModule.ResultPromise => {
    turns.push(turn)
    return real.execa(program, args, options)
  }
  return { ...real, execa }
})

/** Spawning a process blocks the thread. A dozen spawns in one turn would stall every lab on this thread for a second. */
test.each(['open', 'restart'])('%s spawns at most one node per event loop turn', async (way) => {
  let watching = true
  const count = (): void => {
    turn++
    if (watching) setImmediate(count)
  }
  count()
  const { cluster } = await openToy(8)
  if (way === 'restart') {
    turns.length = 0
    await cluster.restart(cluster.ids)
  }
  watching = false
  const nodes = turns.slice(-8)
  expect(new Set(nodes).size).toBe(8)
})
