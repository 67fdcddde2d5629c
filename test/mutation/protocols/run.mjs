// `npm run test:search`: selects bugs that a few plain seeds miss, and compares the guided search with plain seeds on them.
// test/mutation/README.md explains the method.
import { readFileSync, writeFileSync } from 'node:fs'
import { Argument, Command } from 'commander'
import { exitOnSignals, positive, runMain, shorten } from '../command-line.mjs'
import { drawSample, listMutants } from '../mutants.mjs'
import { filesIn } from '../sandbox.mjs'
import { BugRunner } from './bug-runner.mjs'
import { HALVES } from './halves.mjs'
import { formatComparison } from './summary.mjs'

const SELECTING_SEEDS = 20
/** Stryker's mutators that change a decision or a computation. A changed name or literal breaks the first run, or has no effect. */
const MUTATORS = /Conditional|Operator|BlockStatement|MethodExpression|BooleanLiteral/
/** A mutant is given up if its seeds take this much longer than without it, or a measurement this much longer than its processor time. */
const SLOWDOWN = { seeds: 3, cap: 10 }

const save = (file, data) => writeFileSync(file, `${JSON.stringify(data, null, 2)}\n`)
const nameOf = ({ protocol, bug, mutant }) =>
  `${protocol} ${bug ?? `${mutant.file}:${mutant.line} ${shorten(mutant.original, 40)} → ${shorten(mutant.replacement, 40)}`}`

async function candidatesOf(runner, { entry, sources, except }, { seed, size }) {
  const mutants = []
  for (const file of filesIn(runner.root, sources, '.ts').filter((path) => !except?.test(path)))
    mutants.push(...(await listMutants(file, runner.read(file))).filter(({ mutator }) => MUTATORS.test(mutator)))
  const { value: bugs, error } = await runner.run('listBugs', { entry })
  if (error !== undefined) throw new Error(`${entry} does not load: ${error}`)
  return [...bugs.map((bug) => ({ bug })), ...drawSample(mutants, seed, size).map(({ key: _, ...mutant }) => ({ mutant }))]
}

async function select(half, file, options) {
  const names = options.only ?? Object.keys(HALVES[half])
  const unknown = names.find((name) => !Object.hasOwn(HALVES[half], name))
  if (unknown !== undefined) throw new Error(`${unknown} is not in this half. See test/mutation/protocols/halves.mjs`)
  const bugs = []
  save(file, { bugs })
  const runner = new BugRunner()
  await runner.start()
  const trySeeds = (bug, timeoutMs) => runner.run('survives', bug, { seeds: SELECTING_SEEDS, timeoutMs })
  for (const protocol of names) {
    const { entry } = HALVES[half][protocol]
    const candidates = await candidatesOf(runner, HALVES[half][protocol], options)
    const unchanged = await trySeeds({ entry })
    if (unchanged.value !== true) throw new Error(`${entry} fails without a bug`)
    const before = bugs.length
    for (const candidate of candidates.map((own) => ({ protocol, entry, ...own }))) {
      const { value: survives, error } = await trySeeds(candidate, SLOWDOWN.seeds * unchanged.ms)
      if (survives) bugs.push(candidate)
      if (error !== undefined) console.log(`left out ${nameOf(candidate)}: ${shorten(error)}`)
    }
    console.log(`${protocol}: ${bugs.length - before} of ${candidates.length} bugs and mutants survive ${SELECTING_SEEDS} seeds`)
    save(file, { bugs })
    runner.stop()
  }
}

async function compare(file, { only, methods, seconds, start, json }) {
  const bugs = JSON.parse(readFileSync(file, 'utf8')).bugs.filter(({ protocol }) => only?.includes(protocol) ?? true)
  if (bugs.length === 0) throw new Error(`${file} has no bug of these protocols`)
  const capMs = 1000 * seconds
  const results = []
  const summarize = () => console.log(formatComparison(results, methods, seconds))
  exitOnSignals(summarize)
  const runner = new BugRunner()
  await runner.start()
  for (const bug of bugs) {
    if (bug.protocol !== results.at(-1)?.protocol) runner.stop()
    const result = { ...bug }
    // The first run in a process pays for compiling the simulator, so the methods take turns at it.
    for (const method of results.length % 2 === 0 ? methods : methods.toReversed()) {
      const { value, error } = await runner.run('timeToFailure', bug, { method, start, capMs, timeoutMs: SLOWDOWN.cap * capMs })
      result[method] = value ?? { error }
    }
    results.push(result)
    const timeOf = ({ error, rule, ms }) => error ?? (rule === null ? 'nothing' : `"${rule}" in ${(ms / 1000).toFixed(1)} s`)
    console.log(`${results.length}/${bugs.length} ${nameOf(bug)}: ${methods.map((name) => `${name} ${timeOf(result[name])}`).join(', ')}`)
    if (json !== undefined) save(json, { seconds, start, bugs: results })
  }
  runner.stop()
  summarize()
}

const command = new Command('npm run test:search --').exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
command
  .command('select')
  .description(`Writes the deliberate bugs and the mutants that survive ${SELECTING_SEEDS} plain seeds to a file.`)
  .addArgument(new Argument('<half>', 'the protocols').choices(Object.keys(HALVES)))
  .argument('<file>', 'gets the bugs, as JSON')
  .option('--only <protocol...>', 'takes only these protocols')
  .option('--seed <n>', 'selects the sample of mutants', positive, 1)
  .option('--size <n>', 'the number of mutants of each protocol', positive, 40)
  .hook('preAction', () => exitOnSignals(() => {}))
  .action(select)
command
  .command('compare')
  .description('Measures the processor time to the first failure of each bug.')
  .argument('<file>', 'the result of select')
  .option('--only <protocol...>', 'takes only these protocols')
  .addOption(command.createOption('--methods <name...>', 'what to measure').choices(['search', 'seeds']).default(['search', 'seeds']))
  .option('--seconds <n>', 'the processor time for each bug and method', positive, 10)
  .option('--start <n>', 'the seed of each search', positive, 1)
  .option('--json <file>', 'also writes each result to a file')
  .action(compare)
await runMain(() => command.parseAsync())
