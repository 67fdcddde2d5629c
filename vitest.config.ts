import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { constantExports } from './test/constant-exports.ts'
import { embeddedScripts } from './test/embedded-scripts.ts'
import { HANG_MS } from './test/hang-limit.ts'
import { LongestFirst } from './test/harness/longest-first.mjs'
import { relativeImports } from './test/relative-imports.ts'

const MINUTE_MS = 60_000
const MOCKED = 'test/**/*.mocked.test.ts'

export default defineConfig({
  plugins: [constantExports, embeddedScripts, relativeImports],
  resolve: { alias: { 'splitbrain/protocol': join(import.meta.dirname, 'src/protocol/public/index.ts') } },
  test: {
    globalSetup: 'test/scratch.ts',
    setupFiles: ['test/restore-worker.ts', 'test/property-seed.ts', 'test/deep-timeout.ts'],
    isolate: false,
    // A forgotten `test.only` would skip the rest of its file.
    allowOnly: false,
    sequence: { sequencer: LongestFirst },
    // All projects share one cache of transformed sources, in node_modules.
    fsModuleCache: true,
    testTimeout: MINUTE_MS,
    hookTimeout: HANG_MS + MINUTE_MS,
    expect: { poll: { timeout: HANG_MS } },
    // More concurrent clusters than this stall each other on two cores.
    maxConcurrency: 2,
    tags: [{ name: 'deep', description: 'Further cases of a feature, which only the deep round runs.', timeout: 10 * MINUTE_MS }],
    // Each project has its own groupOrder, so that real clusters never run beside CPU-bound tests.
    projects: [
      {
        extends: true,
        test: {
          // Tests that start no process and open no socket.
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/e2e/**', 'test/soak/**', MOCKED],
          maxWorkers: '100%',
          // The comparisons of our imitations with Node call its deprecated functions too.
          execArgv: ['--no-deprecation'],
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          // Tests that call vi.mock, which a shared worker cannot undo.
          name: 'mocked',
          include: [MOCKED],
          isolate: true,
          maxWorkers: 3,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          // Tests with real processes, sockets, servers or terminals. They keep two cores busy, so more workers gain nothing.
          name: 'e2e',
          include: ['test/e2e/**/*.test.{ts,tsx}'],
          exclude: [MOCKED],
          maxWorkers: 3,
          // A wait that hangs ends first, so that its message is shown.
          testTimeout: HANG_MS + MINUTE_MS,
          sequence: { groupOrder: 3 },
        },
      },
      {
        extends: true,
        test: {
          // Tests that saturate the machine: many seeds, minutes of load, benchmarks.
          name: 'soak',
          include: ['test/soak/**/*.test.ts'],
          isolate: true,
          maxWorkers: 1,
          testTimeout: 30 * MINUTE_MS,
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
})
