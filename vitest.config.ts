import { defineConfig } from 'vitest/config'

/** Tests of code that starts no lab: files of one worker share what they load, which takes half the time. */
const pure = [
  'protocol',
  'models',
  'modes',
  'runtime/node',
  'history',
  'checkers',
  'events',
  'report',
  'tui',
  'lab/language',
  'course/lessons',
  'sim',
].map((folder) => `test/${folder}/**/*.test.{ts,tsx}`)

export default defineConfig({
  test: {
    globalSetup: 'test/scratch.ts',
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // Real clusters mostly wait: three at once keep two cores busy.
    maxWorkers: 3,
    projects: [
      { extends: true, test: { name: 'pure', include: pure, isolate: false } },
      { extends: true, test: { name: 'real', include: ['test/**/*.test.{ts,tsx}'], exclude: ['test/slow/**', ...pure] } },
    ],
  },
})
