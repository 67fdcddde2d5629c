/** Runs around each test file. The files of a worker share their imports, which saves a second a file, so none may leave a mock behind. */
import { readFileSync } from 'node:fs'
import { afterAll, expect, vi } from 'vitest'

const { testPath } = expect.getState()
if (!testPath.includes('.mocked.') && /\bvi\.(mock|doMock)\(/.test(readFileSync(testPath, 'utf8')))
  throw new Error('a file that mocks a module needs a worker of its own: name it NAME.mocked.test.ts')

afterAll(() => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
  vi.unstubAllGlobals()
})
