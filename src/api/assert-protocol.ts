/** Runs `splitbrain sim` for a user's test. A subprocess keeps the test's fake timers and the simulator's replaced globals apart. */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type * as Api from '../api-types.ts'
import { type FindingFolder, openFindingFolder } from '../lab/run/recording/run-folder.ts'
import { packagePath } from '../package.ts'
import type { SimReport } from '../sim/cli/json-report.ts'
import { formatScope } from '../sim/runner/seed-scope.ts'
import { exit } from '../util/exit-code-table.ts'
import { bundlePath } from '../util/io/bundle-paths.ts'
import { shellQuote } from '../util/io/command-hint.ts'
import { checkOptionNames, checkOptionValues, checkText } from './argument-checks.ts'

const DEFAULT_SEEDS = 100
const SCRIPT = packagePath('bin/splitbrain.js')
const FAILURE_CODES = new Map<number | null, Api.ProtocolFailure['code']>([
  [exit.failed, 'invalid'],
  [exit.unknown, 'unknown'],
  [exit.usage, 'usage'],
])
const HEADLINES: Readonly<Record<Api.ProtocolFailure['code'], string>> = {
  invalid: 'breaks a rule',
  unknown: 'has the verdict unknown',
  usage: 'cannot be simulated',
  environment: 'was not simulated to the end',
}

interface SimOutput {
  readonly exitCode: number | null
  readonly stdout: string
  readonly stderr: string
  /** The path of the schedule, if one was saved. */
  readonly schedule?: string
}

export const assertProtocol: typeof Api.assertProtocol = async (file, options = {}) => {
  const path = pathOf(file)
  const flags = [`--mode=${path}`, ...flagsOf(options)]
  if (options.for === undefined) return assertSeeds(path, flags, seedRange(options.seeds ?? DEFAULT_SEEDS))
  if (options.seeds !== undefined) throw new TypeError('assertProtocol accepts either the option "seeds" or the option "for", but not both')
  const search = await runSavingSim([...flags, `--for=${options.for}`, '--json=-'])
  if (search.exitCode !== exit.passed) throw failure(path, { ...search, stdout: '' })
  return passOf(JSON.parse(search.stdout))
}

async function assertSeeds(path: string, flags: readonly string[], seeds: string): Promise<Api.ProtocolPass> {
  const { exitCode, stdout: json, stderr } = await runSim([...flags, `--seeds=${seeds}`, '--json=-'])
  if (exitCode === exit.passed) return passOf(JSON.parse(json))
  if (exitCode === exit.failed && json !== '') {
    const { invalid }: SimReport = JSON.parse(json)
    const shrunk = await runSavingSim([...flags, `--seeds=${invalid[0]}`, '--minimise'])
    if (shrunk.exitCode === exit.failed && shrunk.schedule !== undefined) throw failure(path, shrunk)
  }
  // A failure that cannot be shrunk still counts. The range's own output has its trace and its debug command.
  throw failure(path, { exitCode, stdout: '', stderr })
}

function passOf(report: SimReport): Api.ProtocolPass {
  const { notChecked = [], notServed = [], notSent = [], timersNotOutlasted = [] } = report
  return { notChecked, notServed, notSent, timersNotOutlasted, leftOut: formatScope(report) }
}

function pathOf(file: string | { readonly href: string }): string {
  const text = typeof file === 'string' ? file : (file?.href ?? file)
  checkText('assertProtocol', text)
  return text.startsWith('file:') ? fileURLToPath(text) : text
}

function flagsOf(options: Api.AssertProtocolOptions): string[] {
  checkOptionNames('assertProtocol', options, ['seeds', 'for', 'bug', 'nodes', 'settings', 'jobs', 'repeatAll'])
  const { bug, nodes, jobs, settings = {}, repeatAll = false } = options
  if (typeof repeatAll !== 'boolean') throw new TypeError(`the option "repeatAll" must be true or false, not ${JSON.stringify(repeatAll)}`)
  checkOptionValues('settings', settings)
  const assignments = (values: object): string[] =>
    Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]))
  return [
    ...assignments({ bug, nodes, jobs }).map((text) => `--${text}`),
    ...assignments(settings).flatMap((text) => ['--set', text]),
    ...(repeatAll ? ['--repeat-all'] : []),
  ]
}

function seedRange(seeds: number | string): string {
  if (typeof seeds === 'string') return seeds
  if (Number.isInteger(seeds) && seeds > 0) return `1..${seeds}`
  throw new TypeError(`the option "seeds" must be a count of at least 1, or a range such as '1..100', not ${seeds}`)
}

/** Like `runSim`, and saves the schedule of a failure in a run folder. */
async function runSavingSim(flags: readonly string[]): Promise<SimOutput> {
  let folder: FindingFolder
  try {
    folder = openFindingFolder(process.cwd())
  } catch {
    // A test in a read-only project still needs its verdict.
    return runSim(flags)
  }
  const { schedule, close } = folder
  const output = await runSim([...flags, `--save=${schedule}`]).finally(close)
  return existsSync(schedule) ? { ...output, schedule } : output
}

function runSim(flags: readonly string[]): Promise<SimOutput> {
  const args = [bundlePath('sim-process.js'), String(process.pid), SCRIPT, 'sim', ...flags]
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] })
    const output = { stdout: '', stderr: '' }
    child.stdout.setEncoding('utf8').on('data', (text) => (output.stdout += text))
    child.stderr.setEncoding('utf8').on('data', (text) => (output.stderr += text))
    child.on('error', reject)
    child.on('close', (exitCode) => resolve({ exitCode, ...output }))
  })
}

function failure(path: string, { exitCode, stdout, stderr, schedule }: SimOutput): Api.ProtocolFailure {
  const code = FAILURE_CODES.get(exitCode) ?? 'environment'
  const message = `${path} ${HEADLINES[code]}\n\n${stdout}${stderr}`.trimEnd()
  if (schedule === undefined) return Object.assign(new Error(message), { code })
  // The paths are absolute, since a test runner's working directory may differ from the user's.
  const command = `node ${shellQuote(SCRIPT)} debug ${shellQuote(schedule)}`
  return Object.assign(new Error(`${message}\nstep by step: ${command}`), { code, schedule })
}
