/** Runs the application whose reads have a connection of their own. Its variable `READER` says how that connection recovers. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { LONG, runWith } from './failover-suite-runner.ts'

export const APP = join(import.meta.dirname, 'fixtures/own-reader-app.mjs')
export const LISTING = { request: 'GET /orders', pages: 'none', within: '1s' }
export const FAILS = { code: 1, verdict: 'invalid', causes: ['read-fails'] }

export function outcomeOf(code: number, suite) {
  const verdict = [...suite.verdicts, ...suite.checks].findLast(({ name }) => name === 'read-recovers')?.verdict
  return { code, verdict, causes: (suite.diagnoses ?? []).map(({ cause }) => cause) }
}

export async function runFailover(lab: string, env: object) {
  const { code, suites, rows, output } = await runWith(APP, [lab], ['--strict'], { env, read: LISTING })
  return { output, outcome: { ...outcomeOf(code, suites[0]), recovered: rows[0].recovered } }
}

/** Defines the tests of a store's failover suite. `failing` maps each lab to a reader that does not recover in it. */
export function testFailovers(store: string, failing: Record<string, string>): void {
  it.each(Object.entries(failing))('fails %s with the reader "%s"', LONG, async (lab, READER) => {
    const { output, outcome } = await runFailover(`${store}/${lab}`, { READER })
    expect(outcome, output).toEqual({ ...FAILS, recovered: 'no' })
  })

  it.each(['2-cut', '5-restart', '8-all-down'])('passes %s with a cached read that connects again', LONG, async (lab) => {
    const { output, outcome } = await runFailover(`${store}/${lab}`, { READER: 'reconnects', CACHE: '1' })
    expect(outcome, output).toMatchObject({ code: 0, causes: [], recovered: 'yes' })
  })
}
