/** The options of `splitbrain maelstrom test` and `analyze`. Their names and defaults are Maelstrom's. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { CONSISTENCY_MODELS, DEFAULT_CONSISTENCY_MODEL } from '../../checkers/transactions/consistency-models.ts'
import { challenges } from '../../maelstrom/glomers-challenges.ts'
import { NEMESIS_FAULTS, type NemesisFault } from '../../maelstrom/test-options.ts'
import { LATENCY_DISTRIBUTIONS, TOPOLOGIES, WORKLOAD_NAMES } from '../../modes/maelstrom/settings.ts'
import { MAX_SETTING_VALUE } from '../../protocol/setting-parsers.ts'
import { integerParser, parseNodeCount, parseRepeatCount, parseSeedFlag } from '../flags/number-parsers.ts'
import { addPassEnvFlag, type PassEnvFlag } from '../flags/shared-flags.ts'

export interface MaelstromFlags extends PassEnvFlag {
  readonly bin?: string
  readonly run?: string
  readonly workload: string
  readonly nodeCount?: number
  readonly nodes?: readonly string[]
  readonly node?: readonly string[]
  readonly nodesFile?: string
  readonly concurrency?: string
  readonly timeLimit: number
  readonly rate: number
  readonly latency: number
  readonly latencyDist: string
  readonly nemesis?: readonly NemesisFault[]
  readonly nemesisInterval: number
  readonly topology: string
  readonly availability?: number
  readonly consistencyModels: string
  readonly keyCount: number
  readonly maxTxnLength: number
  readonly maxWritesPerKey: number
  readonly testCount: number
  readonly logStderr?: true
  readonly logNetSend?: true
  readonly logNetRecv?: true
  readonly loggingJson?: true
  readonly challenge?: string
  readonly seed?: string
  readonly strict?: boolean
  readonly initTimeout: number
}

const DAY_S = 86_400
/** About 23 days, which a Node.js timer can still wait. */
const MAX_TIME_LIMIT_S = 2_000_000
const MAX_LATENCY_MS = 3_600_000

const STRICT_HELP = 'fail the run on errors that Maelstrom tolerates; this is the default'
const NO_STRICT_HELP = "give Maelstrom's own verdict"

const HELP = `
Other arguments, and everything after --, are passed to the node.
Jepsen's SSH options (--username, --password, --ssh-private-key, --no-ssh,
--strict-host-key-checking) and --leave-db-running are accepted and ignored.

  splitbrain maelstrom test -w echo --bin ./node --node-count 1 --time-limit 10
  splitbrain maelstrom test --challenge 3d --bin ./node

Each run is saved in store/WORKLOAD/TIME/, and store/latest links to it. It
contains results.edn, history.edn, history.txt, jepsen.log, node-logs/ and
report.html. splitbrain replay, report and check can open that folder.

Exit codes: 0 valid, 1 invalid, 2 unknown, 254 invalid option, 255 the run
crashed, 130 interrupted.
`

export function addMaelstromCommands(program: Command): { test: Command; analyze: Command } {
  const test = addMaelstromTestFlags(program.command('test').description('run the nodes under a workload and check the history'))
  const analyze = program
    .command('analyze')
    .description('check a stored run again, and rewrite its result files')
    .argument('[folder]', 'the folder of the run', 'store/latest')
    .option('--consistency-models <names>', 'in transaction workloads, check these models instead, comma-separated', (text) =>
      splitList(parseModels(text)),
    )
    .option('--strict', STRICT_HELP)
    .option('--no-strict', NO_STRICT_HELP)
  return { test, analyze }
}

export function addMaelstromTestFlags(command: Command): Command {
  const choice = (flags: string, help: string, choices: readonly string[], defaultValue: string): Option =>
    new Option(flags, help).choices(choices).default(defaultValue)
  const seconds = decimalParser(0.001, DAY_S)
  const anyCount = cappedCountParser(MAX_SETTING_VALUE)
  const interval = decimalParser(0.001, Number.POSITIVE_INFINITY)
  command
    .argument('[args...]', 'arguments of the node')
    .option('--bin <file>', 'the executable file that each node runs (required, or --run)')
    .addOption(new Option('--run <command>', 'a shell command that starts a node in the current folder').conflicts('bin'))
    .addOption(choice('-w, --workload <name>', 'what the nodes implement', WORKLOAD_NAMES, 'lin-kv'))
    .option('--node-count <n>', 'run nodes n0, n1 …; overrides other names (default: five nodes, n1 to n5)', parseNodeCount)
    .option('--nodes <names>', 'the names of the nodes, comma-separated', splitList)
    .option('-n, --node <name>', 'the name of one node; may be repeated', (name, names: readonly string[] = []) => [...names, name])
    .option('--nodes-file <file>', 'a file with the name of a node on each line')
    .option('--concurrency <n>', 'how many workers send requests: a number, or 2n for two per node (default: 1n; lin-kv: 2n)')
    .option('--time-limit <seconds>', 'how long the workers send requests', cappedCountParser(MAX_TIME_LIMIT_S), 60)
    .option('--rate <per-second>', 'total requests per second', decimalParser(0, Number.POSITIVE_INFINITY), 5)
    .option('--latency <ms>', 'the mean delay of a message between servers', integerParser(0, MAX_LATENCY_MS), 0)
    .addOption(choice('--latency-dist <kind>', 'how the delay varies around its mean', LATENCY_DISTRIBUTIONS, 'constant'))
    .option('--nemesis <faults>', `the faults to inject, comma-separated: ${NEMESIS_FAULTS.join(', ')}`, parseFaults)
    .option('--nemesis-interval <seconds>', 'the mean duration of a fault, and of the pause between faults', interval, 10)
    .addOption(choice('--topology <name>', 'in the broadcast workload, the neighbours that are suggested to the nodes', TOPOLOGIES, 'grid'))
    .option(
      '--availability <fraction>',
      'the share of operations that must succeed: "total" (all of them), or a number from 0 to 1',
      parseAvailability,
    )
    .option(
      '--consistency-models <names>',
      'in transaction workloads, the models to check, comma-separated',
      parseModels,
      DEFAULT_CONSISTENCY_MODEL,
    )
    .option('--key-count <n>', 'in the transaction and kafka workloads, how many keys are in use at a time', anyCount, 10)
    .option('--max-txn-length <n>', 'the maximum number of reads and writes in a transaction', parseRepeatCount, 4)
    .option(
      '--max-writes-per-key <n>',
      'in the transaction and kafka workloads, how many writes a key gets before a new key replaces it',
      anyCount,
      16,
    )
    .option('--test-count <n>', 'repeat the test, and stop at the first run that is not valid', anyCount, 1)
    .option('--log-stderr', 'print what the nodes write to standard error')
    .option('--log-net-send', 'print each message when it is sent')
    .option('--log-net-recv', 'print each message when it is delivered')
    .option('--logging-json', 'write jepsen.log as one JSON object per line')
    .addOption(
      new Option('--challenge <step>', 'use the options of this Gossip Glomers challenge, and check its performance targets').choices([
        ...challenges.keys(),
      ]),
    )
    .option('--seed <n>', 'repeat the operations and the schedule of faults of an earlier run (default: random)', parseSeedFlag)
    .option('--strict', STRICT_HELP)
    .option('--no-strict', NO_STRICT_HELP)
    .option(
      '--init-timeout <seconds>',
      'how long a node may take to answer the "init" message',
      (text) => seconds(text.replace(/s$/, '')),
      10,
    )
    .addHelpText('after', HELP)
  addPassEnvFlag(command)
  const unused = ['--username <name>', '--password <text>', '--ssh-private-key <file>', '--strict-host-key-checking', '--no-ssh']
  for (const flags of [...unused, '--leave-db-running']) command.addOption(new Option(flags).hideHelp())
  return command
}

export function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((item) => item !== '')
}

/** Refuses an unknown model before the run, instead of in the analysis after it. Returns the text as it is. */
function parseModels(text: string): string {
  const names = splitList(text)
  if (names.length > 0 && names.every((name) => CONSISTENCY_MODELS.includes(name))) return text
  throw new InvalidArgumentError(`unknown consistency model. Available models: ${CONSISTENCY_MODELS.join(', ')}.`)
}

/** Maelstrom takes any positive integer, and its users write a huge one for "never". No run reaches `cap`, so that stands for all above it. */
function cappedCountParser(cap: number): (text: string) => number {
  return (text) => {
    if (!/^\+?0*[1-9]\d*$/.test(text)) throw new InvalidArgumentError('expected a whole number of at least 1.')
    return Math.min(Number(text), cap)
  }
}

/** Also reads a ratio such as `1/2`, as Clojure does. */
function decimalParser(min: number, max: number): (text: string) => number {
  return (text) => {
    const isNumber = /^\+?((\d+\.?\d*|\.\d+)(e[+-]?\d+)?|\d+\/\d+)$/i.test(text)
    const [dividend = Number.NaN, divisor = 1] = isNumber ? text.split('/').map(Number) : []
    const value = dividend / divisor
    if (Number.isFinite(value) && value >= min && value <= max) return value
    throw new InvalidArgumentError(`expected a number from ${min}${Number.isFinite(max) ? ` to ${max}` : ''}.`)
  }
}

function parseAvailability(text: string): number {
  try {
    return text === 'total' ? 1 : decimalParser(0, 1)(text)
  } catch {
    throw new InvalidArgumentError('expected "total", or a number from 0 to 1.')
  }
}

function parseFaults(text: string): readonly NemesisFault[] {
  const names = splitList(text)
  const faults = NEMESIS_FAULTS.filter((fault) => names.includes(fault))
  if (faults.length === 0 || faults.length < new Set(names).size)
    throw new InvalidArgumentError(`unknown fault. Available faults: ${NEMESIS_FAULTS.join(', ')}.`)
  return faults
}
