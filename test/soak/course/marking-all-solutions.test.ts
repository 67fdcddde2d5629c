/** Marks the sample solutions of every shipped exercise, as a teacher would mark a class. */
import { test } from 'vitest'
import { markExercise } from '../../e2e/exercise-marking-helpers.ts'
import { exercises } from '../../marking/exercise-fixtures.ts'

test.each(exercises())('$name: full marks for the right solution, none for the wrong, empty or trick ones', async (exercise) => {
  await markExercise(exercise, ['right', 'wrong', 'empty', 'trick'])
})

test.each(exercises().filter(({ name }) => name === 'two-carts'))('$name: a single seed gives the same marks', async (exercise) => {
  await markExercise(exercise, ['right', 'wrong', 'empty'], '--seeds', '1')
})
