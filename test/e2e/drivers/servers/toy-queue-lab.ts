/** Runs a lab on the queue of the toy service, through the real command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { isFinalRead } from '../../../../src/history/final-reads.ts'
import type { CheckResult, RunResult, SuiteResult } from '../../../../src/report/result.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

export interface QueueLabResult {
  readonly code: number | null
  readonly suite: SuiteResult
  readonly check: CheckResult | undefined
  /** The acknowledged operations of the checker's clients on the last cluster. */
  readonly finalReads: readonly HistoryEvent[]
}

/** Steps in which the service receives a request, but its client gets no answer. */
export function withLostAnswer(request: string): string[] {
  return ['> hold n1 -> c2', '*', `> ${request} as=c2 timeout=500ms`, '*', '> release', '*']
}

export function writeToyQueue(bugs: string): string {
  const dir = freshFolder()
  const service = {
    ports: { client: 17001 },
    nodes: 1,
    env: { BUGS: bugs },
    start: ['node', join(ROOT, 'test/fixtures/coordination-service/server.mjs'), '{real}:{port.client}'],
    client: ['node', join(ROOT, 'examples/service/service-client.mjs')],
    operations: ['push', 'take', 'done', 'queue'],
  }
  writeFileSync(join(dir, 'toy.yaml'), JSON.stringify(service))
  return dir
}

export async function runQueueLab(bugs: string, ...lines: string[]): Promise<QueueLabResult> {
  const dir = writeToyQueue(bugs)
  const lab = ['---', 'mode: ./toy.yaml', '---', '# Jobs', '```lab', '> queue mail timeout=20s', '*', ...lines, '```']
  writeFileSync(join(dir, 'lab.md'), lab.join('\n'))
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', '-'], '', dir)
  const [suite] = out === '' ? [] : (JSON.parse(out) as RunResult).suites
  if (suite?.folder == null) throw new Error(`the lab did not run: ${err}`)
  const history = readFileSync(join(dir, suite.folder, 'history.jsonl'), 'utf8')
    .trimEnd()
    .split('\n')
  const finalReads = history.map((line): HistoryEvent => JSON.parse(line)).filter((event) => event.type === 'ok' && isFinalRead(event))
  return { code, suite, check: suite.checks.find(({ name }) => name === 'queue'), finalReads }
}
