/** Marks one submission: builds it, runs each challenge, and repeats those that the machine disturbed. */
import { rmSync } from 'node:fs'
import { escapeControls } from '../../util/control-characters.ts'
import { messageOf } from '../../util/error-message.ts'
import { commandHintForAnyFolder, shellQuote } from '../../util/io/command-hint.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { type MarkRow, sanitiseLine } from '../mark-row.ts'
import type { StudentMarked } from '../marking-types.ts'
import { type AttemptConditions, type ScoredAttempt, SeedSampler } from '../runs/repeat-until-stable.ts'
import type { SchedulableGroup } from '../runs/scheduler.ts'
import { type GlomersKey, type KeyChallenge, testCommand } from './glomers-key.ts'
import { runChallenge } from './glomers-run.ts'
import { buildNode } from './node-build.ts'
import { commandsFor, NODE_FILE, type NodeCommands } from './node-commands.ts'
import type { NodeSubmission } from './node-submission.ts'
import type { Outcome } from './run-judgement.ts'
import { copyFiles, rememberFiles } from './submission-files.ts'
import type { Workspace } from './workspace.ts'

export interface MarkingSetup {
  readonly key: GlomersKey
  readonly workspace: Workspace
  /** The limit for five nodes together. It grows in proportion for more nodes. */
  readonly memoryMb: number
  readonly patience: number
  readonly signal: AbortSignal
}

interface Attempt extends AttemptConditions {
  readonly outcome: Outcome
}

interface Build {
  readonly folder: string
  readonly outcome: Outcome
  restore(): void
}

const INTERRUPTED: Outcome = { result: 'unmarkable', why: 'marking was interrupted' }
const NODES_PER_MEMORY_LIMIT = 5
const MAX_COUNTEREXAMPLE_LINES = 30

export class SubmissionMarker implements SchedulableGroup {
  readonly submission: NodeSubmission
  readonly #setup: MarkingSetup
  readonly #samplers: ReadonlyMap<KeyChallenge, SeedSampler<Attempt>>
  /** The latest build for each build command. Each has its own copy. */
  readonly #builds = new Map<string, Build>()
  #ms = 0

  constructor(submission: NodeSubmission, setup: MarkingSetup) {
    this.submission = submission
    this.#setup = setup
    const samplerOf = (challenge: KeyChallenge): SeedSampler<Attempt> =>
      new SeedSampler({
        seeds: [String(challenge.seed)],
        requireAllSeeds: true,
        maxPoints: new Map([[challenge.id, challenge.points]]),
        run: (seed) => this.#attempt(challenge, seed),
      })
    this.#samplers = new Map(setup.key.challenges.map((challenge) => [challenge, samplerOf(challenge)]))
  }

  get needsRerun(): boolean {
    return !this.#setup.signal.aborted && [...this.#samplers.values()].some(({ seedsToRerun }) => seedsToRerun.length > 0)
  }

  /** A run is disturbed only by a lack of CPU time or memory, so fewer runs at once may be enough. */
  get wasOnlyStarved(): boolean {
    return this.needsRerun
  }

  async runFirstPass(): Promise<void> {
    for (const sampler of this.#samplers.values()) await sampler.runSeeds(this.#setup.signal)
  }

  async runSecondPass(): Promise<void> {
    for (const sampler of this.#samplers.values()) await sampler.rerunOnce(this.#setup.signal)
  }

  /** Goes round the challenges, so that one that stays disturbed does not use up a platform's time before the others are repeated. */
  async runAlone(): Promise<void> {
    while (this.needsRerun) await this.runSecondPass()
  }

  /** Returns the marks, and removes the copies. */
  finish(): StudentMarked {
    const { student, root } = this.submission
    const rows = [...this.#samplers].map(([challenge, { samples }]) => this.#rowOf(challenge, samples[0]?.attempt.outcome ?? INTERRUPTED))
    for (const { folder } of this.#builds.values()) removeFolder(folder)
    const again = ({ repeat }: MarkRow): string[] =>
      repeat === undefined
        ? []
        : [
            printable(
              `cd ${shellQuote(displayPath(root))} && ${repeat.replace(/splitbrain(?= maelstrom test)/, (name) => commandHintForAnyFolder(name))}`,
            ),
          ]
    return { student, rows, incidents: [], reproduceCommands: rows.flatMap(again), ms: this.#ms }
  }

  #commandsFor({ id, defaults }: KeyChallenge): NodeCommands {
    return commandsFor(id, this.submission.commands, defaults)
  }

  async #attempt(challenge: KeyChallenge, seed: string): Promise<ScoredAttempt<Attempt>> {
    const startedMs = performance.now()
    const ended = await this.#run(challenge).catch((error): Outcome => ({ result: 'unmarkable', why: messageOf(error) }))
    const outcome = this.#setup.signal.aborted && ended.result !== 'passed' ? INTERRUPTED : ended
    this.#ms += performance.now() - startedMs
    // The outcome has taken the machine's load into account, so the sampler has only to repeat a spoiled attempt.
    return {
      attempt: { seed, outcome, spoiled: outcome.result === 'disturbed' ? outcome.why : null, busy: false, starved: false },
      points: new Map([[challenge.id, outcome.result === 'passed' ? challenge.points : 0]]),
    }
  }

  async #run(challenge: KeyChallenge): Promise<Outcome> {
    const { workspace, patience, signal } = this.#setup
    if (this.submission.problem !== null) return this.submission.problem
    const { build = '', run = '' } = this.#commandsFor(challenge)
    if (run === '') return { result: 'failed', why: `no file named ${NODE_FILE} has a run command, such as run: python3 node.py` }
    const { folder, outcome, restore } = await this.#build(build)
    if (outcome.result !== 'passed') return outcome
    const memoryMb = Math.ceil(this.#setup.memoryMb * Math.max(1, challenge.nodes / NODES_PER_MEMORY_LIMIT))
    return runChallenge(workspace, { challenge, folder, run, memoryMb, patience }, restore, signal)
  }

  async #build(command: string): Promise<Build> {
    const { key, workspace, patience, signal } = this.#setup
    const earlier = this.#builds.get(command)
    if (earlier !== undefined && earlier.outcome.result !== 'disturbed') return earlier
    if (earlier !== undefined) removeFolder(earlier.folder)
    const folder = workspace.newFolder()
    copyFiles(this.submission.root, this.submission.files, folder)
    const limitMs = key.buildTimeLimitS * 1000 * patience
    const outcome: Outcome = command === '' ? { result: 'passed' } : await buildNode(workspace, folder, command, limitMs, signal)
    const build = { folder, outcome, restore: rememberFiles(folder) }
    this.#builds.set(command, build)
    return build
  }

  #rowOf(challenge: KeyChallenge, outcome: Outcome): MarkRow {
    const { student, work, problem } = this.submission
    const { id, title, points, seed, hidden } = challenge
    const row = { student, block: `${id} ${title}`, of: points, prediction: '', seed: String(seed), work, ...(hidden && { hidden }) }
    if (outcome.result === 'passed') return { ...row, points, failed: null, result: 'same', runs: `${seed}: ${points}` }
    const commands = this.#commandsFor(challenge)
    const copy = this.#builds.get(commands.build ?? '')?.folder
    const asInOwnFolder = (text: string): string => (copy === undefined ? text : text.replaceAll(`${copy}/`, '').replaceAll(copy, '.'))
    const why = asInOwnFolder(outcome.why)
    if (outcome.result !== 'failed') {
      const cause = outcome.result === 'disturbed' ? 'the machine was busy, or the nodes overload it: ' : ''
      return { ...row, points: null, failed: sanitiseLine(`not marked: ${cause}${why}`), result: 'not marked', runs: '' }
    }
    const failed = { ...row, points: 0, failed: sanitiseLine(why), result: 'same' } as const
    if (problem !== null || copy === undefined) return { ...failed, seed: null, runs: '' }
    const counterexample = (outcome.lines ?? []).slice(0, MAX_COUNTEREXAMPLE_LINES).map(asInOwnFolder)
    return { ...failed, runs: `${seed}: 0`, counterexample, repeat: testCommand(challenge, commands) }
  }
}

/** Escapes what a terminal would interpret, but keeps the line breaks of a command of several lines. */
function printable(command: string): string {
  return command.split('\n').map(escapeControls).join('\n')
}

function removeFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // A build may have made a folder read-only. That must not cost the marks.
  }
}
