import type * as execaModule from 'execa'
import { expect, test, vi } from 'vitest'
import { openToy } from '../cluster/stub-cluster.ts'

/** How many turns the loop had made when each process was made. */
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

/** A process is made while the thread stands still: a dozen in a row would stop every lab of this thread for a second. */
test.each(['open', 'restart'])('%s makes no two nodes in one turn of the loop', async (way) => {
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
