import { expect, test } from 'vitest'
import { TaskOrder } from '../../src/runner/task-order.ts'

/** Begins four tasks, and ends them in the order of `ends`. Returns those that were reported, and those that were dropped. */
function play(ends, failing) {
  const order = new TaskOrder()
  const turns = [0, 1, 2, 3].map(() => order.begin())
  const reported = []
  for (const at of ends) {
    turns[at].inTurn(() => reported.push(at))
    turns[at].end(failing.includes(at))
  }
  return { reported, dropped: turns.flatMap(({ dropped }, at) => (dropped.aborted ? [at] : [])) }
}

const permutations = (items) =>
  items.length === 0 ? [[]] : items.flatMap((first) => permutations(items.filter((one) => one !== first)).map((rest) => [first, ...rest]))

test('the outcome does not depend on the order in which the tasks end', () => {
  for (const ends of permutations([0, 1, 2, 3])) {
    expect(play(ends, [])).toEqual({ reported: [0, 1, 2, 3], dropped: [] })
    expect(play(ends, [1, 2])).toEqual({ reported: [0, 1], dropped: [2, 3] })
  }
})

test('the first unfinished task reports at once', () => {
  const reported = []
  new TaskOrder().begin().inTurn(() => reported.push('start'))
  expect(reported).toEqual(['start'])
})
