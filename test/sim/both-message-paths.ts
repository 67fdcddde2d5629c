/** Runs a seed with its messages as bytes and as objects, and expects the same run. */
import { expect } from 'vitest'
import { ObjectDatagram } from '../../src/runtime/node/wire/object-datagram.ts'
import { type SimOptions, simulate } from '../../src/sim/simulate.ts'
import { messagesIn } from '../../src/sim/world/datagram-decoder.ts'
import type { WorldObserver } from '../../src/sim/world/world.ts'

function observe(options: SimOptions) {
  const lines: string[] = []
  let objects = 0
  const observer: WorldObserver = {
    onDatagram: ({ from, to, bytes }, sentUs, arrival) => {
      if (bytes instanceof ObjectDatagram) objects++
      lines.push(`${from}>${to} ${sentUs} ${arrival} ${bytes.length} bytes, ${messagesIn(bytes).length} messages`)
    },
    afterEvent: () => {},
  }
  const onHistory = (history: unknown): void => void lines.push(JSON.stringify(history))
  const { verdict, violation, stats } = simulate({ ...options, observer, onHistory, onRow: (row) => lines.push(row) })
  return { lines, objects, outcome: { verdict, violation, stats } }
}

/** Compares the length and fate of every datagram, every trace row, the history and the result. Returns the number of object datagrams. */
export function expectSameRunOnBothPaths(options: SimOptions): number {
  const bytes = observe({ ...options, passesObjects: false })
  const objects = observe({ ...options, passesObjects: true })
  const firstDifference = bytes.lines.findIndex((line, i) => line !== objects.lines[i])
  expect(objects.lines[firstDifference], `seed ${options.seed}`).toBe(bytes.lines[firstDifference])
  expect(objects.outcome).toEqual(bytes.outcome)
  expect(bytes.objects).toBe(0)
  return objects.objects
}
