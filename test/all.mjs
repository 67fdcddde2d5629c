// The project's test command. `npm test` is the short round (five minutes at most on two cores), `npm run test:full` the long one.
// Every step runs even if an earlier one failed; the last line counts them all. test/README.md explains the schedule.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { execa } from 'execa'

/** Random seeds of each mode in the short round. They are the first of the seeds that the full round runs. */
const SHORT_SEEDS = { raft: 12, dynamo: 6, primary: 10, sharded: 3, jobs: 6 }
/**
 * Random seeds of each mode in the full round, where --coverage fails if a situation never occurred. The rarest occurs in one seed of 33 in
 * primary mode, and in one of 19 in the others.
 */
const FULL_SEEDS = { raft: 120, dynamo: 120, primary: 300, sharded: 120, jobs: 120 }
/** The summary lists the test files that took at least this long. */
const SLOW_FILE_MS = 10_000
const SPLITBRAIN = [process.execPath, 'bin/splitbrain.js']
/** A prefix for CPU-bound commands, so that they take only the time that real clusters leave. */
const LOWEST_PRIORITY = ['nice', '-n', '19']

const round = process.argv.includes('--full') ? 'full' : 'short'
process.env.SPLITBRAIN_ROUND = round
// No test uses TLS. With this variable Node 20 loads all certificates at startup, which triples the cost of each of thousands of starts.
delete process.env.NODE_EXTRA_CA_CERTS
const scratch = mkdtempSync(join(tmpdir(), 'splitbrain-test-'))
const startedMs = Date.now()
const steps = []
const files = []

/** The path of a package's command. Starting it through npx would cost half a second more. */
const installed = (name) => join('node_modules', '.bin', name)
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`

/**
 * Runs a command and records its result. Its output is printed in one piece when it ends, unless it is `live`.
 * `count` returns the passed and failed tests of the command; without it, the command is one check.
 */
async function step(name, [program, ...args], { count, live = process.env.SPLITBRAIN_LIVE === '1' } = {}) {
  const atMs = Date.now()
  console.log(`── ${name}: started`)
  const { exitCode, cause, all } = await execa(program, args, {
    reject: false,
    ...(live ? { stdio: 'inherit' } : { stdin: 'ignore', all: true }),
  })
  const counted = count?.() ?? { passed: exitCode === 0 && count === undefined ? 1 : 0, failed: 0 }
  // An error outside any test (an unhandled rejection, a file that does not load) fails the command without failing a test.
  const failed = counted.failed === 0 && (exitCode !== 0 || counted.passed === 0) ? 1 : counted.failed
  const ms = Date.now() - atMs
  const outcome = failed === 0 ? 'passed' : 'FAILED'
  steps.push({ name, atMs, ms, outcome, passed: counted.passed, failed })
  if (all) console.log(`\n── ${name}\n${all}`)
  if (cause !== undefined) console.log(`cannot run ${program}: ${cause.message}`)
  console.log(`── ${name}: ${outcome} in ${seconds(ms)}`)
}

/** Returns the path for a step's JSON report, and a `count` that applies `countReport` to it. */
function reportOf(name, countReport) {
  const path = join(scratch, `${name}.json`)
  return { path, count: () => (existsSync(path) ? countReport(JSON.parse(readFileSync(path, 'utf8'))) : undefined) }
}

function vitest(name, args, { prefix = [], live } = {}) {
  const { path, count } = reportOf(name, ({ testResults, numPassedTests, numFailedTests }) => {
    files.push(...testResults.map((file) => ({ name: relative('.', file.name), ms: file.endTime - file.startTime })))
    return { passed: numPassedTests, failed: numFailedTests }
  })
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile=${path}`]
  return step(name, [...prefix, installed('vitest'), 'run', ...reporters, ...args], { count, live })
}

/** Runs the Vitest projects whose names begin with `project`. */
const slowTests = (project, options) =>
  vitest(`slow tests (${project})`, ['--config', 'test/slow/vitest.config.ts', '--project', `${project}*`], options)

function labs(name, paths) {
  const { path, count } = reportOf(name, ({ suites }) => {
    // A lab is skipped as a whole if its server is not installed. SPLITBRAIN_REQUIRE_SERVERS=1 makes that a failure instead.
    const cases = suites.flatMap((suite) => (suite.status === 'skipped' ? [] : suite.cases))
    const passed = cases.filter(({ status }) => status === 'passed').length
    return { passed, failed: cases.length - passed }
  })
  return step(name, [...SPLITBRAIN, 'run', ...paths, '--json', path, '--jobs', '2'], { count })
}

/** The soak labs come first, because they take longest. `soak/long` is left out: it repeats `soak/short` for five minutes. */
function fullRoundLabs() {
  const soaks = readdirSync('labs/soak').filter((name) => name !== 'long.md')
  const others = readdirSync('labs').filter((name) => name !== 'README.md' && name !== 'soak')
  return [...soaks.map((name) => join('labs/soak', name)), ...others.map((name) => join('labs', name))]
}

function seedStep(mode) {
  const count = (round === 'full' ? FULL_SEEDS : SHORT_SEEDS)[mode]
  // Both cores are busy with other steps, so a second worker would only repeat V8's warm-up.
  const args = ['sim', '--mode', mode, '--seeds', `1..${count}`, '--jobs', '1', ...(round === 'full' ? ['--coverage'] : [])]
  return [`${mode} in the simulator, ${count} seeds`, [...SPLITBRAIN, ...args]]
}

/** The CPU-bound steps that have not begun. */
const waiting = [
  ['types', [installed('tsc'), '--noEmit']],
  ['lint', [installed('biome'), 'check', '.']],
  ...Object.keys(SHORT_SEEDS).map(seedStep),
]

async function staticChecksAndSeeds() {
  while (waiting.length > 0) {
    const [name, command] = waiting.shift()
    await step(name, [...LOWEST_PRIORITY, ...command])
  }
}

async function slowClusterTests() {
  // `timing` leaves about one core idle, so it runs while `compute` still has work for that core.
  await slowTests('timing')
  // Two steps run at once. The labs meet only `clusters`: beside `parallel` or `soaks` they would fail from stalls.
  const queue = [() => labs('labs', fullRoundLabs()), ...['clusters', 'parallel', 'soaks'].map((project) => () => slowTests(project))]
  const work = async () => {
    while (queue.length > 0) await queue.shift()()
  }
  await Promise.all([work(), work()])
}

async function tests() {
  await vitest('unit and end-to-end tests', [], { live: true })
  // The labs mostly wait, so a second core is free for the steps that remain.
  if (round === 'short') await Promise.all([labs('smoke labs', ['labs/smoke.md', 'labs/dynamo/cap.md']), staticChecksAndSeeds()])
  else await Promise.all([slowClusterTests(), slowTests('compute', { prefix: LOWEST_PRIORITY })])
}

/** Prints the durations and the totals, and returns the number of failures. */
function summarize() {
  const column = (ms) => seconds(ms).padStart(9)
  console.log('\n     took  file')
  for (const { name, ms } of files.filter((file) => file.ms >= SLOW_FILE_MS).sort((a, b) => b.ms - a.ms))
    console.log(`${column(ms)}  ${name}`)
  console.log('\n    began      took  step')
  for (const { name, atMs, ms, outcome } of steps.sort((a, b) => a.atMs - b.atMs))
    console.log(`${column(atMs - startedMs)} ${column(ms)}  ${name}: ${outcome}`)
  const total = (field) => steps.reduce((sum, each) => sum + each[field], 0)
  console.log(`\n${round} round in ${((Date.now() - startedMs) / 1000).toFixed(0)} s`)
  console.log(`${total('passed')} passed, ${total('failed')} failed`)
  return total('failed')
}

await step('build', [process.execPath, 'src/build/build.mjs'])
await Promise.all([tests(), staticChecksAndSeeds()])
rmSync(scratch, { recursive: true, force: true })
process.exitCode = summarize() === 0 ? 0 : 1
