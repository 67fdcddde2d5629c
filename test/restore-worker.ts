/** Runs around each test file. The files of a worker share their imports, which saves a second a file, so none may leave a mock behind. */
import { readFileSync } from 'node:fs'
import { afterAll, expect, vi } from 'vitest'

// A module mock reaches only the modules that are loaded after it, and stays in them.
const mocksModules = /\bvi\.(mock|doMock)\(/.test(readFileSync(expect.getState().testPath, 'utf8'))
if (mocksModules) vi.resetModules()

afterAll(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  vi.unstubAllGlobals()
  if (mocksModules) vi.resetModules()
})
