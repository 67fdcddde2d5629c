/** The slow tests, in projects by what they need from the machine. test/all.mjs decides which projects run side by side. */
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { constantExports } from '../constant-exports.ts'
import { isolatedFiles } from '../isolated-files.ts'

const files = (...names: readonly string[]): string[] => names.map((name) => `test/slow/${name}.test.ts`)

/** CPU-bound tests that read no real clock, so they can run at the lowest priority. */
const compute = files(
  'checker-fuzz',
  'checker-metamorphic',
  'custom-simulation',
  'directed-bugs',
  'dynamo-digest',
  'dynamo-node-integration',
  'explore',
  '*-seeds',
  'bugs-sim',
  'isolation-anomalies',
  'linearizability-complexity',
  'maelstrom-broadcast-figures',
  'pbs-checker',
  'power-cuts',
  'protocol-bugs',
  'report-size',
  'ring-efficiency',
  'seed-coverage',
  'sharded-course-conformance',
  'sharded-transaction-client',
  'sim-runner',
)
/** Long tests that each run several clusters at once. */
const parallel = files('autograder-solutions', 'bugs-real', 'lesson-playthrough', 'marking-all-solutions', 'start-screen-suggestions')
/** Tests that run for at least a set number of minutes on any machine. */
const soaks = files('*soak', 'raft-bounded-growth')
/** Tests that assert on wall-clock time or saturate the machine. They run one at a time, with no other cluster beside them. */
const timing = files(
  'bench-*',
  'hostile-network',
  'maelstrom-driver',
  'mapreduce-large-job',
  'marking-nodes',
  'orphan-*',
  'real-health',
  'tui-output-volume',
)

/** The longest test files. They start first in their projects, so that no worker is left with a long file at the end. */
const LONGEST = files('bugs-sim', 'bundled-protocols-seeds', 'checker-fuzz', 'dynamo-soak', 'raft-soak')

class LongestFirst extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const index = LONGEST.findIndex((file) => moduleId.endsWith(file))
      return index < 0 ? LONGEST.length : index
    }
    return (await super.sort(specifications)).sort((a, b) => rank(a) - rank(b))
  }
}

const outsideClusters = [...compute, ...parallel, ...soaks, ...timing]
const isolated = isolatedFiles.filter((file) => file.startsWith('test/slow/'))

/** A test that waits for a state that never comes must not use up the round's hour. */
const WAITS = { testTimeout: 600_000 }

const projects = [
  { name: 'compute', include: compute, maxWorkers: 2, isolate: false },
  { name: 'clusters', include: files('**/*'), exclude: [...outsideClusters, ...isolated], maxWorkers: 1, isolate: false, ...WAITS },
  { name: 'clusters-isolated', include: isolated, exclude: outsideClusters, maxWorkers: 1, ...WAITS },
  { name: 'parallel', include: parallel, maxWorkers: 1, ...WAITS },
  { name: 'soaks', include: soaks, maxWorkers: 2 },
  { name: 'timing', include: timing, maxWorkers: 1 },
]

export default defineConfig({
  plugins: [constantExports],
  resolve: { alias: { 'splitbrain/protocol': `${import.meta.dirname}/../../src/protocol/public/index.ts` } },
  test: {
    globalSetup: 'test/scratch.ts',
    // All projects share one cache of transformed sources, in node_modules. Without it each project transforms them again.
    experimental: { fsModuleCache: true },
    testTimeout: 1_800_000,
    hookTimeout: 120_000,
    // The limit for `test.concurrent`. Lessons mostly wait, but four at once beside other tests overload two cores.
    maxConcurrency: 2,
    sequence: { sequencer: LongestFirst },
    projects: projects.map((project, groupOrder) => ({ extends: true, test: { ...project, sequence: { groupOrder } } })),
  },
})
