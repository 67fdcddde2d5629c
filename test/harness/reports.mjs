// Reads the JSON reports of Vitest and of `splitbrain run` into the lists of `emptyResult`.
import { isRequired, programOfMode } from './programs.mjs'
import { isStalled } from './stalls.mjs'
import { QUICK_BUDGET_MS, SMOKE_FOLDER, tierOf } from './tiers.mjs'

/** An entry of `failures` or `stalled` has a `name`, the text of its `cause`, and the command that runs it `again`. */
export function emptyResult() {
  return {
    passed: [],
    failures: [],
    // The tests and labs that a stall of the machine left without a verdict.
    stalled: [],
    // One program for each skip.
    missing: [],
    // The quick files over their budget, and the time of every file, each as `{ file, ms }`.
    tooSlow: [],
    durations: [],
  }
}

const shellQuoted = (text) => `'${text.replaceAll("'", "'\\''")}'`
const patternOf = (name) => `^${name.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('\n', '\\n')}$`

/** Returns a command line that runs `command` with these variables. */
export function withVariables(env, command) {
  return [...Object.entries(env).map(([name, value]) => `${name}=${value}`), command].join(' ')
}

function causeOf(errors) {
  const [{ message, diff = '', at } = { message: 'no error was reported' }] = errors
  const changes = diff.split('\n').filter((line) => /^(\u001b\[\d+m)*([-+] |Expected: |Received: )/.test(line))
  return [message, ...changes, ...(at === undefined ? [] : [`at ${at}`])].join('\n')
}

export function readTests({ files, unhandled }, env) {
  const result = emptyResult()
  const isDeep = env.SPLITBRAIN_DEEP === '1'
  for (const { file, ms, importMs, errors, tests: all } of files) {
    const tests = all.filter(({ tags }) => isDeep || !tags.includes('deep'))
    const again = withVariables(env, `npm run test:one -- ${file}`)
    // A file that does not load, or whose hook throws, fails without a failed test.
    if (errors.length > 0) result.failures.push({ name: file, cause: causeOf(errors), again })
    for (const test of tests) {
      const one = { name: `${file} > ${test.name}`, again: `${again} -t ${shellQuoted(patternOf(test.name))}` }
      if (test.state === 'passed') result.passed.push(one.name)
      else if (test.state === 'failed') result.failures.push({ ...one, cause: causeOf(test.errors) })
      else if (test.meta.stalled !== undefined) result.stalled.push({ ...one, cause: test.meta.stalled })
      else if (test.meta.missing !== undefined) result.missing.push(test.meta.missing)
    }
    result.durations.push({ file, ms: ms + importMs })
    const budgetedMs = file.startsWith(SMOKE_FOLDER) ? Math.max(...tests.map((test) => test.ms)) : ms
    if (env.SPLITBRAIN_QUICK === '1' && tierOf(file) === 'quick' && budgetedMs > QUICK_BUDGET_MS)
      result.tooSlow.push({ file, ms: budgetedMs })
  }
  result.failures.push(...unhandled.map((error) => ({ name: 'an error outside the tests', cause: causeOf([error]) })))
  return result
}

/** Returns all the reasons why a lab did not pass. A final check, a crash or a warning can fail a lab whose blocks all passed. */
export function reasonsOf({ cases, checks, incidents, warnings = [], cut }) {
  return [
    ...cases
      .filter(({ status }) => status !== 'passed' && status !== 'skipped')
      .map(({ line, why, commands, failedIndex }) => `line ${commands[failedIndex]?.line ?? line}: ${why}`),
    ...checks.filter(({ passed }) => !passed).map(({ name, verdict, why }) => `${name} is ${verdict}: ${why}`),
    ...incidents.filter(({ explained }) => explained === null).map(({ text }) => text),
    ...warnings.map(({ code, message }) => `${message} [${code}]`),
    ...(cut === 'none' ? [] : [`it ended early: ${cut}`]),
  ]
}

export function readLabs({ suites }, isSimulated) {
  const result = emptyResult()
  for (const suite of suites) {
    const { file, mode, status, skipped, lacksProgram, cases, seed, reproduce, ms } = suite
    const name = `${file} [${mode}]`
    if (status === 'skipped' || lacksProgram) {
      const program = programOfMode(mode)
      // The simulated computer runs no real programs. Their labs run in the part `labs`.
      if (isSimulated && (program !== undefined || mode === 'maelstrom')) continue
      if (program === undefined || isRequired(program))
        result.failures.push({ name, cause: `it must run here, but did not: ${skipped ?? cases[0].why}` })
      else result.missing.push(program)
      continue
    }
    if (!isSimulated) result.durations.push({ file, ms })
    result.passed.push(...cases.filter((each) => each.status === 'passed').map(({ line, heading }) => `${file}:${line} ${heading}`))
    if (status === 'passed') continue
    const list = isStalled(suite) ? result.stalled : result.failures
    list.push({
      name: `${name}, seed ${seed}`,
      cause: reasonsOf(suite).join('\n'),
      again: reproduce.replace(/^splitbrain/, 'npm start --'),
    })
  }
  return result
}
