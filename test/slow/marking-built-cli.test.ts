/** Every shipped exercise, marked on real clusters. What is wrong fails by waiting, so of the long ones that is in `test/slow/marking-all-solutions.test.ts`. */
import { test } from 'vitest'
import { exercises } from '../course/marking/exercise-fixtures.ts'
import { markExercise, type Solution } from '../e2e/exercise-marking-helpers.ts'

const SHORT: readonly string[] = ['two-carts']

test.each(exercises())('$name: all points for the right solution, none for the others', async (exercise) => {
  const of: readonly Solution[] = SHORT.includes(exercise.name) ? ['right', 'wrong', 'empty'] : ['right', 'empty']
  await markExercise(exercise, of, '--seeds', '1')
})
