// Runs the steps of `npm test`, or with `--full [PART…]` those of the deep round, one after the other. `--ci` adds the part `macos`.
// Every step runs even if an earlier one failed; the last line counts them all.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'

const isDeep = process.argv.includes('--full')
const steps = []

/**
 * Runs a command and records its result. With `count`, the command's last flag takes the path of a JSON report, from which `count`
 * returns the passed and failed tests. Without it, the command is one check.
 */
async function step(name, [program, ...args], count) {
  console.log(`\n── ${name}`)
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-step-'))
  const report = join(folder, 'report.json')
  const options = { reject: false, preferLocal: true, stdio: 'inherit' }
  const { exitCode, cause, durationMs } = await execa(program, count ? [...args, report] : args, options)
  if (cause !== undefined) console.log(`cannot run ${program}: ${cause.message}`)
  const counted = existsSync(report)
    ? count(JSON.parse(readFileSync(report, 'utf8')))
    : { passed: exitCode === 0 && !count ? 1 : 0, failed: 0 }
  rmSync(folder, { recursive: true })
  // An error outside any test (an unhandled rejection, a file that does not load) fails the command without failing a test.
  const failed = counted.failed === 0 && (exitCode !== 0 || counted.passed === 0) ? 1 : counted.failed
  steps.push({ name, durationMs, passed: counted.passed, failed })
}

function vitest(name, ...args) {
  const tags = isDeep ? [] : ['--tags-filter=!deep', '--hideSkippedTests']
  const command = ['vitest', 'run', ...args, ...tags, '--reporter=default', '--reporter=json', '--outputFile']
  return step(name, command, (report) => ({ passed: report.numPassedTests, failed: report.numFailedTests }))
}

function countLabs({ suites }) {
  // A lab is skipped as a whole if its server is not installed. SPLITBRAIN_REQUIRE_SERVERS=1 makes that a failure instead.
  const cases = suites.flatMap((suite) => (suite.status === 'skipped' ? [] : suite.cases))
  const passed = cases.filter(({ status }) => status === 'passed').length
  return { passed, failed: cases.length - passed }
}

/** Whether `dist/` is newer than all that it is built from, as it is after `npm ci`. */
function isBuilt() {
  const builtMs = statSync('dist/THIRD-PARTY.txt', { throwIfNoEntry: false })?.mtimeMs ?? 0
  const sources = readdirSync('src', { recursive: true }).map((name) => join('src', name))
  return ['package.json', 'package-lock.json', ...sources].every((path) => statSync(path).mtimeMs < builtMs)
}

/** Runs the smoke tests as on macOS: on Linux, `test/scratch.ts` loads the imitation into each process. */
async function macos() {
  if (process.platform === 'linux') process.env.SPLITBRAIN_IMITATE_MACOS = '1'
  await vitest('macos', '--project=e2e', 'test/e2e/smoke/')
  delete process.env.SPLITBRAIN_IMITATE_MACOS
}

const PARTS = {
  unit: () => vitest('unit', '--project=unit', '--project=mocked'),
  e2e: () => vitest('e2e', '--project=e2e'),
  macos,
  labs: () => step('labs', [process.execPath, 'bin/splitbrain.js', 'run', 'labs', '--jobs', '2', '--json'], countLabs),
  ...Object.fromEntries(readdirSync('test/soak').map((name) => [name, () => vitest(name, '--project=soak', `test/soak/${name}/`)])),
}

const known = isDeep ? Object.keys(PARTS) : ['unit', 'e2e', 'macos']
const byDefault = known.filter((name) => name !== 'macos' || isDeep || process.argv.includes('--ci'))
const named = process.argv.slice(2).filter((word) => word !== '--full' && word !== '--ci')
const unknown = named.find((name) => !known.includes(name))
if (unknown !== undefined) {
  console.error(`unknown part "${unknown}". The parts are ${known.join(', ')}. For one file, use: npx vitest run FILE`)
  process.exit(2)
}

if (isDeep) process.env.SPLITBRAIN_DEEP = '1'
if (named.length === 0) {
  await step('types', ['npm', 'run', '--silent', 'types'])
  await step('lint', ['biome', 'check', '.'])
}
if (!isBuilt()) await step('build', [process.execPath, 'src/build/build.mjs'])
for (const name of named.length === 0 ? byDefault : named) await PARTS[name]()

const total = (field) => steps.reduce((sum, each) => sum + each[field], 0)
const seconds = (ms) => `${(ms / 1000).toFixed(0).padStart(6)} s`
console.log()
for (const { name, durationMs, failed } of steps) console.log(`${seconds(durationMs)}  ${name}: ${failed === 0 ? 'passed' : 'FAILED'}`)
console.log(`${seconds(total('durationMs'))}  in total`)
console.log(`${total('passed')} passed, ${total('failed')} failed`)
process.exitCode = total('failed') === 0 ? 0 : 1
