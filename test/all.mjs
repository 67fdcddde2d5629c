// Runs the parts of `npm test`, of CI (`--ci`) or of the deep round (`--full`), one after the other. See test/README.md.
import { randomInt } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { affectedLabs, affectedTests } from './harness/affected.mjs'
import { grownFiles, readDurations, recordDurations } from './harness/durations.mjs'
import { baseCommit, changedPaths } from './harness/git.mjs'
import { deepPaths, parseSlice, pathsOfSlice, rotatingSlice, SLICE_COUNT } from './harness/slices.mjs'
import { labs, step, steps, vitest } from './harness/steps.mjs'
import { summaryLines } from './harness/summary.mjs'
import { kindOf, SMOKE_FOLDER, testFiles } from './harness/tiers.mjs'

const QUICK_PARTS = ['types', 'lint', 'unit', 'e2e']
const QUICK = { SPLITBRAIN_QUICK: '1' }
const DEEP = { SPLITBRAIN_DEEP: '1' }
/** CI leaves these labs to the deep round. They have the most requests, and shorter labs have their faults and claims. */
const LONG_LABS = ['soak/long', 'dynamo/soak', 'dynamo/zones', 'dynamo/table-2', 'dynamo/staleness', 'dynamo/trade-off'].map(
  (name) => `labs/${name}.md`,
)
const ONE_FILE = 'For one file, use: npm run test:one -- FILE'
/** Lines for the summary, such as the command that repeats this round. */
const notes = []

function refuse(message) {
  console.error(message)
  process.exit(2)
}

function readArguments() {
  const options = {
    full: { type: 'boolean' },
    ci: { type: 'boolean' },
    changed: { type: 'boolean' },
    since: { type: 'string' },
    slice: { type: 'string' },
    list: { type: 'boolean' },
    record: { type: 'boolean' },
    names: { type: 'string' },
  }
  try {
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return refuse(`${error.message.split('. ')[0]}. The options are --${Object.keys(options).join(', --')}. ${ONE_FILE}`)
  }
}

const isLab = (path) => path.startsWith('labs/')
const ofKind = (kind, paths) => paths.filter((path) => !isLab(path) && kindOf(path) === kind)

const CHECKS = {
  // The compiler is written in Go, and keeps most of what it allocates, so frequent garbage collections free little.
  types: () => step('types', ['npm', 'run', '--silent', 'types'], { env: { GOGC: '400' }, again: 'npm run types' }),
  lint: () => step('lint', ['biome', 'check', '--reporter=concise', '.'], { again: 'npm run lint' }),
}

function commonParts(files, env) {
  // On Linux, `test/scratch.ts` loads the imitation of macOS into each process.
  const imitation = process.platform === 'linux' ? { SPLITBRAIN_IMITATE_MACOS: '1' } : {}
  const smokeTests = flags.full || process.platform !== 'linux' ? SMOKE_FOLDER : `${SMOKE_FOLDER}macos.test.ts`
  return {
    ...CHECKS,
    unit: () => vitest('unit', ofKind('unit', files), env),
    e2e: () => vitest('e2e', ofKind('e2e', files), env),
    macos: () => vitest('macos', [smokeTests], { ...(flags.full ? env : QUICK), ...imitation }),
    simulated: () => labs('simulated', ['labs'], ['--simulated', ...(flags.full ? [] : LONG_LABS.flatMap((lab) => ['--exclude', lab]))]),
  }
}

/** Runs files, and labs on real processes. Every seed is fixed, since CI runs these parts. */
function partsOfPaths(paths, env, label = '') {
  const hasSeed = (path) => /^seed:/m.test(readFileSync(path, 'utf8'))
  const [seeded, unseeded] = [true, false].map((wanted) => paths.filter((path) => isLab(path) && hasSeed(path) === wanted))
  return {
    unit: () => vitest(`unit${label}`, ofKind('unit', paths), env),
    e2e: () => vitest(`e2e${label}`, ofKind('e2e', paths), env),
    labs: async () => {
      await labs(`labs${label}`, seeded)
      await labs(`labs${label}`, unseeded, ['--seed', '1'])
    },
  }
}

function sliceParts(slice) {
  return partsOfPaths(pathsOfSlice('.', slice), DEEP, ` ${slice.index}/${slice.count}`)
}

function ciParts() {
  const runsSlice = named.length === 0 ? flags.ci : named.includes('slice')
  const slice = runsSlice ? (givenSlice ?? rotatingSlice('.')) : null
  // The slice runs its files whole, which includes their slow tests.
  const inSlice = slice === null ? [] : pathsOfSlice('.', slice)
  const slow = testFiles('.', ['slow']).filter((path) => !inSlice.includes(path))
  return {
    // CI runs a quick file once, with the cases that `npm test` leaves out.
    ...commonParts(testFiles('.', ['quick']), flags.ci ? {} : QUICK),
    'slow-unit': () => vitest('slow-unit', ofKind('unit', slow)),
    'slow-e2e': () => vitest('slow-e2e', ofKind('e2e', slow)),
    slice: async () => {
      notes.push(`to repeat this slice of the deep round: npm run test:full -- --slice ${slice.index}/${slice.count}`)
      for (const run of Object.values(sliceParts(slice))) await run()
    },
  }
}

function deepParts() {
  const env = { ...DEEP, SPLITBRAIN_SEED: process.env.SPLITBRAIN_SEED || String(randomInt(1, 1_000_000_000)) }
  notes.push(`to repeat these seeds: SPLITBRAIN_SEED=${env.SPLITBRAIN_SEED} npm run test:full -- ${named.join(' ')}`)
  const folders = readdirSync('test/soak', { withFileTypes: true }).filter((entry) => entry.isDirectory())
  const soak = folders.map(({ name }) => [name, () => vitest(name, [`test/soak/${name}/`], env)])
  return { ...commonParts(testFiles('.', ['quick', 'slow', 'deep']), env), labs: () => labs('labs', ['labs']), ...Object.fromEntries(soak) }
}

/** Returns the changed labs, and the test files that the changes can affect. */
function pathsOfChanges() {
  const since = flags.since ?? baseCommit('.') ?? refuse('--changed needs a Git repository')
  const changed = changedPaths('.', since) ?? refuse(`"${since}" is not a commit. Write it as in --changed --since HEAD~2`)
  const tiers = flags.full ? ['quick', 'slow', 'deep'] : ['quick', 'slow']
  const paths = [...affectedTests('.', changed, tiers), ...affectedLabs('.', changed)]
  if (!flags.full) notes.push('deep tests were left out. To run them too, add --full')
  notes.push(
    `changed files since ${flags.since ?? since.slice(0, 9)}: ${changed.length}. Test files and labs that they select: ${paths.length}`,
  )
  return paths
}

const { values: flags, positionals: named } = readArguments()
const givenSlice = flags.slice === undefined ? undefined : parseSlice(flags.slice)
if (givenSlice === null) refuse(`"${flags.slice}" is not a slice. Write it as in --slice 3/${SLICE_COUNT}`)
const isSliceOnly = givenSlice !== undefined && !flags.ci
if (flags.since !== undefined && !flags.changed) refuse('--since belongs to --changed. Use it as in: npm test -- --changed --since HEAD~2')
if (flags.changed && (flags.ci || flags.record || isSliceOnly))
  refuse('--changed chooses the tests itself. Leave out --ci, --record and --slice')
if (flags.list && !isSliceOnly && !flags.changed) refuse('--list shows what --changed or --slice would run. Add one of those')
if (flags.list && named.length > 0) refuse('--list shows all parts. Leave out their names')
/** Without --ci and --full, the arguments of --record are test files. */
const recordedFiles = flags.record && !flags.ci && !flags.full ? named.splice(0) : null
if (recordedFiles?.length === 0) refuse('--record stores the times of the files that you name, or with --ci or --full those of a round')
const noFileOfCi = recordedFiles?.find((path) => !testFiles('.', ['quick', 'slow']).includes(path))
if (noFileOfCi !== undefined) refuse(`"${noFileOfCi}" is no quick or slow test file. Write its whole path, as in test/util/crc32.test.ts`)

if (flags.list) {
  for (const path of flags.changed ? pathsOfChanges() : pathsOfSlice('.', givenSlice)) console.log(path)
  process.exit(0)
}

function chooseParts() {
  if (recordedFiles !== null) return partsOfPaths(recordedFiles, {})
  if (flags.changed) return { ...CHECKS, ...partsOfPaths(pathsOfChanges(), flags.full ? DEEP : {}) }
  if (isSliceOnly) return sliceParts(givenSlice)
  return flags.full ? deepParts() : ciParts()
}

const parts = chooseParts()
const known = Object.keys(parts)
const unknown = named.find((name) => !known.includes(name))
if (unknown !== undefined) refuse(`unknown part "${unknown}". The parts are ${known.join(', ')}. ${ONE_FILE}`)
const byDefault = flags.full || flags.ci || flags.changed || flags.record || isSliceOnly ? known : QUICK_PARTS
const chosen = named.length === 0 ? byDefault : named

await step('build', [process.execPath, 'test/harness/build.mjs'], { again: 'npm run build' })
const skipped = []
for (const name of chosen) {
  // After a failed build, every test would meet an old one. CI also ends after `npm test`, if that has failed.
  const prerequisites = flags.ci && !QUICK_PARTS.includes(name) ? ['build', ...QUICK_PARTS] : ['build']
  if (steps.some((each) => prerequisites.includes(each.name) && each.failures.length > 0)) skipped.push(name)
  else await parts[name]()
}
if (skipped.length > 0) notes.push(`not run after this failure: ${skipped.join(', ')}`)

if (flags.record) recordDurations('.', steps, deepPaths('.'))
const grown = flags.ci && named.length === 0 ? grownFiles(steps, readDurations('.')) : []
if (grown.length > 0) notes.push(`these took over twice their recorded time, so the budget does not hold them: ${grown.join(' ')}`)
console.log(`\n${summaryLines(steps, notes).join('\n')}`)
if (flags.names !== undefined) writeFileSync(flags.names, `${steps.flatMap(({ passed }) => passed).join('\n')}\n`)
process.exitCode = steps.some(({ failures }) => failures.length > 0) ? 1 : 0
