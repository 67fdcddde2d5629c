/** `splitbrain maelstrom test|analyze`: tests nodes that speak Maelstrom's protocol, with Maelstrom's options and exit codes. */
import { Command, CommanderError } from 'commander'
import { earlierMessagesPerOperation } from '../../maelstrom/earlier-glomers-runs.ts'
import { challenges, formatMessagesPerOperation } from '../../maelstrom/glomers-challenges.ts'
import { OverheadMeter } from '../../maelstrom/overhead-meter.ts'
import type { TestOutput } from '../../maelstrom/test-log.ts'
import type { TestOptions } from '../../maelstrom/test-options.ts'
import { analyseStoredRun, LAST_LINES, performTest, type TestOutcome } from '../../maelstrom/test-run.ts'
import { exitOfError } from '../../report/exit-codes.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { seedAfter } from '../../util/seed-range.ts'
import { type CliContext, printLine, printLines, withStopSignal } from '../context.ts'
import { addMaelstromCommands } from '../maelstrom/test-flags.ts'
import { planTest, type TestPlan } from '../maelstrom/test-plan.ts'
import { connectToContext } from '../output/commander-output.ts'
import { ProgressLine } from '../output/progress-line.ts'

const EXIT_CODES = { valid: 0, invalid: 1, unknown: 2, usage: 254, crashed: 255, interrupted: exit.interrupted } as const

/** Maelstrom's other commands, and what to do instead. */
const REPLACED_COMMANDS: Readonly<Record<string, () => string>> = {
  serve: () => `no server is needed: open store/latest/report.html, or run ${commandHint('splitbrain replay store/latest')}`,
  demo: () => `run a demo node like any other: ${commandHint('splitbrain maelstrom test -w echo --bin FILE')}`,
  doc: () =>
    `the protocol and the workloads are in docs/guides/maelstrom.md, and the options in ${commandHint('splitbrain maelstrom test --help')}`,
}

/** Without a terminal, progress is printed as a plain line this often. */
const PLAIN_PROGRESS_MS = 5_000

/** Returns the exit code, and never rejects. `argv` holds the words after `maelstrom`. */
export async function maelstromCommand(baseContext: CliContext, argv: readonly string[]): Promise<number> {
  const progress = new ProgressLine(baseContext, false)
  const { context } = progress
  const output = outputOf(progress)
  let code: number = EXIT_CODES.valid
  const program = new Command('splitbrain maelstrom').description("test nodes in any language that speak Maelstrom's protocol")
  const { test, analyze } = addMaelstromCommands(program)
  test.action(async () => {
    const plan = planTest(test)
    code = await withStopSignal(context, (signal) => runPlan(plan, context, output, signal))
  })
  analyze.action(async (folder: string, changes: Partial<TestOptions>) => {
    const validity = await analyseStoredRun(folder, { strict: true, ...changes }, output)
    output.print(LAST_LINES[validity])
    code = EXIT_CODES[validity]
  })
  for (const [name, advice] of Object.entries(REPLACED_COMMANDS)) {
    const command = program.command(name, { hidden: true }).allowUnknownOption().allowExcessArguments()
    command.action(() => {
      printLine(context.stderr, `splitbrain: maelstrom has no subcommand "${name}"; ${advice()}`)
      code = EXIT_CODES.usage
    })
  }
  connectToContext(program, context)
  try {
    await program.parseAsync(argv, { from: 'user' })
    return code
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_CODES.valid : EXIT_CODES.usage
    printLine(context.stderr, `splitbrain: ${messageOf(error)}`)
    return exitOfError(error) === exit.usage ? EXIT_CODES.usage : EXIT_CODES.crashed
  } finally {
    progress.end()
  }
}

function outputOf(progress: ProgressLine): TestOutput {
  const print = (line: string): void => printLine(progress.context.stdout, line)
  let printedMs = performance.now()
  return {
    print,
    progress(line) {
      if (progress.show(line) || performance.now() - printedMs < PLAIN_PROGRESS_MS) return
      printedMs = performance.now()
      print(line)
    },
  }
}

/** Performs the runs in order, and stops at the first that is not valid. The seed grows by one with each repetition. */
async function runPlan(plan: TestPlan, context: CliContext, output: TestOutput, signal: AbortSignal): Promise<number> {
  const warn = (): void =>
    printLines(
      context.stderr,
      plan.warnings.map((warning) => `warning: ${warning}`),
    )
  const total = plan.runs.length * plan.testCount
  warn()
  for (let index = 0; ; index++) {
    const planned = plan.runs[index % plan.runs.length] as TestOptions
    const options = { ...planned, seed: seedAfter(planned.seed, Math.floor(index / plan.runs.length)) }
    if (total > 1) output.print(`${index === 0 ? '' : '\n'}Run ${index + 1} of ${total}`)
    const outcome = await performTest(options, { baseDir: process.cwd(), output, signal, meter: new OverheadMeter(index === 0) })
    if (outcome.ending === 'valid' && index + 1 < total && !signal.aborted) continue
    if (outcome.ending === 'crashed') {
      printLines(context.stderr, `splitbrain: ${outcome.why}`.split('\n'))
      return EXIT_CODES.crashed
    }
    if (outcome.ending === 'interrupted' || (outcome.ending === 'valid' && index + 1 < total)) {
      printLine(context.stderr, 'Stopped without a verdict. What was recorded is in store/latest.')
      return EXIT_CODES.interrupted
    }
    // The results have pushed the first copy of the warnings off the screen.
    warn()
    for (const line of challengeLines(options, outcome, plan)) output.print(line)
    output.print(LAST_LINES[outcome.ending])
    return EXIT_CODES[outcome.ending]
  }
}

function challengeLines(options: TestOptions, outcome: Extract<TestOutcome, { analysis: unknown }>, { overridden }: TestPlan): string[] {
  const challenge = challenges.get(options.challenge ?? '')
  if (challenge === undefined) return []
  const name = `Challenge ${options.challenge} (${challenge.title})`
  const open = outcome.analysis.checks.filter(({ verdict }) => verdict.verdict !== 'valid')
  // The lab's own lag says nothing against the nodes.
  const advice = open.every((check) => check.name === 'challenge') ? ' Run it again.' : ''
  if (outcome.ending === 'unknown') return [`${name} has no verdict, for the reason above.${advice}`]
  if (outcome.ending === 'invalid') return [`${name} did not pass.`]
  const verdict =
    overridden.length === 0 ? `${name} passed.` : `${name} cannot count as passed, because you changed ${overridden.join(' and ')}.`
  const { improvesOn } = challenge
  const now = outcome.analysis.figures.messagesPerOperation
  if (improvesOn === undefined || now === null) return [verdict]
  const before = earlierMessagesPerOperation(process.cwd(), options.workload, improvesOn)
  const comparison =
    before === null
      ? `run --challenge ${improvesOn} in this folder to compare`
      : `${now < before ? 'fewer' : 'not fewer'} than your last valid run of ${improvesOn}, with ${formatMessagesPerOperation(before)}`
  return [
    `The goal is to send fewer messages than in challenge ${improvesOn}. This run: ${formatMessagesPerOperation(now)}; ${comparison}.`,
    verdict,
  ]
}
