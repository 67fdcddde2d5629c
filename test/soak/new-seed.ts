import { randomInt } from 'node:crypto'

/** The first seed of the tests that take new seeds each time. `npm run test:full` draws it, and prints the command that repeats it. */
export const NEW_SEED = Number(process.env.SPLITBRAIN_SEED || randomInt(1, 1_000_000_000))
