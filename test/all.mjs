// Runs the steps of `npm test`, or with `--full [PART…]` those of the deep round, one after the other. See test/README.md.
// Every step runs even if an earlier one failed; the last line counts them all.
import { randomInt } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { execa } from 'execa'
import { deepFiles, parseSlice, rotatingSlice, sliceOf } from './slices.mjs'

const LABS = [process.execPath, 'bin/splitbrain.js', 'run', 'labs']
const REAL_PROGRAMS = ['etcd', 'maelstrom', 'mongodb', 'nats', 'postgres', 'redis', 'redis-cluster']
const UNIT_PROJECTS = ['--project=unit', '--project=mocked']
const DEEP = { SPLITBRAIN_DEEP: '1' }
/** The parts that take new seeds each time. Neither `npm test` nor a slice runs them. */
const SEEDED_PARTS = ['seeds', 'search', 'generated']
/** The parts that plain `npm test` leaves out. */
const CI_PARTS = ['macos', 'simulated']
const SEED = process.env.SPLITBRAIN_SEED || String(randomInt(1, 1_000_000_000))
const steps = []

function refuse(message) {
  console.error(message)
  process.exit(2)
}

function readArguments() {
  const options = { full: { type: 'boolean' }, ci: { type: 'boolean' }, slice: { type: 'string' }, list: { type: 'boolean' } }
  try {
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return refuse(
      `${error.message.split('. ')[0]}. The options are --full, --ci, --slice and --list. For one file, use: npx vitest run FILE`,
    )
  }
}

/**
 * Runs a command and records its result. With `read`, the command's last flag takes the path of a JSON report, from which `read`
 * returns the number of passed tests and the names of the failed ones. Without it, the command is one check.
 */
async function step(name, [program, ...args], { read, env } = {}) {
  console.log(`\n── ${name}`)
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-step-'))
  const report = join(folder, 'report.json')
  const options = { reject: false, preferLocal: true, stdio: 'inherit', env }
  const { exitCode, cause, durationMs } = await execa(program, read ? [...args, report] : args, options)
  if (cause !== undefined) console.log(`cannot run ${program}: ${cause.message}`)
  const { passed, failures } = existsSync(report)
    ? read(JSON.parse(readFileSync(report, 'utf8')))
    : { passed: exitCode === 0 && !read ? 1 : 0, failures: [] }
  rmSync(folder, { recursive: true })
  // An error outside any test, such as an unhandled rejection, fails the command without failing a test.
  if (failures.length === 0 && (exitCode !== 0 || passed === 0))
    failures.push(exitCode === 0 ? 'no test ran' : `exit code ${exitCode}; see the output above`)
  steps.push({ name, durationMs, passed, failures })
}

function readTests({ numPassedTests, testResults }) {
  const failures = testResults.flatMap(({ name, status, assertionResults }) => {
    const file = relative('.', name)
    const failed = assertionResults.filter((test) => test.status === 'failed').map(({ fullName }) => `${file} > ${fullName}`)
    // A file that does not load, or whose hook throws, fails without a failed test.
    return status === 'failed' && failed.length === 0 ? [file] : failed
  })
  return { passed: numPassedTests, failures }
}

function vitest(name, args, env) {
  const tags = env.SPLITBRAIN_DEEP === '1' ? [] : ['--tags-filter=!deep', '--hideSkippedTests']
  return step(name, ['vitest', 'run', ...args, ...tags, '--reporter=default', '--reporter=json', '--outputFile'], { read: readTests, env })
}

/** A lab is skipped as a whole if its server is not installed. */
function isSkipAllowed({ file }) {
  const { SPLITBRAIN_REQUIRE_SERVERS, SPLITBRAIN_WITHOUT_MONGODB } = process.env
  return SPLITBRAIN_REQUIRE_SERVERS !== '1' || (SPLITBRAIN_WITHOUT_MONGODB === '1' && file.startsWith('labs/mongodb/'))
}

function readLabs({ suites }, maySkip = isSkipAllowed) {
  const failures = suites.flatMap(({ file, mode, status, skipped, cases }) => {
    if (status === 'skipped') return maySkip({ file, mode }) ? [] : [`${file} must run here, but was skipped: ${skipped}`]
    const failed = cases.filter((each) => each.status !== 'passed').map(({ line, heading }) => `${file}:${line} ${heading}`)
    const outdated = cases.flatMap(({ commands }) => commands).filter(({ earlierWording }) => earlierWording)
    failed.push(...outdated.map(({ line }) => `${file}:${line} quotes earlier wording`))
    // A final check or a warning can fail a lab whose blocks all passed.
    return status !== 'passed' && failed.length === 0 ? [file] : failed
  })
  return { passed: suites.flatMap(({ cases }) => cases).filter(({ status }) => status === 'passed').length, failures }
}

/** The command may skip any lab, because `readLabs` decides which skips are failures. */
function labs(name, ...args) {
  return step(name, [...LABS, ...args, '--strict', '--jobs', '2', '--json'], { read: readLabs, env: { SPLITBRAIN_REQUIRE_SERVERS: '0' } })
}

/** Only the labs of real programs may be skipped here. They run in the part `labs`. */
function simulatedLabs() {
  return step('simulated', [...LABS, '--simulated', '--strict', '--jobs', '2', '--json'], {
    read: (result) => readLabs(result, ({ mode }) => REAL_PROGRAMS.includes(mode)),
  })
}

/** Whether `dist/` is newer than all that it is built from, as it is after `npm ci`. */
function isBuilt() {
  const builtMs = statSync('dist/THIRD-PARTY.txt', { throwIfNoEntry: false })?.mtimeMs ?? 0
  const sources = readdirSync('src', { recursive: true }).map((name) => join('src', name))
  return ['package.json', 'package-lock.json', ...sources].every((path) => statSync(path).mtimeMs < builtMs)
}

function quickParts(env = {}) {
  // On Linux, `test/scratch.ts` loads the imitation of macOS into each process.
  const imitation = process.platform === 'linux' ? { SPLITBRAIN_IMITATE_MACOS: '1' } : {}
  return {
    unit: () => vitest('unit', UNIT_PROJECTS, env),
    e2e: () => vitest('e2e', ['--project=e2e'], env),
    macos: () => vitest('macos', ['--project=e2e', 'test/e2e/smoke/'], { ...env, ...imitation }),
    simulated: simulatedLabs,
  }
}

function deepParts() {
  const folders = readdirSync('test/soak', { withFileTypes: true }).filter((entry) => entry.isDirectory())
  const envOf = (name) => (SEEDED_PARTS.includes(name) ? { ...DEEP, SPLITBRAIN_SEED: SEED } : DEEP)
  const soak = folders.map(({ name }) => [name, () => vitest(name, ['--project=soak', `test/soak/${name}/`], envOf(name))])
  return { ...quickParts(DEEP), labs: () => labs('labs'), ...Object.fromEntries(soak) }
}

const formatSlice = ({ index, count }) => `${index}/${count}`

function sliceParts(slice) {
  const shard = formatSlice(slice)
  const files = sliceOf(deepFiles('.'), slice)
  const isE2e = (path) => path.startsWith('test/e2e/') && !path.endsWith('.mocked.test.ts')
  const runFiles = async (name, projects, paths) => {
    if (flags.list) for (const path of paths) console.log(path)
    // Vitest would run every file if it got none.
    else if (paths.length > 0) await vitest(`${name} ${shard}`, [...projects, ...paths], DEEP)
  }
  const listLabs = () => execa(LABS[0], [...LABS.slice(1), '--shard', shard, '--list'], { stdio: 'inherit' })
  const unitFiles = files.filter((path) => !isE2e(path))
  return {
    unit: () => runFiles('unit', UNIT_PROJECTS, unitFiles),
    e2e: () => runFiles('e2e', ['--project=e2e'], files.filter(isE2e)),
    labs: () => (flags.list ? listLabs() : labs(`labs ${shard}`, '--shard', shard)),
  }
}

function chooseSlice() {
  if (flags.slice !== undefined) return parseSlice(flags.slice) ?? refuse(`"${flags.slice}" is not a slice. Write it as in --slice 3/10`)
  return flags.ci && !flags.full && named.length === 0 ? rotatingSlice('.') : null
}

function printSummary() {
  const sum = (amountOf) => steps.reduce((total, each) => total + amountOf(each), 0)
  const seconds = (ms) => `${(ms / 1000).toFixed(0).padStart(6)} s`
  console.log()
  for (const { name, failures } of steps) for (const failure of failures) console.log(`FAILED ${name}: ${failure}`)
  for (const { name, durationMs, failures } of steps)
    console.log(`${seconds(durationMs)}  ${name}: ${failures.length === 0 ? 'passed' : 'FAILED'}`)
  console.log(`${seconds(sum(({ durationMs }) => durationMs))}  in total`)
  if (slice !== null) console.log(`to repeat this slice of the deep round: npm run test:full -- --slice ${formatSlice(slice)}`)
  const seeded = steps.map(({ name }) => name).filter((name) => SEEDED_PARTS.includes(name))
  if (seeded.length > 0) console.log(`to repeat these seeds: SPLITBRAIN_SEED=${SEED} npm run test:full -- ${seeded.join(' ')}`)
  const failed = sum(({ failures }) => failures.length)
  console.log(`${sum(({ passed }) => passed)} passed, ${failed} failed`)
  process.exitCode = failed === 0 ? 0 : 1
}

const { values: flags, positionals: named } = readArguments()
const slice = chooseSlice()
const isSliceOnly = flags.slice !== undefined && !flags.ci
if (flags.list && !isSliceOnly) refuse('--list shows what a slice runs. Use it as in: npm run test:full -- --slice 3/10 --list')

const parts = isSliceOnly ? sliceParts(slice) : flags.full ? deepParts() : quickParts()
const known = Object.keys(parts)
const unknown = named.find((name) => !known.includes(name))
if (unknown !== undefined) refuse(`unknown part "${unknown}". The parts are ${known.join(', ')}. For one file, use: npx vitest run FILE`)
const byDefault = known.filter((name) => !CI_PARTS.includes(name) || flags.full || flags.ci)

if (named.length === 0 && !isSliceOnly) {
  await step('types', ['npm', 'run', '--silent', 'types'])
  await step('lint', ['biome', 'check', '.'])
}
if (!isBuilt()) await step('build', [process.execPath, 'src/build/build.mjs'])
for (const name of named.length === 0 ? byDefault : named) await parts[name]()
if (flags.ci && slice !== null) {
  await vitest('tutorials', ['--project=e2e', 'test/e2e/course/tutorials.test.ts'], DEEP)
  for (const run of Object.values(sliceParts(slice))) await run()
}
if (!flags.list || steps.some(({ failures }) => failures.length > 0)) printSummary()
