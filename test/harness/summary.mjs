// The lines that end a round.
import { stripVTControlCharacters } from 'node:util'
import { describeMissing } from './programs.mjs'
import { QUICK_BUDGET_MS } from './tiers.mjs'

/** On a busy machine many files exceed the budget, and the slowest are the ones to look at. */
const MAX_SLOW_FILES = 5
/** A long cause keeps this many lines of each end. An assertion's message often begins with a command's whole output. */
const KEPT_LINES = 8
const MAX_LINE_LENGTH = 400

const seconds = (ms) => `${Math.round(ms / 1000)} s`
const minutes = (ms) => (ms / 60_000).toFixed(1)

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

/** Keeps both ends of a line, since Vitest appends the comparison to the message. */
function shortened(line) {
  const half = MAX_LINE_LENGTH / 2
  return line.length > MAX_LINE_LENGTH ? `${line.slice(0, half)} … ${line.slice(-half)}` : line
}

function excerptOf(text) {
  const lines = stripVTControlCharacters(text)
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map(shortened)
  const omitted = lines.length - 2 * KEPT_LINES
  return omitted > 1 ? [...lines.slice(0, KEPT_LINES), `… ${omitted} lines`, ...lines.slice(-KEPT_LINES)] : lines
}

function entryLines(heading, { name, cause, again }) {
  const details = [...excerptOf(cause), ...(again === undefined ? [] : [`again: ${again}`])]
  return [`${heading}: ${name}`, ...details.map((line) => `    ${line}`)]
}

/** The last line is `N passed, N failed`. */
export function summaryLines(steps, notes) {
  const totalMs = steps.reduce((total, { durationMs }) => total + durationMs, 0)
  return [
    ...slowFileLines(steps),
    ...skipLines(steps),
    ...steps.flatMap(({ name, stalled }) => stalled.flatMap((entry) => entryLines(`NO VERDICT after a stall, ${name}`, entry))),
    ...steps.flatMap(({ name, failures }) => failures.flatMap((entry) => entryLines(`FAILED ${name}`, entry))),
    ...notes,
    `${minutes(totalMs)} minutes: ${steps.map(({ name, durationMs }) => `${name} ${minutes(durationMs)}`).join(', ')}`,
    `${steps.flatMap(({ passed }) => passed).length} passed, ${steps.flatMap(({ failures }) => failures).length} failed`,
  ]
}
