// Runs the commands of a round. A step that passes prints one line.
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { emptyResult, readLabs, readTests } from './reports.mjs'

const NAME_WIDTH = 12
/** The command of this round, which repeats a failure that belongs to no single test. */
const THIS_COMMAND = ['npm test --', ...process.argv.slice(2)].join(' ')
const PROGRESS_REPORTER = join(import.meta.dirname, 'progress-reporter.mjs')
const JSON_REPORTER = join(import.meta.dirname, 'json-reporter.mjs')

/** The results of the steps so far. */
export const steps = []

/**
 * Runs a command and records its result. With `read`, the command's last flag takes the path of a JSON report, which `read` turns into
 * the lists of `reports.mjs`. Without it, the command is one check. Its output is shown only after a failure, unless it `showsProgress`.
 * `again` is the command that repeats the step.
 */
export async function step(name, [program, ...args], { read, env, again = THIS_COMMAND, isDeep = false, showsProgress = false }) {
  process.stdout.write(name.padEnd(NAME_WIDTH))
  const report = join(tmpdir(), `splitbrain-step-${randomUUID()}.json`)
  const output = showsProgress ? ['pipe', 'inherit'] : 'pipe'
  const options = { reject: false, preferLocal: true, stdio: ['ignore', output, output], all: true, env }
  const { exitCode, shortMessage, durationMs, all } = await execa(program, read ? [...args, report] : args, options)
  const result = existsSync(report) ? read(JSON.parse(readFileSync(report, 'utf8'))) : emptyResult()
  rmSync(report, { force: true })
  const { passed, failures, stalled, missing } = result
  if (exitCode === 0 && !read) passed.push(name)
  // `splitbrain run` exits with 3 if a lab lacks its program, and with 4 if one has no verdict.
  const isExplained =
    exitCode === 0 || failures.length > 0 || (exitCode === 3 && missing.length > 0) || (exitCode === 4 && stalled.length > 0)
  if (!isExplained) failures.push({ name: `exit code ${exitCode}`, cause: all || shortMessage, again })
  if ([passed, failures, stalled, missing].flat().length === 0) failures.push({ name: 'no test ran', cause: all, again })
  for (const failure of failures) failure.again ??= again
  if (failures.length > 0 && !showsProgress) console.log(`\n${all}`)
  const outcome = failures.length > 0 ? `${name} FAILED` : read ? `${passed.length} passed` : 'passed'
  console.log(`${showsProgress ? ' ' : ''}${outcome} in ${Math.round(durationMs / 1000)} s`)
  steps.push({ ...result, name, durationMs, isDeep })
}

/** Runs the test files whose paths contain one of `paths`. */
export async function vitest(name, paths, env = {}) {
  // Vitest would run every file if it got none.
  if (paths.length === 0) return
  const isDeep = env.SPLITBRAIN_DEEP === '1'
  // Soak tests print their measurements, and one file can take an hour.
  const reporter = paths[0].startsWith('test/soak/') ? 'default' : PROGRESS_REPORTER
  const flags = [...(isDeep ? [] : ['--tags-filter=!deep']), `--reporter=${reporter}`, `--reporter=${JSON_REPORTER}`]
  const read = (report) => readTests(report, env)
  await step(name, ['vitest', 'run', ...paths, ...flags, '--outputFile'], { read, env, isDeep, showsProgress: true })
}

/** `readLabs` decides which labs may lack their program. */
export async function labs(name, paths, flags = []) {
  if (paths.length === 0) return
  const isSimulated = flags.includes('--simulated')
  await step(name, [process.execPath, 'bin/splitbrain.js', 'run', ...paths, ...flags, '--jobs', '2', '--json'], {
    read: (report) => readLabs(report, isSimulated),
    again: `npm start -- run ${[...paths, ...flags].join(' ')}`,
    isDeep: !isSimulated,
    // All labs on real processes take too long to run in silence.
    showsProgress: paths.includes('labs') && !isSimulated,
  })
}
