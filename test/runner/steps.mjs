// Runs the commands of a round. A step that passes prints one line.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { readLabs, readTests } from './reports.mjs'

export const RUN_LABS = [process.execPath, 'bin/splitbrain.js', 'run', 'labs']
const NAME_WIDTH = 12
const PROGRESS_REPORTER = join(import.meta.dirname, 'progress-reporter.mjs')
const JSON_REPORTER = join(import.meta.dirname, 'json-reporter.mjs')

/** The results of the steps so far. */
export const steps = []

/**
 * Runs a command and records its result. With `read`, the command's last flag takes the path of a JSON report, which `read` turns into
 * the lists of `reports.mjs`. Without it, the command is one check. Its output is shown only after a failure, unless it `showsProgress`.
 */
export async function step(name, [program, ...args], { read, env, showsProgress = false } = {}) {
  process.stdout.write(name.padEnd(NAME_WIDTH))
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-step-'))
  const report = join(folder, 'report.json')
  const output = showsProgress ? 'inherit' : 'pipe'
  const options = { reject: false, preferLocal: true, stdio: ['ignore', output, output], all: true, env }
  const { exitCode, cause, durationMs, all } = await execa(program, read ? [...args, report] : args, options)
  const result = { name, durationMs, passed: exitCode === 0 && !read ? [name] : [], failures: [], missing: [], tooSlow: [] }
  if (existsSync(report)) Object.assign(result, read(JSON.parse(readFileSync(report, 'utf8'))))
  rmSync(folder, { recursive: true })
  const { passed, failures, missing } = result
  // An error outside any test, such as an unhandled rejection, fails the command without failing a test.
  if (failures.length === 0 && exitCode !== 0) failures.push(cause?.message ?? `exit code ${exitCode}; see the output above`)
  if (failures.length + passed.length + missing.length === 0) failures.push('no test ran')
  if (failures.length > 0 && all) console.log(`\n${all}`)
  const outcome = failures.length > 0 ? `${name} FAILED` : read ? `${passed.length} passed` : 'passed'
  console.log(`${showsProgress ? ' ' : ''}${outcome} in ${Math.round(durationMs / 1000)} s`)
  steps.push(result)
}

/** Runs the test files whose paths contain one of `paths`. */
export async function vitest(name, paths, env = {}) {
  // Vitest would run every file if it got none.
  if (paths.length === 0) return
  const isDeep = env.SPLITBRAIN_DEEP === '1'
  // Soak tests print their measurements, and one file can take an hour.
  const reporter = paths[0].startsWith('test/soak/') ? 'default' : PROGRESS_REPORTER
  const flags = [...(isDeep ? [] : ['--tags-filter=!deep']), `--reporter=${reporter}`, `--reporter=${JSON_REPORTER}`]
  const read = (report) => readTests(report, isDeep)
  await step(name, ['vitest', 'run', ...paths, ...flags, '--outputFile'], { read, env, showsProgress: true })
}

/** The command may skip any lab, because `readLabs` decides which skips are failures. */
export function labs(name, ...flags) {
  const isSimulated = flags.includes('--simulated')
  return step(name, [...RUN_LABS, ...flags, '--strict', '--jobs', '2', '--json'], {
    read: (report) => readLabs(report, isSimulated),
    env: { SPLITBRAIN_REQUIRE_SERVERS: '0' },
    // All labs on real processes take too long to run in silence.
    showsProgress: flags.length === 0,
  })
}
