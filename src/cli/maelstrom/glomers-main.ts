/**
 * Entry point of the process in which `mark` performs one run of a challenge. Its arguments are the folder for `store/`, the index of the
 * run, and the words of `maelstrom test`. It writes each `GlomersReport` as a JSON line to standard output.
 */
import { writeSync } from 'node:fs'
import { Command } from 'commander'
import { watchStalls } from '../../lab/run/host/stall-detector.ts'
import { OverheadMeter } from '../../maelstrom/overhead-meter.ts'
import { judgePace } from '../../maelstrom/pace.ts'
import { decisiveCheck, isSafetyViolation } from '../../maelstrom/results/analysis.ts'
import { counterexampleOf, quoteLogs } from '../../maelstrom/results/explanation.ts'
import type { TestOptions } from '../../maelstrom/test-options.ts'
import { performTest, type TestOutcome } from '../../maelstrom/test-run.ts'
import type { GlomersReport } from '../../marking/nodes/run-judgement.ts'
import { addMaelstromTestFlags } from './test-flags.ts'
import { planTest } from './test-plan.ts'

const [baseDir = '', index = '', ...words] = process.argv.slice(2)
const options = planTest(addMaelstromTestFlags(new Command()).parse(words, { from: 'user' })).runs[Number(index)] as TestOptions
watchStalls(({ ms }) => report({ kind: 'stall', ms }))
const outcome = await performTest(options, {
  baseDir,
  output: { print: () => {}, progress: () => {} },
  signal: new AbortController().signal,
  meter: new OverheadMeter(true),
  onOperations: (areRunning) => report({ kind: areRunning ? 'started' : 'stopped' }),
})
// A stall that ended the run is reported only in the next turns of the event loop.
for (let turn = 0; turn < 2; turn++) await new Promise(setImmediate)
report(summarise(outcome))
process.exit(0)

function summarise(outcome: TestOutcome): GlomersReport {
  if (outcome.ending === 'interrupted') return { kind: 'crashed', why: 'the run was interrupted', nodeFailure: null }
  if (outcome.ending === 'crashed') return { kind: 'crashed', why: outcome.why, nodeFailure: outcome.nodeFailure }
  const { analysis, record, evidence } = outcome
  const check = decisiveCheck(analysis)
  const lines = [
    ...(check === undefined ? [] : counterexampleOf(check, evidence)),
    ...record.malformed.map(({ f, why }) => `a reply to ${f} had the wrong form: ${why}`),
    ...quoteLogs(record),
  ]
  return {
    kind: 'judged',
    failure: check === undefined ? null : { check: check.name, isProven: analysis.validity === 'invalid', why: check.verdict.why, lines },
    isSafetyViolation: check !== undefined && isSafetyViolation(check),
    hasLimits: options.limits !== null,
    labFaults: judgePace(record.pace, options).labFaults,
    rateShare: (record.pace?.operations ?? 0) / (options.rate * options.timeLimitS),
  }
}

function report(message: GlomersReport): void {
  writeSync(1, `${JSON.stringify(message)}\n`)
}
