// The lines that end a round.
import { describeMissing } from './programs.mjs'
import { QUICK_BUDGET_MS } from './tiers.mjs'

/** On a busy machine many files exceed the budget, and the slowest are the ones to look at. */
const MAX_SLOW_FILES = 5

const seconds = (ms) => `${Math.round(ms / 1000)} s`

function slowFileLines(steps) {
  const files = steps.flatMap(({ tooSlow }) => tooSlow).sort((a, b) => b.ms - a.ms)
  if (files.length === 0) return []
  return [
    `over the budget of ${seconds(QUICK_BUDGET_MS)}; if the machine was idle, speed them up or name them *.slow.test.ts:`,
    ...files.slice(0, MAX_SLOW_FILES).map(({ file, ms }) => `  ${seconds(ms)}  ${file}`),
    ...(files.length > MAX_SLOW_FILES ? [`  and ${files.length - MAX_SLOW_FILES} more`] : []),
  ]
}

function skipLines(steps) {
  const missing = steps.flatMap((step) => step.missing)
  const countOf = (program) => missing.filter((one) => one === program).length
  return [...new Set(missing)].sort().map((program) => `${countOf(program)} skipped: ${describeMissing(program)}`)
}

/** The last line is `N passed, N failed`. */
export function summaryLines(steps, notes) {
  const failures = steps.flatMap(({ name, failures }) => failures.map((failure) => `FAILED ${name}: ${failure}`))
  return [
    ...slowFileLines(steps),
    ...skipLines(steps),
    ...failures,
    ...notes,
    `${seconds(steps.reduce((total, { durationMs }) => total + durationMs, 0))} in total`,
    `${steps.flatMap(({ passed }) => passed).length} passed, ${failures.length} failed`,
  ]
}
