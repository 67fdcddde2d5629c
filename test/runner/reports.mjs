// Reads the JSON reports of Vitest and of `splitbrain run`. Each reader returns lists:
// the names of what `passed`, the `failures`, one `missing` program for each skip, and the quick files that are `tooSlow`.
import { relative } from 'node:path'
import { isRequired, programOfMode } from './programs.mjs'
import { QUICK_BUDGET_MS, SMOKE_FOLDER, tierOf } from './tiers.mjs'

export function readTests({ testResults }, isDeep) {
  const result = { passed: [], failures: [], missing: [], tooSlow: [] }
  for (const { name, status, assertionResults, startTime, endTime } of testResults) {
    const file = relative('.', name)
    const tests = assertionResults.filter(({ tags }) => isDeep || !tags.includes('deep'))
    const namesOf = (wanted) => tests.filter((test) => test.status === wanted).map(({ fullName }) => `${file} > ${fullName}`)
    const failed = namesOf('failed')
    result.passed.push(...namesOf('passed'))
    // A file that does not load, or whose hook throws, fails without a failed test.
    result.failures.push(...(status === 'failed' && failed.length === 0 ? [file] : failed))
    result.missing.push(...tests.flatMap(({ meta }) => meta.missing ?? []))
    const ms = file.startsWith(SMOKE_FOLDER) ? Math.max(...tests.map(({ duration }) => duration ?? 0)) : endTime - startTime
    if (!isDeep && tierOf(file) === 'quick' && ms > QUICK_BUDGET_MS) result.tooSlow.push({ file, ms })
  }
  return result
}

export function readLabs({ suites }, isSimulated) {
  const result = { passed: [], failures: [], missing: [] }
  for (const { file, mode, status, skipped, cases } of suites) {
    if (status === 'skipped') {
      const program = programOfMode(mode)
      // The simulated computer runs no real programs. Their labs run in the part `labs`.
      if (isSimulated && (program !== undefined || mode === 'maelstrom')) continue
      if (program === undefined || isRequired(program)) result.failures.push(`${file} must run here, but was skipped: ${skipped}`)
      else result.missing.push(program)
      continue
    }
    const nameOf = ({ line, heading }) => `${file}:${line} ${heading}`
    const failed = cases.filter((each) => each.status !== 'passed').map(nameOf)
    const outdated = cases.flatMap(({ commands }) => commands).filter(({ earlierWording }) => earlierWording)
    failed.push(...outdated.map(({ line }) => `${file}:${line} quotes earlier wording`))
    result.passed.push(...cases.filter((each) => each.status === 'passed').map(nameOf))
    // A final check or a warning can fail a lab whose blocks all passed.
    result.failures.push(...(status !== 'passed' && failed.length === 0 ? [file] : failed))
  }
  return result
}
