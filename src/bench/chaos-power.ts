/** Counts the deliberate bugs that five simulated rounds of `splitbrain chaos` find, against plain `chaos start` for the same virtual time. */
import { availableParallelism } from 'node:os'
import { FAULT_SECONDS, roundLab } from '../lab/chaos-rounds/round-lab.ts'
import { runLabs } from '../lab/suites/run-labs.ts'
import { loadMode } from '../modes/load-mode.ts'
import { modeTable } from '../modes/mode-table.ts'
import { CLOCK_BUGS } from '../protocol/add-clock-bugs-to-mode.ts'
import type { Mode, Settings } from '../protocol/mode.ts'
import { exitOfRun } from '../report/exit-codes.ts'
import { runSimulatedLab } from '../simulated-lab/thread-pool.ts'
import { exit } from '../util/exit-code-table.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'

const SEEDS = [1, 2, 3, 4, 5]

/** The planner was tuned on this mode's bugs, and on no others. */
export const TUNED_MODES: readonly string[] = ['raft']
export const UNTUNED_MODES = modeTable.flatMap(({ name, kind }) => (kind === 'external' || TUNED_MODES.includes(name) ? [] : name))

/** The settings without which a bug's code does not run, by mode. Both methods get them. */
const NEEDED_SETTINGS: Readonly<Record<string, readonly (readonly [bugs: RegExp, settings: Settings])[]>> = {
  raft: [[/lease|forget-promise/, { reads: 'lease' }]],
  dynamo: [
    [/count-at-once|trust-one-map/, { quorum: 'strict' }],
    [/equal-dominates|prune-own-dot/, { versions: 'classic' }],
  ],
  sharded: [
    [/no-first-committer|blind-retry|-per-group|read-past-prepared|floor|readers-miss-stamp/, { isolation: 'snapshot' }],
    [/no-commit-wait/, { isolation: 'strict' }],
  ],
  borg: [[/ignore-lease/, { unreachable: 'lease' }]],
  pbft: [[/always-2f-plus-1/, { nodes: '5' }]],
}

type LabWriter = (mode: Mode, settings: Settings, seed: number) => string

const METHODS: Readonly<Record<string, LabWriter>> = {
  'splitbrain chaos': (mode, settings, seed) =>
    roundLab({ mode, seed, checks: [], settings: Object.entries(settings).map(([name, value]) => ({ name, value })) }),
  'plain chaos start': (mode, settings, seed) => {
    const front = Object.entries({ mode: mode.name, seed, ...settings, 'excuse-bug': false }).map(([name, value]) => `${name}: ${value}`)
    return ['---', ...front, '---', '```lab', '> load start rate=60/s', '> chaos start', `> wait ${FAULT_SECONDS}s`, '```'].join('\n')
  },
}

export function benchChaos(print: (line: string) => void, modeNames: readonly string[]): Promise<void> {
  return inScratchFolder(async ({ folder }) => {
    const fails = failureTest(folder)
    for (const name of modeNames) {
      const mode = await loadMode(name)
      print(`chaos     ${name}: deliberate bugs found in ${SEEDS.length} simulated rounds`)
      for (const [method, write] of Object.entries(METHODS)) {
        const found = await foundBugs(mode, (settings, seed) => fails(write(mode, settings, seed)))
        print(`          ${method}: ${found.length} of ${ownBugs(mode).length}  ${found.join(' ')}`)
      }
    }
  })
}

/** The bugs of the logical clocks belong to the runtime that the modes share, and change no answer. */
function ownBugs({ bugs }: Mode): string[] {
  return bugs.flatMap(({ name }) => (CLOCK_BUGS.some((bug) => bug.name === name) ? [] : name))
}

/** A bug counts as found if a round fails with it, and the same round does not fail without it. */
async function foundBugs(mode: Mode, fails: (settings: Settings, seed: number) => Promise<boolean>): Promise<string[]> {
  const found: string[] = []
  const remaining = ownBugs(mode).values()
  const work = async (): Promise<void> => {
    for (const bug of remaining) {
      const [, settings = {}] = NEEDED_SETTINGS[mode.name]?.find(([bugs]) => bugs.test(bug)) ?? []
      for (const seed of SEEDS)
        if (!found.includes(bug) && (await fails({ ...settings, bug }, seed)) && !(await fails(settings, seed))) found.push(bug)
    }
  }
  await Promise.all(Array.from({ length: availableParallelism() }, work))
  return found.sort()
}

/** A simulated lab always ends in the same way, so each text runs once. */
function failureTest(baseDir: string): (lab: string) => Promise<boolean> {
  const known = new Map<string, Promise<boolean>>()
  const once = { paths: ['-'], tags: [], jobs: 1, repeat: 1, untilFail: false, bail: false, seed: null, patience: 1, update: false }
  const fails = async (stdin: string): Promise<boolean> => {
    const request = { ...once, stdin, baseDir, simulated: true, runSimulated: runSimulatedLab }
    return exitOfRun(await runLabs(request, () => {}, new AbortController().signal)) === exit.failed
  }
  return (lab) => {
    const result = known.get(lab) ?? fails(lab)
    known.set(lab, result)
    return result
  }
}
