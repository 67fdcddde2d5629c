import { expect, test } from 'vitest'
import { seededRandom } from '../../src/protocol/random.ts'
import { Fifo } from '../../src/util/fifo-queue.ts'

test('a queue behaves like an array while it grows, is compacted, empties and is reused', () => {
  const random = seededRandom(1)
  const queue = new Fifo<number>()
  const array: number[] = []
  let next = 0
  let differences = 0
  for (const pushChance of [0.9, 0.5, 0.1, 0.4, 0.9, 0.1]) {
    for (let i = 0; i < 4_000; i++) {
      if (random.chance(pushChance)) {
        queue.push(next)
        array.push(next++)
      } else if (queue.shift() !== array.shift()) differences++
      if (queue.length !== array.length || queue.peek() !== array[0]) differences++
    }
  }
  expect(differences).toBe(0)
})
