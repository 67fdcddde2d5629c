/** `splitbrain [--mode M] [--nodes N] [--NAME VALUE]…`: opens the interactive lab, full-screen or in line mode. */

import type { Command } from 'commander'
import { emptyScene, type Scene } from '../../events/scene/scene.ts'
import { allSettings, clusterSetupOf } from '../../language/setting-parser.ts'
import { MODE_NAMES } from '../../modes/mode-table.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { LabRequest } from '../../runner/open-lab.ts'
import type { Computer } from '../../simulated-host/computer.ts'
import type { LabPort } from '../../tui/session/lab-interface.ts'
import { withTheme } from '../../tui/style/theme.ts'
import { exit } from '../../util/exit-code-table.ts'
import { type CliContext, printLine, usesScreenReader } from '../context.ts'
import { parseNodeCount, parseSeedFlag } from '../flags/number-parsers.ts'
import { SettingFlags } from '../flags/setting-flags.ts'
import {
  addFolderFlag,
  addRealTimeFlag,
  addThemeFlag,
  baseDirOption,
  type FolderFlag,
  parseNonEmptyPath,
  type RealTimeFlag,
  type ThemeFlag,
} from '../flags/shared-flags.ts'
import { addSimulatedFlags, type SimulatedFlags } from '../flags/simulated-flags.ts'
import { readLines } from '../input-lines.ts'
import { flushAfterScreen } from '../output/non-blocking-streams.ts'

/** What must be known before the flags are parsed, since the mode determines which flags exist. */
export interface LabStart {
  readonly mode: Mode
  /** The nodes of the run that `--resume` names. */
  readonly resumedNodes?: readonly string[]
}

interface LabFlags extends FolderFlag, RealTimeFlag, ThemeFlag, SimulatedFlags {
  readonly mode: string
  readonly nodes?: number
  readonly seed?: string
  readonly plain?: true
  readonly resume?: string
}

/** The general settings that have a flag with a parser of its own. */
const OWN_FLAG_SETTINGS = ['mode', 'nodes', 'seed']

/** Adds the lab's flags. Every mode setting becomes a flag, so `--pre-vote off` equals `pre-vote: off` in a lab file. */
export function addLabFlags(program: Command, mode: Mode): SettingFlags {
  program
    .option(
      '--mode <name>',
      `the protocol: ${MODE_NAMES.join(', ')}, or a file of yours: ./mine.ts, ./mine.yaml`,
      mode.source?.path ?? mode.name,
    )
    .option('--nodes <count>', 'how many servers', parseNodeCount)
    .option('--seed <seed>', 'the seed for all random choices', parseSeedFlag)
    .option('--plain', 'use line mode instead of the full screen')
    .option('--resume <run>', 'resume an earlier run from a copy of its data: latest, a name or a folder', parseNonEmptyPath)
  addRealTimeFlag(program)
  addSimulatedFlags(program)
  addFolderFlag(program)
  addThemeFlag(program)
  program.option('--help-flags', 'list all options and settings')
  const settings = allSettings(mode).filter(({ name }) => !OWN_FLAG_SETTINGS.includes(name))
  // Opening the lab checks the values.
  return new SettingFlags(program, settings, { defersCheck: true })
}

function toRequest(flags: LabFlags, settings: Settings): LabRequest {
  const { mode, nodes, seed, resume, realTime } = flags
  return { mode, nodes, seed: seed === undefined ? undefined : Number(seed), settings, resume, realTime, ...baseDirOption(flags) }
}

export async function openLabCommand(context: CliContext, program: Command, start: LabStart, settings: Settings = {}): Promise<number> {
  const flags = program.opts<LabFlags>()
  const request = toRequest(flags, settings)
  const { simulated, timing } = flags
  // A person watches in real time. A script runs at full speed, and no time passes while its next line is read.
  const pace = context.terminal === null && context.isInteractive !== true ? 'fast' : 'real-time'
  let lines = (): AsyncIterable<string> => readLines(context.stdin)
  const open = async (): Promise<LabPort> => {
    if (simulated !== true) return context.modules.openLab(request, start.mode)
    const { lab, computer } = await (await import('../../simulated-lab/open-simulated.ts')).openSimulatedLab(request, { timing, pace })
    const input = (): AsyncIterator<string> => readLines(context.stdin)[Symbol.asyncIterator]()
    if (pace === 'fast') lines = () => waitingOutside(computer, input())
    return lab
  }
  const locals = new Map([['labs', async () => (await import('./list-labs.ts')).bundledLabLines(context)]])
  if (context.terminal !== null && flags.plain !== true && !usesScreenReader(context.env)) {
    const { runInteractiveSession: runSession } = await import('../../tui/session/interactive-session.ts')
    const starting = startingScene(start, request)
    const { code, lesson } = await runSession(open, { ...context.terminal, env: withTheme(context.env, flags.theme), locals, starting })
    if (lesson === null) return flushAfterScreen(context, context.terminal.output, code)
    const { playSession } = await import('./lesson-session.ts')
    return playSession(context, context.terminal, lesson, {
      patience: 1,
      realTime: flags.realTime,
      folder: flags.folder,
      theme: flags.theme,
      simulated,
      timing,
    })
  }
  const { runLineMode } = await import('../line-mode.ts')
  const unsubscribe = context.onInterrupt(() => {
    if (context.isInteractive === true) printLine(context.stderr, '')
    context.exit(exit.interrupted)
  })
  const lab = await open()
  unsubscribe()
  // The dashboard hint is for interactive users only.
  if (context.terminal !== null && lab.dashboard != null) printLine(context.stderr, `# dashboard: ${lab.dashboard.words}`)
  if (simulated === true) printLine(context.stderr, `# simulated, with --timing ${lab.scene.timing}`)
  return runLineMode({ lab, lines: lines(), context, locals, stdoutClosed: context.stdoutClosed })
}

function waitingOutside(computer: Computer, input: AsyncIterator<string>): AsyncIterable<string> {
  return { [Symbol.asyncIterator]: () => ({ next: () => computer.waitOutside(input.next()) }) }
}

/** Returns the scene to show while the cluster starts. Invalid settings are ignored here, since opening the lab reports them. */
function startingScene({ mode, resumedNodes }: LabStart, request: LabRequest): Scene {
  const given = Object.entries({ ...request.settings, ...(request.nodes !== undefined && { nodes: String(request.nodes) }) })
  const setup = clusterSetupOf(
    mode,
    given.map(([name, value]) => ({ name, value })),
  )
  return emptyScene(mode.name, resumedNodes ?? setup.nodes, setup.mode.display?.banner ?? null)
}
