/** Turns the parsed command line of `maelstrom test` into the runs to perform: one, or those of a challenge. */
import { randomInt } from 'node:crypto'
import { Command } from 'commander'
import { shellProgram } from '../../drivers/maelstrom/node-program.ts'
import { challenges, type GlomersRun } from '../../maelstrom/glomers-challenges.ts'
import type { TestOptions } from '../../maelstrom/test-options.ts'
import { runOptionsOfTest } from '../../maelstrom/test-settings.ts'
import { workloadOptionsOf } from '../../modes/maelstrom/settings.ts'
import { workloads } from '../../modes/maelstrom/workloads/index.ts'
import { readTextFile } from '../../runner/text-file.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { UsageError } from '../../util/usage-error.ts'
import { normaliseDashes } from '../flags/dash-normalisation.ts'
import { addMaelstromTestFlags, type MaelstromFlags, splitList } from './test-flags.ts'

export interface TestPlan {
  readonly runs: readonly TestOptions[]
  readonly testCount: number
  /** The flags with which the user overrode the challenge's own, so that a valid run does not pass it. */
  readonly overridden: readonly string[]
  readonly warnings: readonly string[]
}

/** The fault plan holds a link between any two endpoints, so its cost grows with the square of the number of workers. */
const MAX_CONCURRENCY = 1_000

/** The flags that a challenge leaves to the user. Any other changes what the challenge tests. */
const FREE_FLAGS = /^(bin|run|challenge|seed|strict|initTimeout|passEnv|testCount|topology|log[A-Z]\w+|loggingJson)$/

/** Throws UsageError if the options do not fit together. `command` has parsed the user's words. */
export function planTest(command: Command): TestPlan {
  const flags = command.opts<MaelstromFlags>()
  const given = Object.entries(flags).filter(([name]) => command.getOptionValueSource(name) === 'cli')
  const seed = flags.seed === undefined ? randomInt(1_000_000) : Number(flags.seed)
  const overridden = new Set<string>()
  const planRun = ({ flags: words, limits }: GlomersRun): TestOptions => {
    const preset = addMaelstromTestFlags(new Command()).parse(words.split(' '), { from: 'user' }).opts<MaelstromFlags>()
    const options = optionsOf({ ...preset, ...Object.fromEntries(given) }, command.args, seed)
    for (const [name, value] of given) {
      const isSame = String(value) === String(preset[name as keyof MaelstromFlags])
      if (!FREE_FLAGS.test(name) && !isSame) overridden.add(`--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`)
    }
    return { ...options, limits: limits ?? null }
  }
  const challengeRuns = challenges.get(flags.challenge ?? '')?.runs.map(planRun)
  const runs = challengeRuns?.map((run) => ({ ...run, overridden: [...overridden] })) ?? [optionsOf(flags, command.args, seed)]
  const usesDefaultWorkload = flags.challenge === undefined && command.getOptionValueSource('workload') !== 'cli'
  const warnings = [...command.args.flatMap(dashWarning), ...(usesDefaultWorkload ? command.args.flatMap(missingFlagWarning) : [])]
  return { runs, testCount: flags.testCount, overridden: [...overridden], warnings }
}

function optionsOf(flags: MaelstromFlags, args: readonly string[], seed: number): TestOptions {
  const workload = workloads.get(flags.workload)
  const nodes = nodeNames(flags)
  const options: TestOptions = {
    workload: flags.workload,
    ...programOf(flags, args),
    nodes,
    concurrency: concurrencyOf(flags, nodes),
    timeLimitS: flags.timeLimit,
    rate: flags.rate,
    latencyMs: flags.latency,
    latencyDist: flags.latencyDist,
    nemesis: flags.nemesis ?? [],
    nemesisIntervalS: flags.nemesisInterval,
    topology: flags.topology,
    availability: flags.availability ?? null,
    consistencyModels: splitList(flags.consistencyModels),
    keyCount: flags.keyCount,
    maxTxnLength: flags.maxTxnLength,
    maxWritesPerKey: flags.maxWritesPerKey,
    logStderr: flags.logStderr === true,
    logNetSend: flags.logNetSend === true,
    logNetRecv: flags.logNetRecv === true,
    loggingJson: flags.loggingJson === true,
    seed,
    strict: flags.strict ?? true,
    initTimeoutS: flags.initTimeout,
    ...(flags.passEnv !== undefined && { passEnv: flags.passEnv }),
    challenge: flags.challenge ?? null,
    overridden: [],
    limits: null,
  }
  if (options.concurrency > MAX_CONCURRENCY)
    throw new UsageError(`--concurrency gives ${options.concurrency} workers, but at most ${MAX_CONCURRENCY} are allowed`)
  const problem = workload?.validate?.(options) ?? null
  if (problem !== null) throw new UsageError(problem)
  // Building the run's options applies the mode's own rules, before anything is written to store/.
  runOptionsOfTest(options)
  return options
}

function programOf({ bin, run }: MaelstromFlags, args: readonly string[]): Pick<TestOptions, 'bin' | 'args'> {
  if (run !== undefined) return shellProgram(process.cwd(), [run, ...args.map(shellQuote)].join(' '))
  if (bin === undefined)
    throw new UsageError('--bin FILE is missing: name the executable file that each node runs, or give a shell command with --run')
  return { bin, args }
}

function concurrencyOf({ concurrency = 'auto', workload }: MaelstromFlags, nodes: readonly string[]): number {
  try {
    return workloadOptionsOf({ concurrency }, nodes, workloads.get(workload)).concurrency
  } catch (error) {
    throw error instanceof RangeError ? new UsageError(error.message.replace(/^concurrency=/, '--concurrency ')) : error
  }
}

function nodeNames({ nodeCount, nodes, node, nodesFile }: MaelstromFlags): readonly string[] {
  if (nodeCount !== undefined) return Array.from({ length: nodeCount }, (_, i) => `n${i}`)
  if ((nodes ?? node ?? nodesFile) === undefined) return ['n1', 'n2', 'n3', 'n4', 'n5']
  const names = [...(nodesFile === undefined ? [] : readNames(nodesFile)), ...(nodes ?? []), ...(node ?? [])]
  if (names.length === 0) throw new UsageError('the list of nodes is empty; give at least one name, or --node-count')
  return names
}

function readNames(file: string): readonly string[] {
  try {
    return splitList(readTextFile(file))
  } catch (error) {
    throw new UsageError(`--nodes-file ${file} cannot be read: ${systemReasonOf(error)}`)
  }
}

/** A flag with a typographic dash goes to the node as an argument, as in Maelstrom. Repairing it would change the verdict. */
function dashWarning(word: string): readonly string[] {
  const [flag] = normaliseDashes([word])
  if (flag === word) return []
  const effect = flag?.startsWith('--nemesis') === true ? ', and no fault is injected' : ''
  return [`${word} has a typographic dash, such as an en dash, so it goes to the node as an argument${effect}. Type ${flag}.`]
}

/** A workload or a challenge that is named without its flag goes to the node as an argument, and the default workload runs. */
function missingFlagWarning(word: string): readonly string[] {
  const flag = workloads.has(word) ? '-w' : challenges.has(word) ? '--challenge' : null
  return flag === null ? [] : [`${word} goes to the node as an argument, and the default workload runs. Did you mean ${flag} ${word}?`]
}
