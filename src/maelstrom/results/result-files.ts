/** Writes the verdict of a run: Maelstrom's results.edn and the lab's result.json. */
import { join } from 'node:path'
import { toPrettyEdn } from '../../history/formats/syntax/edn-writer.ts'
import { writeSuiteResult } from '../../lab/results/result-files.ts'
import { maelstrom } from '../../modes/maelstrom/mode.ts'
import { commandLineOf } from '../command-line.ts'
import type { Analysis } from './analysis.ts'
import type { RecordedHistory } from './jepsen-history.ts'
import { countOperations } from './operation-stats.ts'
import { writeStoreFile } from './store-folder.ts'
import type { TestRecord } from './test-record.ts'

/** Writes the verdict, and returns the text of results.edn. */
export function writeVerdict(folder: string, analysis: Analysis, record: TestRecord, { events }: RecordedHistory): string {
  const { options, incomplete } = record
  const { ok, fail, info } = countOperations(events).all
  writeSuiteResult({
    file: '',
    title: options.challenge === null ? `maelstrom test: ${options.workload}` : `Challenge ${options.challenge}: ${options.workload}`,
    mode: maelstrom.name,
    driver: maelstrom.driver,
    nodes: options.nodes.length,
    seed: String(options.seed),
    settings: { workload: options.workload, bin: options.bin },
    round: 1,
    cases: [],
    checks: analysis.checks.map(({ name, verdict }) => ({ ...verdict, name, passed: verdict.verdict === 'valid' })),
    verdicts: [],
    operations: { ok, fail, info },
    ribbon: [],
    stalls: [],
    incidents: [],
    hostLoss: [],
    cut: incomplete === null ? 'none' : 'interrupted',
    reproduce: commandLineOf(options),
    folder,
    ms: (events.at(-1)?.time ?? 0) / 1e6,
  })
  const text = toPrettyEdn(analysis.results)
  writeStoreFile(join(folder, 'results.edn'), `${text}\n`)
  return text
}
