// `npm run test:mutation -- AREA`: tries a seeded sample of small changes to an area's source against its tests and seeds.
// test/mutation/README.md explains the method.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Argument, Command } from 'commander'
import { tierOf } from '../harness/tiers.mjs'
import { AREAS } from './areas.mjs'
import { exitOnSignals, positive, runMain, shorten } from './command-line.mjs'
import { drawSample, instrument, listMutants } from './mutants.mjs'
import { bundle, createSandbox, filesIn } from './sandbox.mjs'
import { Trial } from './trial.mjs'

const command = new Command('npm run test:mutation --')
  .description("Tries small changes to an area's source, and lists those that no test or seed notices.")
  .addArgument(new Argument('<area>', 'the code to change').choices(Object.keys(AREAS)))
  .option('--seed <n>', 'selects the sample', positive, 1)
  .option('--size <n>', 'the number of mutants', positive, 40)
  .option('--from <n>', 'continues a sample at this mutant', positive, 1)
  .option('--at <place...>', 'samples only these places, each FILE or FILE:LINE; the end of a path is enough')
  .option('--tests <text>', 'runs only the test files whose path contains this text; "simulation" selects the seeds')
  .option('--json <file>', 'also writes the result of each mutant to a file')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse()
const [areaName] = command.args
const options = command.opts()
const area = AREAS[areaName]

const secondsSince = (ms) => `${((Date.now() - ms) / 1000).toFixed(1)} s`
const isSelected = (...places) => options.at?.some((at) => places.some((place) => `/${place}`.endsWith(`/${at}`))) ?? true

const results = []

function summarize() {
  const survivors = results.filter(({ status }) => status !== 'caught')
  for (const { file, line, status, changes, original, replacement } of survivors) {
    const effect = changes === undefined ? '' : `, and changes the run of ${changes}`
    console.log(`\n${file}:${line} ${status}${effect}\n  - ${shorten(original)}\n  + ${shorten(replacement)}`)
  }
  const caught = results.length - survivors.length
  const timeouts = results.filter(({ error }) => error === 'timeout').length
  const share = results.length === 0 ? '' : ` (${Math.round((100 * caught) / results.length)} %)`
  console.log(`\n${areaName}, seed ${options.seed}: ${caught} of ${results.length} mutants caught${share}, ${timeouts} by a timeout`)
}

exitOnSignals(summarize)

function saveResults() {
  if (options.json !== undefined)
    writeFileSync(options.json, `${JSON.stringify({ area: areaName, seed: options.seed, results }, null, 2)}\n`)
}

async function selectMutants(sources, read) {
  const all = []
  for (const file of sources) {
    if (options.at?.every((at) => !`/${file}`.endsWith(`/${at.split(':')[0]}`))) continue
    all.push(...(await listMutants(file, read(file))).filter(({ line }) => isSelected(file, `${file}:${line}`)))
  }
  if (all.length === 0) throw new Error(`${areaName} has no mutant at ${options.at.join(' or ')}. See test/mutation/areas.mjs`)
  const sample = drawSample(all, options.seed, options.size).slice(options.from - 1)
  if (sample.length === 0) throw new Error('--from is past the end of the sample')
  console.log(`${areaName}: ${sample.length} of ${all.length} mutants`)
  return sample
}

async function main() {
  const startedMs = Date.now()
  saveResults()
  const root = createSandbox()
  const read = (file) => readFileSync(join(root, file), 'utf8')
  const { simulation, thread } = area
  const sources = filesIn(root, area.sources, '.ts').filter((file) => !area.except?.test(file))
  // Deep tests are too slow to repeat for each mutant.
  const tests = filesIn(root, area.tests, '.test.ts').filter((file) => tierOf(file) !== 'deep')
  const groups = [...tests, ...(simulation ? ['simulation'] : [])].filter((group) => group.includes(options.tests ?? ''))
  if (groups.length === 0) throw new Error(`${areaName} has no test file whose path contains ${options.tests}`)
  const { files, mutants } = await instrument(await selectMutants(sources, read), read)
  for (const { name, content } of files) writeFileSync(join(root, name), content)
  const { program, threadFiles } = await bundle(root, { sources, tests: groups.filter((group) => group !== 'simulation'), thread })
  console.log(`built after ${secondsSince(startedMs)}; running the checks without a mutant`)

  const reachesUnseen = (check, { file }) => threadFiles.includes(file) && thread.tests.test(check.group)
  const trial = new Trial({ root, program, groups, simulation, reachesUnseen })
  await trial.recordCoverage()
  for (const reason of trial.leftOut) console.log(`left out, since it fails without a mutant: ${reason}`)
  if (trial.checks.length === 0) throw new Error('no check passes without a mutant')
  console.log(`${trial.checks.length} checks pass after ${secondsSince(startedMs)}`)

  for (const mutant of mutants) {
    const sinceMs = Date.now()
    const { file, line, original, replacement } = mutant
    const result = await trial.judge(mutant)
    results.push({ file, line, column: mutant.location.start.column + 1, original, replacement, ...result })
    saveResults()
    const by = result.by === undefined ? '' : ` by ${shorten(result.by)}`
    console.log(`${results.length}/${mutants.length} ${secondsSince(sinceMs)} ${file}:${line} ${result.status}${by}`)
  }
  trial.stop()
  summarize()
}

await runMain(main)
