/** Gives the tests of a file `NAME.deep.test.ts` the timeout that the tag `deep` has in `vitest.config.ts`. */
import { expect, vi } from 'vitest'

if (expect.getState().testPath.includes('.deep.')) vi.setConfig({ testTimeout: 10 * 60_000 })
