/** Expresses the options of `maelstrom test` as settings of maelstrom mode, so that a test is an ordinary run of the lab. */

import { optionsFromSettings } from '../lab/run/options-from-settings.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import { maelstrom } from '../modes/maelstrom/mode.ts'
import type { TestOptions } from './test-options.ts'

/** Returns the ids by which the history knows the nodes, whatever names their programs see. */
export function nodeIdsOfTest({ nodes }: TestOptions): string[] {
  return nodes.map((_, i) => `n${(nodes[0] === 'n1' ? 1 : 0) + i}`)
}

/** Throws UsageError for a setting that the mode refuses. */
export function runOptionsOfTest(test: TestOptions): Omit<RunOptions, 'baseDir'> {
  const ids = nodeIdsOfTest(test)
  const settings = {
    nodes: test.nodes.length,
    seed: test.seed,
    workload: test.workload,
    bin: test.bin,
    args: JSON.stringify(test.args),
    'first-node': ids[0] === 'n1' ? 1 : 0,
    ...(test.nodes.some((name, i) => name !== ids[i]) && { 'node-names': test.nodes.join(',') }),
    latency: `${test.latencyMs}ms`,
    'latency-dist': test.latencyDist,
    topology: test.topology,
    concurrency: test.concurrency,
    'key-count': test.keyCount,
    'max-txn-length': test.maxTxnLength,
    'max-writes-per-key': test.maxWritesPerKey,
    'consistency-models': test.consistencyModels.join(','),
    strict: test.strict ? 'on' : 'off',
    ...(test.passEnv !== undefined && { 'pass-env': test.passEnv.join(',') }),
    'init-timeout': `${Math.round(test.initTimeoutS * 1000)}ms`,
  }
  const given = Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }))
  return { ...optionsFromSettings(maelstrom, given), patience: 1, attach: false, probe: false }
}
