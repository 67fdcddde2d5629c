/** Builds the three or four summary lines that are printed in the shell when the user leaves the lab. */

import { isStarting } from '../../events/health-intervals.ts'
import { liveRuleName, summariseVerdicts } from '../../events/history-verdicts.ts'
import { ruleTitle } from '../../events/rule-titles.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { VerdictCoverage } from '../../lab/run/checking/unchecked-operations.ts'
import { baseOfRun, folderFlagFor, runArgumentFor } from '../../lab/run/recording/run-folder.ts'
import type { InvariantRow } from '../../protocol/display-types.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { plural } from '../../util/plural.ts'
import { ellipsize, textWidth } from '../../util/text-width.ts'
import { formatMinutes } from '../draw/time-format.ts'
import { leaderAndTerm } from '../panes/shared-status-text.ts'
import type { LabPort, LabSetup } from './lab-interface.ts'

/** Command and fault counts of a session. `refused` includes lines that did not parse. */
export interface SessionCounts {
  readonly startMs: number
  ok: number
  fail: number
  unknown: number
  refused: number
  faults: number
}

export function newSessionCounts(startMs: number): SessionCounts {
  return { startMs, ok: 0, fail: 0, unknown: 0, refused: 0, faults: 0 }
}

export interface ExitSummaryInput {
  readonly counts: SessionCounts
  readonly scene: Scene
  readonly nowMs: number
  /**
   * The argument that makes `replay` open this run. Empty if none is needed, as this is the folder's latest run; null if nothing was
   * recorded.
   */
  readonly run: string | null
  readonly setup: LabSetup | null
  readonly judged: readonly VerdictCoverage[]
  /** The command line that repeats the session. Empty if the default command, which reopens the same cluster, is enough. */
  readonly again: string
  /** Flags that make the repeated session store its runs in the same folder. */
  readonly where?: string
}

/** Maximum line width. Only a line with a shell command may be longer, so that the command can be copied whole. */
const COLUMNS = 80

export interface PlayedLesson {
  /** The command line that restarts the lesson. */
  readonly again: string
  /** Whether the lesson sets out to demonstrate a violation of this check. */
  wantsViolation(check: string): boolean
}

export function exitSummaryOf(
  { folder = null, setup = null, judged: verdicts = [], again = '' }: LabPort,
  counts: SessionCounts,
  scene: Scene,
  lesson?: PlayedLesson,
): readonly string[] {
  const judged = verdicts.map((one) =>
    one.verdict === 'invalid' && lesson?.wantsViolation(one.name) === true ? { ...one, expected: true } : one,
  )
  const run = folder === null ? null : runArgumentFor(folder)
  const where = folder === null ? '' : folderFlagFor(baseOfRun(folder))
  return exitSummaryLines({ counts, scene, nowMs: performance.now(), run, setup, judged, again: lesson?.again ?? again, where })
}

/** Returns the summary lines: session activity, verdict, and the commands to replay and rerun the session. */
export function exitSummaryLines({ counts, scene, nowMs, run, setup, judged, again, where = '' }: ExitSummaryInput): readonly string[] {
  const state = isStarting(scene) ? null : (scene.observed?.state ?? null)
  const shortStatus = `${scene.timing === undefined ? '' : 'simulated: '}${describeActivity(counts, nowMs)}; ended ${state ?? 'during startup'}`
  const fullStatus = [shortStatus, ...(state === null ? [] : leaderOrFacts(scene))].join(', ')
  const broken = invariantsNotChecked(scene.invariants, judged).filter(({ holds }) => holds === false)
  const hasViolation = broken.length > 0 || judged.some(({ verdict }) => verdict === 'invalid')
  const verdict = verdictOf(judged, broken) ?? unpromisedViolation(scene) ?? uncheckedVerdict(scene.invariants, counts)
  const replayHint = `replay it: ${commandHint(`splitbrain replay${run === null || run === '' ? '' : ` ${run}`}${hasViolation ? ' --at broke' : ''}`)}`
  const simulated = simulationFlags(scene.timing === undefined ? null : { timing: scene.timing })
  const canShrink = judged.some(({ verdict, expected }) => verdict === 'invalid' && expected !== true)
  const oneLine = `${verdict} · ${replayHint}`
  return [
    fits(fullStatus) ? fullStatus : shortStatus,
    ...(run === null ? [verdict] : fits(oneLine) ? [oneLine] : [verdict, replayHint]),
    ...(run === null || !canShrink ? [] : [`shrink it: ${commandHint(`splitbrain minimise${run === '' ? '' : ` ${run}`}`)}`]),
    ...(setup === null ? [] : [`run it again: ${commandHint(again === '' ? rerunLine(setup) + simulated : again)}${where}`]),
  ]
}

function fits(line: string): boolean {
  return textWidth(line) <= COLUMNS
}

function describeActivity(counts: SessionCounts, nowMs: number): string {
  const commands = counts.ok + counts.fail + counts.unknown + counts.refused
  const parts = (['ok', 'fail', 'unknown', 'refused'] as const).filter((status) => counts[status] > 0)
  // Show an unknown outcome as `unsure`. Users would read `3 unknown` as three unrecognised commands, but those count as `refused`.
  const split = parts.map((status) => `${counts[status]} ${status}`).join(', ')
  return `${plural(commands, 'command')}${split === '' ? '' : ` (${split})`} in ${formatMinutes(nowMs - counts.startMs)}, ${plural(counts.faults, 'fault')}`
}

/**
 * Returns the invariants that were only monitored during the run, leaving out those that a checker has verified on the complete history.
 */
function invariantsNotChecked(invariants: readonly InvariantRow[], judged: readonly VerdictCoverage[]): readonly InvariantRow[] {
  const covered = judged.filter(({ since }) => since === 0).map(({ name }) => liveRuleName(name))
  return invariants.filter(({ name }) => !covered.includes(name))
}

/** Returns the checkers' verdicts, or a violated invariant if no checker found a violation. Returns null if there is neither. */
function verdictOf(judged: readonly VerdictCoverage[], broken: readonly InvariantRow[]): string | null {
  const verdicts = judged.map(({ name, verdict, expected }) => `${name} ${verdict}${expected === true ? ', as the lesson expects' : ''}`)
  const since = Math.max(0, ...judged.map((result) => result.since))
  const [first] = broken
  if (first !== undefined && judged.every(({ verdict }) => verdict !== 'invalid')) {
    const more = broken.length === 1 ? '' : ` (and ${plural(broken.length - 1, 'more rule')})`
    return ellipsize(`${ruleTitle(first.name)}: broken${more}, ${first.why}`, COLUMNS)
  }
  if (judged.length === 0) return null
  if (since === 0) return `checked: ${verdicts.join(', ')}`
  const untilNs = Math.min(...judged.map(({ atNs }) => atNs))
  return `checked until ${Math.round(untilNs / 1e9)} s: ${verdicts.join(', ')}; ${plural(since, 'operation')} since`
}

/** Returns the line for a violation that only the live check has found, of a property that the mode does not promise. */
function unpromisedViolation(scene: Scene): string | null {
  const { state, check, isPromised } = summariseVerdicts(scene)
  return state === 'broken' && !isPromised ? `${check} invalid, but ${scene.mode} mode does not promise it` : null
}

/**
 * Returns the verdict line for a session in which no checker ran. Printing nothing would look like a pass, but the invariants monitored
 * during the run cover only some guarantees.
 */
function uncheckedVerdict(invariants: readonly InvariantRow[], { ok }: SessionCounts): string {
  if (ok === 0) return 'not checked: there were no operations'
  if (!invariants.some(({ holds }) => holds === true)) return 'not checked'
  return 'no rule was broken; next time, type "check" for a verdict'
}

function leaderOrFacts({ facts, leader, term, leaderLabels }: Scene): readonly string[] {
  if (facts !== null) return facts.map(({ name, value, phrase = `${name} ${value}` }) => phrase).filter((text) => text !== '')
  return leaderAndTerm({ leader, term, leaderLabels })
}

/** The command line that opens the same lab again, including its seed. */
function rerunLine({ mode, modeArgument = mode, nodes, seed, settings }: LabSetup): string {
  const flags = new Map([
    ['mode', shellQuote(modeArgument)],
    ['nodes', String(nodes)],
    ['seed', seed],
  ])
  for (const { name, value } of settings) flags.set(name, shellQuote(value))
  return ['splitbrain', ...[...flags].map(([name, value]) => `--${name} ${value}`)].join(' ')
}
