/** Defines the commander program. Each subcommand is imported on demand, so that the lab starts quickly. */

import { Argument, Command, Option } from 'commander'
import { allSettings, type Setting } from '../language/setting-parser.ts'
import { packageVersion } from '../package.ts'
import { isMachineMode, usesProtocolApi } from '../protocol/machine-mode.ts'
import type { Mode } from '../protocol/mode.ts'
import { invocationNote } from '../util/io/command-hint.ts'
import type { CheckFlags } from './commands/check.ts'
import { addLabFlags, type LabStart, openLabCommand } from './commands/interactive-lab.ts'
import type { JoinFlags } from './commands/join.ts'
import type { PageFlags } from './commands/page.ts'
import type { Shell } from './completion/shell-scripts.ts'
import { type CliContext, printLine, untilInterrupt } from './context.ts'
import { addChaosFlags } from './flags/chaos-flags.ts'
import { addDebugFlags } from './flags/debug-flags.ts'
import { addExploreFlags } from './flags/explore-flags.ts'
import { addMarkFlags } from './flags/mark-flags.ts'
import { type MinimiseFlags, minimiseTimeOption } from './flags/minimise-flags.ts'
import { addRunFlags, WITH_LOGS_HELP } from './flags/run-flags.ts'
import { addPlayFlags, addReplayFlags, addTopFlags } from './flags/screen-flags.ts'
import { SettingFlags } from './flags/setting-flags.ts'
import { addSimFlags } from './flags/sim-flags.ts'
import { addStrictFlags } from './flags/strict-flags.ts'
import { addWatchFlag } from './flags/watch-flag.ts'
import { HELP_LAYOUT } from './output/commander-output.ts'
import { fullRootHelp, shortRootHelp } from './root-help.ts'

const CHECK_HELP = `
Reads JSON Lines, a JSON list, EDN and history.txt as Jepsen and Knossos write
them, in UTF-8 or UTF-16.

  splitbrain check latest --model kv
  splitbrain check store/latest/history.edn --model register
  splitbrain check history.edn --model list-append --consistency serializable
  cat client-*.jsonl | splitbrain check - --model queue

Exit codes: 0 valid, 1 invalid, 2 unreadable history or model, 4 undecided.
`

const COMPLETION_HELP = `
With splitbrain on your PATH, add one line to your shell's start-up file:

  ~/.bashrc                    eval "$(splitbrain completion bash)"
  ~/.zshrc, after compinit     eval "$(splitbrain completion zsh)"
  ~/.config/fish/config.fish   splitbrain completion fish | source
`

export interface ProgramOptions {
  readonly context: CliContext
  /** Null for a subcommand that has no flags for a mode's settings. */
  readonly start: LabStart | null
  /** For the help of `bench`. Other commands leave them out, since the benchmarks are slow to load. */
  readonly benchNames?: readonly string[]
  /** Whether the program's help lists all commands and modes. */
  readonly listsAll?: boolean
  done(code: number): void
}

export interface BuiltProgram {
  readonly program: Command
  /** By the name of each command that takes settings. */
  readonly settingFlags: ReadonlyMap<string, SettingFlags>
}

export function buildProgram(parts: ProgramOptions): BuiltProgram {
  const { context, start, done } = parts
  const program = new Command('splitbrain').version(packageVersion()).enablePositionalOptions().helpCommand(false)
  const settingFlags = new Map<string, SettingFlags>()
  if (start !== null) settingFlags.set(program.name(), addLabFlags(program, start.mode))
  const fullHelp = program.configureHelp(HELP_LAYOUT).createHelp()
  const rootHelp = parts.listsAll === true ? fullRootHelp : shortRootHelp
  program.configureHelp({
    formatHelp: (command, helper) => (command.parent === null ? rootHelp(command) : fullHelp.formatHelp(command, helper)),
  })
  program.addHelpText('afterAll', invocationNote())
  program.action(async () => {
    const settings = settingFlags.get(program.name())?.values
    if (start !== null && program.opts().helpFlags !== true) return done(await openLabCommand(context, program, start, settings))
    context.stdout.write(fullHelp.formatHelp(program, fullHelp))
    done(0)
  })
  addLabCommands(program, parts)
  addVerificationCommands(program, parts, settingFlags)
  addCompletionCommand(program, parts)
  return { program, settingFlags }
}

function addCompletionCommand(program: Command, { context }: ProgramOptions): void {
  program
    .command('completion')
    .description('print a tab completion script for bash, zsh or fish')
    .addArgument(new Argument('<shell>', 'your shell').choices(['bash', 'zsh', 'fish'] satisfies Shell[]))
    .addHelpText('after', COMPLETION_HELP)
    .action(async (shell: Shell) => void context.stdout.write((await import('./completion/shell-scripts.ts')).SHELL_SCRIPTS[shell]))
}

function addLabCommands(program: Command, { context, done }: ProgramOptions): void {
  const run = program.command('run').description('run labs without a terminal')
  addRunFlags(run)
  addWatchFlag(run)
  run.action(async (paths: readonly string[]) => done(await (await import('./commands/run.ts')).runCommand(context, paths, run.opts())))
  const chaos = program.command('chaos').description('attack a system with faults, and check its guarantees')
  addChaosFlags(chaos)
  chaos.action(async () => done(await (await import('./commands/chaos.ts')).chaosCommand(context, chaos.opts())))
  program
    .command('minimise')
    .description('shrink a failed run to a short lab')
    .argument('[run]', 'a run folder, its name, or a prefix of its name', 'latest')
    .addOption(minimiseTimeOption())
    .action(async (name: string, { minimiseTime }: MinimiseFlags) =>
      done(await (await import('./commands/minimise.ts')).minimiseCommand(context, name, minimiseTime)),
    )
  const play = program.command('play').description('follow a lesson step by step, beside a live cluster')
  addPlayFlags(play)
  play.action(async (file: string | undefined) => done(await (await import('./commands/play.ts')).playCommand(context, file, play.opts())))
  program
    .command('learn')
    .description('list the lessons and show your progress')
    .argument('[topic...]', 'a week (5), a topic (elections), a term (split brain), paths, or all')
    .option('--simulated', 'suggest commands that play the lessons on a simulated computer')
    .action(async (words: string[], { simulated }: { readonly simulated?: true }) =>
      done((await import('./commands/learn.ts')).learnCommand(context, words, simulated)),
    )
  program
    .command('labs')
    .description('list the bundled labs')
    .action(async () => done(await (await import('./commands/list-labs.ts')).labsCommand(context)))
  program
    .command('new')
    .description('create a lab, protocol or exercise from a template')
    .argument(
      '<file>',
      'the file to write; for --exercise, --applications and --failovers, the folder; for --autograder, the exercise to mark',
    )
    .option('--challenge', 'create a lab in which students break a system, and then repair it')
    .option('--protocol', 'create a small protocol in TypeScript or JavaScript, with an optional deliberate bug')
    .option('--service', 'a YAML file that describes your own TCP server, with a toy server and client')
    .option('--exercise <name>', 'a programming exercise, without its solution')
    .option('--autograder', 'the files for Gradescope and Classroom 50 that mark an exercise, without its solution')
    .option('--applications', 'create four example applications (using pg, ioredis, BullMQ and psycopg2), each with a failover lesson')
    .option('--failovers', 'copy the labs that test your application through failovers of PostgreSQL and Redis, for editing')
    .action(async (file: string, flags) => done(await (await import('./commands/new.ts')).newCommand(context, file, flags)))
  program
    .command('report')
    .description('write the HTML report of a run')
    .argument('[run]', 'a run folder, its name, or a prefix of its name', 'latest')
    .option('--out <file>', 'the output file; report.html in the run folder by default')
    .option('--with-logs', WITH_LOGS_HELP)
    .action(async (run: string, { out, ...sharing }: { readonly out?: string; readonly withLogs?: true }) =>
      done(await (await import('./commands/report.ts')).reportCommand(context, run, out ?? null, sharing)),
    )
  program
    .command('page')
    .description('write the lab as one HTML file for browsers')
    .argument('[labs...]', 'lab files, folders, or names of bundled labs; all lessons by default')
    .option('--out <file>', 'the output file', 'splitbrain.html')
    .addOption(new Option('--solutions', 'also pack the solutions and hidden checks of your answer keys').conflicts('blank'))
    .option('--blank', 'leave out the solutions of the bundled lessons too')
    .action(async (labs: readonly string[], flags: PageFlags) =>
      done(await (await import('./commands/page.ts')).pageCommand(context, labs, flags)),
    )
  program
    .command('join')
    .description('merge the results of runs that used --shard')
    .argument('<results...>', 'the outputs of run --report, run --json, sim --json or mark --csv')
    .option('--report <folder>', 'write the reports of all labs, an index, result.json and junit.xml')
    .option('--csv <file>', 'write the marks of all students to this file; use - for standard output')
    .action(async (results: readonly string[], flags: JoinFlags) =>
      done(await (await import('./commands/join.ts')).joinCommand(context, results, flags)),
    )
  const replay = program.command('replay').description('replay a recorded run')
  addReplayFlags(replay)
  replay.action(async (run: string) => done(await (await import('./commands/replay.ts')).replayCommand(context, run, replay.opts())))
  program
    .command('clocks')
    .description('show the causal order of events, or export to ShiViz')
    .argument('[words...]', 'a run (latest if left out) and two events, as the messages view names them: n1:42 n3:7')
    .option('--shiviz <file>', 'write the events of the run in ShiViz format')
    .action(async (words: readonly string[], flags: { readonly shiviz?: string }) =>
      done(await (await import('./commands/clocks.ts')).clocksCommand(context, words, flags)),
    )
  const top = program.command('top').description('show a dashboard of a lab in another terminal')
  addTopFlags(top)
  top.action(async () => done(await (await import('./commands/top.ts')).topCommand(context, top.opts())))
  const mark = program.command('mark').description("mark students' solutions against an answer key")
  addMarkFlags(mark)
  mark.action(async (files: readonly string[]) => done(await (await import('./commands/mark.ts')).markCommand(context, files, mark.opts())))
}

/** Parses a flag that takes names separated by commas, and may be repeated. */
function addNames(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',').map((name) => name.trim())]
}

function addVerificationCommands(
  program: Command,
  { context, done, start, benchNames = [] }: ProgramOptions,
  settingFlags: Map<string, SettingFlags>,
): void {
  const check = program
    .command('check')
    .description('check a recorded history against a consistency model')
    .argument('<history>', 'a file, a run (folder, name or latest), or - for standard input')
    .requiredOption('--model <name>', 'the model to check: kv, register, queue, nothing-lost, list-append, rw-register, …')
    .option(
      '--consistency <models>',
      'for transactions: read-committed, snapshot-isolation, serializable, … (default strict-serializable)',
      addNames,
    )
    .option(
      '--assume <names>',
      'for rw-register: wfr-keys, sequential-keys, linearizable-keys or none (default: what the consistency implies)',
      addNames,
    )
    .option('--total <number>', 'for bank: the sum of all accounts (default: that of a read before all transfers)')
    .option('--time-unit <unit>', 'for locks and availability: the unit of the times, ns, us, ms or s (default ns)')
    .option('--report <file.html>', 'also write the verdict as a web page')
    .addHelpText('after', CHECK_HELP)
    .action(async (file: string, flags: CheckFlags) => done(await (await import('./commands/check.ts')).checkCommand(context, file, flags)))
  addStrictFlags(check)
  const sim = program.command('sim').description('simulate faults in virtual time, and check invariants')
  addSimFlags(sim)
  addWatchFlag(sim)
  const simSettings = new SettingFlags(sim, start === null ? [] : settingsOfSim(start.mode), { drawn: start?.mode.settings })
  settingFlags.set(sim.name(), simSettings)
  sim.action(async () => done(await (await import('./commands/sim.ts')).simCommand(context, sim, simSettings.values, start?.mode)))
  const debug = program.command('debug').description('step through a simulated run, forward and back')
  addDebugFlags(debug)
  const debugSettings = new SettingFlags(debug, start === null ? [] : [...new Set([...start.mode.settings, ...settingsOfSim(start.mode)])])
  settingFlags.set(debug.name(), debugSettings)
  debug.action(async (saved: string | undefined) =>
    done(await (await import('./commands/debug.ts')).debugCommand(context, saved, debug.opts(), debugSettings.values, start?.mode)),
  )
  const explore = program.command('explore').description('check every interleaving of a protocol, within bounds')
  addExploreFlags(explore)
  const protocol = start !== null && usesProtocolApi(start.mode) ? start.mode : undefined
  const exploreSettings = new SettingFlags(explore, protocol?.settings ?? [])
  settingFlags.set(explore.name(), exploreSettings)
  explore.action(async () =>
    done(await (await import('./commands/explore.ts')).exploreCommand(context, explore.opts(), exploreSettings.values, protocol)),
  )
  // Only for the list of commands: `main` passes Maelstrom's words to a parser of their own.
  program.command('maelstrom').description('test nodes in any language, as Maelstrom does')
  program
    .command('bench')
    .description('run benchmarks on this machine')
    .argument('[names...]', benchNames.join(', '))
    .action(async (names: readonly string[]) => {
      const print = (text: string): void => printLine(context.stdout, text)
      done(await untilInterrupt(context, () => context.modules.bench(names, print)))
    })
}

/** The simulation of a core mode chooses most settings itself. */
function settingsOfSim(mode: Mode): readonly Setting[] {
  if (!isMachineMode(mode) || usesProtocolApi(mode)) return mode.settings
  return allSettings(mode).filter(({ name }) => mode.simSettings?.names.includes(name))
}
