// Runs the parts of `npm test`, of CI (`--ci`) or of the deep round (`--full`), one after the other. See test/README.md.
// Every part runs even if an earlier one failed; the last line counts them all.
import { randomInt } from 'node:crypto'
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { execa } from 'execa'
import { deepFiles, parseSlice, rotatingSlice, sliceOf, slowFilesOutside } from './runner/slices.mjs'
import { labs, RUN_LABS, step, steps, vitest } from './runner/steps.mjs'
import { summaryLines } from './runner/summary.mjs'
import { kindOf, SMOKE_FOLDER, slowFiles, testFiles } from './runner/tiers.mjs'

const QUICK_PARTS = ['types', 'lint', 'unit', 'e2e']
const QUICK = { SPLITBRAIN_QUICK: '1' }
const DEEP = { SPLITBRAIN_DEEP: '1' }
const ONE_FILE = 'For one file, use: npx vitest run FILE'
/** The commands that repeat this round, for its summary. */
const notes = []

function refuse(message) {
  console.error(message)
  process.exit(2)
}

function readArguments() {
  const options = {
    full: { type: 'boolean' },
    ci: { type: 'boolean' },
    slice: { type: 'string' },
    list: { type: 'boolean' },
    names: { type: 'string' },
  }
  try {
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return refuse(`${error.message.split('. ')[0]}. The options are --${Object.keys(options).join(', --')}. ${ONE_FILE}`)
  }
}

/** Whether `dist/` is newer than all that it is built from, as it is after `npm ci`. */
function isBuilt() {
  const builtMs = statSync('dist/THIRD-PARTY.txt', { throwIfNoEntry: false })?.mtimeMs ?? 0
  const sources = readdirSync('src', { recursive: true }).map((name) => join('src', name))
  return ['package.json', 'package-lock.json', ...sources].every((path) => statSync(path).mtimeMs < builtMs)
}

const ofKind = (kind, paths) => paths.filter((path) => kindOf(path) === kind)

function commonParts(tiers, env) {
  // On Linux, `test/scratch.ts` loads the imitation of macOS into each process.
  const imitation = process.platform === 'linux' ? { SPLITBRAIN_IMITATE_MACOS: '1' } : {}
  return {
    // The compiler is written in Go, and keeps most of what it allocates, so frequent garbage collections free little.
    types: () => step('types', ['npm', 'run', '--silent', 'types'], { env: { GOGC: '400' } }),
    lint: () => step('lint', ['biome', 'check', '.']),
    unit: () => vitest('unit', ofKind('unit', testFiles('.', tiers)), env),
    e2e: () => vitest('e2e', ofKind('e2e', testFiles('.', tiers)), env),
    macos: () => vitest('macos', [SMOKE_FOLDER], { ...env, ...imitation }),
    simulated: () => labs('simulated', '--simulated'),
  }
}

function ciParts() {
  const runsSlice = named.length === 0 ? flags.ci : named.includes('slice')
  const slice = runsSlice ? (givenSlice ?? rotatingSlice('.')) : null
  const runSlow = (kind) => vitest(`slow-${kind}`, ofKind(kind, slice === null ? slowFiles('.') : slowFilesOutside('.', slice)))
  return {
    ...commonParts(['quick'], QUICK),
    'slow-unit': () => runSlow('unit'),
    'slow-e2e': () => runSlow('e2e'),
    slice: async () => {
      for (const run of Object.values(sliceParts(slice))) await run()
    },
  }
}

function deepParts() {
  const env = { ...DEEP, SPLITBRAIN_SEED: process.env.SPLITBRAIN_SEED || String(randomInt(1, 1_000_000_000)) }
  notes.push(`to repeat these seeds: SPLITBRAIN_SEED=${env.SPLITBRAIN_SEED} npm run test:full -- ${named.join(' ')}`)
  const folders = readdirSync('test/soak', { withFileTypes: true }).filter((entry) => entry.isDirectory())
  const soak = folders.map(({ name }) => [name, () => vitest(name, [`test/soak/${name}/`], env)])
  return { ...commonParts(['quick', 'slow', 'deep'], env), labs: () => labs('labs'), ...Object.fromEntries(soak) }
}

/** A slice keeps the fixed seed, since CI runs it. */
function sliceParts(slice) {
  const shard = `${slice.index}/${slice.count}`
  notes.push(`to repeat this slice of the deep round: npm run test:full -- --slice ${shard}`)
  const files = sliceOf(deepFiles('.'), slice)
  const runFiles = (kind) =>
    flags.list ? console.log(ofKind(kind, files).join('\n')) : vitest(`${kind} ${shard}`, ofKind(kind, files), DEEP)
  const listLabs = () => execa(RUN_LABS[0], [...RUN_LABS.slice(1), '--shard', shard, '--list'], { stdio: 'inherit' })
  return {
    unit: () => runFiles('unit'),
    e2e: () => runFiles('e2e'),
    labs: () => (flags.list ? listLabs() : labs(`labs ${shard}`, '--shard', shard)),
  }
}

const { values: flags, positionals: named } = readArguments()
const givenSlice = flags.slice === undefined ? undefined : parseSlice(flags.slice)
if (givenSlice === null) refuse(`"${flags.slice}" is not a slice. Write it as in --slice 3/10`)
const isSliceOnly = givenSlice !== undefined && !flags.ci
if (flags.list && !isSliceOnly) refuse('--list shows what a slice runs. Use it as in: npm run test:full -- --slice 3/10 --list')

const parts = isSliceOnly ? sliceParts(givenSlice) : flags.full ? deepParts() : ciParts()
const known = Object.keys(parts)
const unknown = named.find((name) => !known.includes(name))
if (unknown !== undefined) refuse(`unknown part "${unknown}". The parts are ${known.join(', ')}. ${ONE_FILE}`)
const byDefault = flags.full || flags.ci || isSliceOnly ? known : QUICK_PARTS

if (!isBuilt()) await step('build', [process.execPath, 'src/build/build.mjs'])
for (const name of named.length === 0 ? byDefault : named) await parts[name]()

const hasFailed = steps.some(({ failures }) => failures.length > 0)
if (!flags.list || hasFailed) console.log(`\n${summaryLines(steps, notes).join('\n')}`)
if (flags.names !== undefined) writeFileSync(flags.names, `${steps.flatMap(({ passed }) => passed).join('\n')}\n`)
process.exitCode = hasFailed ? 1 : 0
