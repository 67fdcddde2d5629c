/** Counts the deliberate bugs that `splitbrain chaos --simulated` finds, and those that its first rounds find without the search. */
import { availableParallelism } from 'node:os'
import { DEFAULT_ROUNDS } from '../chaos/rounds/default-rounds.ts'
import { roundLab } from '../chaos/rounds/round-lab.ts'
import { searchSubjectOf } from '../chaos/search/kept-settings.ts'
import { searchSeedsAndGuided } from '../chaos/search/whole-search.ts'
import { optionsFromSettings } from '../lab/run/options-from-settings.ts'
import type { SettingChange } from '../language/command-ast.ts'
import { loadMode } from '../modes/load-mode.ts'
import { withSimulation } from '../modes/load-simulation.ts'
import { modeTable } from '../modes/mode-table.ts'
import { CLOCK_BUGS } from '../protocol/add-clock-bugs-to-mode.ts'
import type { Mode, Settings } from '../protocol/mode.ts'
import { exitOfRun } from '../report/exit-codes.ts'
import { runLabs } from '../runner/run-labs.ts'
import { runSeedList } from '../sim/runner/seed-worker-pool.ts'
import { ScheduleRun } from '../sim/schedule/schedule-run.ts'
import { runSimulatedLab } from '../simulated-lab/thread-pool.ts'
import { exit } from '../util/exit-code-table.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

/** Nothing was tuned on this seed. */
const SEED = 7001
/** Rounds alone miss most bugs, so all ten would double the time of the benchmark. */
const ROUNDS_ALONE = 5

export const MAIN_MODES: readonly string[] = ['raft', 'dynamo']
export const OTHER_MODES = modeTable.flatMap(({ name, kind }) => (kind === 'external' || MAIN_MODES.includes(name) ? [] : name))

/** The settings without which a bug's code does not run, by mode. */
const NEEDED_SETTINGS: Readonly<Record<string, readonly (readonly [bugs: RegExp, settings: Settings])[]>> = {
  raft: [[/lease|forget-promise/, { reads: 'lease' }]],
  dynamo: [
    [/count-at-once|trust-one-map/, { quorum: 'strict' }],
    [/equal-dominates|prune-own-dot/, { versions: 'merged' }],
  ],
  sharded: [
    [/no-first-committer|blind-retry|-per-group|read-past-prepared|floor|readers-miss-stamp/, { isolation: 'snapshot' }],
    [/no-commit-wait/, { isolation: 'strict' }],
  ],
  borg: [[/ignore-lease/, { unreachable: 'lease' }]],
  pbft: [[/always-2f-plus-1/, { nodes: '5' }]],
}

interface Trial {
  readonly bug: string
  readonly bySearch: boolean
  /** The number of the first round that found the bug; null if none that ran did. */
  readonly round: number | null
}

type FailureTest = (lab: string) => Promise<boolean>

export function benchChaos(print: (line: string) => void, modeNames: readonly string[]): Promise<void> {
  return inScratchFolder(async ({ folder }) => {
    const fails = failureTest(folder)
    for (const name of modeNames) {
      const trials = await tryBugs(await loadMode(name), fails)
      const row = (method: string, isFound: (trial: Trial) => boolean): void => {
        const missed = trials.filter((trial) => !isFound(trial)).map(({ bug }) => bug)
        print(`          ${method}: ${trials.length - missed.length} of ${trials.length}; missed: ${missed.sort().join(' ') || 'none'}`)
      }
      print(`chaos     ${name}: deliberate bugs found from seed ${SEED}`)
      row(`the search and ${DEFAULT_ROUNDS.simulated} rounds`, ({ bySearch, round }) => bySearch || round !== null)
      row('the search alone', ({ bySearch }) => bySearch)
      row(`${ROUNDS_ALONE} rounds alone`, ({ round }) => round !== null && round <= ROUNDS_ALONE)
    }
  })
}

/** The bugs of the logical clocks belong to the runtime that the modes share, and change no answer. */
function ownBugs({ bugs }: Mode): string[] {
  return bugs.flatMap(({ name }) => (CLOCK_BUGS.some((bug) => bug.name === name) ? [] : name))
}

async function tryBugs(mode: Mode, fails: FailureTest): Promise<Trial[]> {
  const trials: Trial[] = []
  const remaining = ownBugs(mode).values()
  const work = async (): Promise<void> => {
    for (const bug of remaining) {
      const [, needed = {}] = NEEDED_SETTINGS[mode.name]?.find(([bugs]) => bugs.test(bug)) ?? []
      const settings = Object.entries(needed).map(([name, value]) => ({ name, value }))
      const bySearch = await searchFinds(mode, settings, bug)
      const rounds = bySearch ? ROUNDS_ALONE : DEFAULT_ROUNDS.simulated
      trials.push({ bug, bySearch, round: await firstFindingRound(mode, settings, bug, { rounds, fails }) })
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, work))
  return trials
}

/** A bug counts as found if a run fails with it, but not without it. */
async function searchFinds(mode: Mode, settings: readonly SettingChange[], bug: string): Promise<boolean> {
  const subject = await searchSubjectOf(mode, optionsFromSettings(mode, settings))
  const { signal } = new AbortController()
  const { results, guided } = await searchSeedsAndGuided({ ...subject, bug, seed: SEED, jobs: 1, signal, onProgress: () => {} })
  const schedule = guided?.found?.schedule
  const nodes = guided?.found?.nodes ?? subject.nodes
  if (schedule !== undefined) {
    const control = new ScheduleRun({ mode: await withSimulation(mode, { ...subject, nodes }), ...schedule })
    control.apply(schedule.choices)
    return control.judge() === null
  }
  const seed = (guided?.found ?? results.find(({ verdict }) => verdict === 'invalid'))?.seed
  if (seed === undefined) return false
  const [control] = await runSeedList({ ...subject, nodes, firstSeed: seed }, [seed])
  return control?.verdict !== 'invalid'
}

/** A bug counts as found if a round fails with it, but not without it. */
async function firstFindingRound(
  mode: Mode,
  settings: readonly SettingChange[],
  bug: string,
  { rounds, fails }: { readonly rounds: number; readonly fails: FailureTest },
): Promise<number | null> {
  for (let round = 1; round <= rounds; round++) {
    const control = { mode, settings, checks: [], seed: SEED + round - 1 }
    const faulty = { ...control, settings: [...settings, { name: 'bug', value: bug }] }
    if ((await fails(roundLab(faulty))) && !(await fails(roundLab(control)))) return round
  }
  return null
}

/** A simulated lab always ends in the same way, so each text runs once. */
function failureTest(baseDir: string): FailureTest {
  const known = new Map<string, Promise<boolean>>()
  const once = { paths: ['-'], tags: [], jobs: 1, repeat: 1, untilFail: false, bail: false, seed: null, patience: 1, update: false }
  const fails = async (stdin: string): Promise<boolean> => {
    const request = { ...once, stdin, baseDir, simulated: true, runSimulated: runSimulatedLab }
    return exitOfRun(await runLabs(request, () => {}, new AbortController().signal)) === exit.failed
  }
  return (lab) => known.getOrInsertComputed(lab, () => fails(lab))
}
