/**
 * Plays a lesson on a running lab: executes the effects that the lesson reducer returns, one at a time, and feeds their results back to it.
 * Never rejects.
 */

import { abortableDelay } from '../../../lab/context/command-context.ts'
import type { Lab } from '../../../lab/lab.ts'
import type { RunOptions } from '../../../lab/run/run-options.ts'
import type { LabEvent } from '../../../language/answer-types.ts'
import { formatAnswer } from '../../../language/answers/answer-format.ts'
import { commandNameOfLine } from '../../../language/command-classification.ts'
import type { LabBlock, LabRun, LabStep } from '../../../language/lab-file/lab-file-types.ts'
import { answerForScreen } from '../../../report/formats/failed-answer.ts'
import { BlockState } from '../../../runner/block-state.ts'
import type { IncidentCollector } from '../../../runner/incident-collector.ts'
import type { LabSource } from '../../../runner/lab-loader.ts'
import { messageOf } from '../../../util/error-message.ts'
import { RunClock } from '../../../util/io/run-clock.ts'
import { UsageError } from '../../../util/usage-error.ts'
import { newGame } from '../../challenges/game-state.ts'
import { createLesson, progressOf } from '../lesson-builder.ts'
import type { LessonProgress } from '../progress.ts'
import { isWriteCommand, StudentChangeTracker } from '../student-changes/change-tracker.ts'
import type { StudentChanges } from '../student-changes/fault-state-diff.ts'
import { playChallenge } from './challenge-play.ts'
import { type LessonCluster, openLessonCluster } from './cluster-session.ts'
import { runLessonChecks } from './final-checks.ts'
import { findTodoIndex, reducePlay, startPlay } from './reducer.ts'
import { RebuildProgress } from './replay-progress-bar.ts'
import { LessonTaskTracker } from './requested-command-tracker.ts'
import type { NextLesson, PlayEffect, PlayInput, PlayState, RebuildPlan, Variables } from './state.ts'
import { exportSubmission, lessonHasTodo } from './submission-export.ts'

export interface PlayerOptions {
  readonly source: LabSource
  readonly labRun: LabRun
  /** The options that the lab was opened with. A retry (`r`) reuses them. */
  readonly run: RunOptions
  /** Index of the heading to fast-forward to (`--until`), or null. */
  readonly until: number | null
  readonly paceMs: number
  saveProgress(progress: LessonProgress): void
  next(): NextLesson | null
}

/** Time allowed for the cluster to recover: long enough for a restarted node to rejoin and for a missing one to be detected. */
const REPAIR_TIMEOUT_MS = 5_000
const RESET_POLL_MS = 50

/**
 * Swallows a usage error from a replayed student command, such as a variable that the fresh cluster lacks. The exercise's checks report any
 * consequences.
 */
function ignoreUsageError(error: unknown): void {
  if (!(error instanceof UsageError)) throw error
}

function variablesOf({ session }: Lab): Variables {
  return new Map([...session.variables].map(([name, value]) => [name, [value].flat().join(' ') || 'none']))
}

export class LessonPlayer {
  readonly #options: PlayerOptions
  readonly #listeners = new Set<() => void>()
  readonly #clock = new RunClock()
  readonly #drafts = new Map<number, BlockState>()
  readonly #student = new StudentChangeTracker()
  readonly #tasks = new LessonTaskTracker()
  #state: PlayState
  #stage: LessonCluster | null = null
  #effectQueue: Promise<void> = Promise.resolve()

  constructor(options: PlayerOptions) {
    this.#options = options
    const { source, labRun, until } = options
    const state = startPlay(createLesson(source, labRun), until, Math.floor(Math.random() * 2 ** 32))
    this.#state = labRun.challenge === undefined ? state : { ...state, game: newGame(labRun.challenge) }
  }

  get state(): PlayState {
    return this.#state
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  begin(lab: Lab): void {
    const { source, labRun, run: options, next } = this.#options
    if (labRun.challenge !== undefined) {
      const on = { lab, file: source.file, challenge: labRun.challenge, options, signal: lab.stopped }
      const started = playChallenge(on, { title: source.lab.title, dispatch: (input) => this.#dispatch(input), next })
      this.#enqueue(() => started)
      return
    }
    lab.on('event', (event) => this.#onLabEvent(lab, event))
    if (lessonHasTodo(this.#state)) lab.handout = () => exportSubmission(this.#state, source.text, (at) => this.#student.linesIn(at))
    this.#enqueue(async () => {
      await this.#setUpStage(lab)
      this.#dispatch({ type: 'opened' })
    })
  }

  /** Handles Enter on an empty prompt. */
  advance(): void {
    this.#dispatch({ type: 'go-on', changes: this.#changes() })
  }

  /**
   * Inspects the student's input before the lab runs it. Returns true if the lab must not run the line: it is either the command that the
   * lesson asked for, which the player runs itself, or a wrong attempt at it.
   */
  interceptLine(text: string): boolean {
    const { phase, lesson } = this.#state
    const part = phase.kind === 'ready' ? lesson.parts[phase.at] : undefined
    const step = part?.kind === 'lab' ? part.steps[0] : undefined
    const typed = this.#tasks.classifyLine(text, step === undefined || this.#stage === null ? null : { lab: this.#stage.lab, step })
    if (typed === 'held') this.#dispatch({ type: 'turn-missed', held: text })
    if (typed === 'missed') this.#dispatch({ type: 'turn-missed' })
    if (typed === 'done-early') this.advance()
    return typed !== 'missed' && typed !== 'no-task'
  }

  handleInput(input: Extract<PlayInput, { type: 'as-it-is' | 'retry' | 'explain' | 'choose' | 'pass' | 'stop' }>): void {
    if (input.type === 'as-it-is' && this.#state.phase.kind === 'changed' && this.#stage !== null)
      this.#student.acceptKeepingVariables(this.#stage.lab)
    this.#dispatch(input)
  }

  async settled(): Promise<void> {
    for (let work = this.#effectQueue; ; work = this.#effectQueue) {
      await work
      if (work === this.#effectQueue) return
    }
  }

  #dispatch(input: PlayInput): void {
    const { state, effects } = reducePlay(this.#state, input)
    this.#state = state
    for (const effect of effects) this.#perform(effect)
    for (const listener of this.#listeners) listener()
  }

  #perform(effect: PlayEffect): void {
    if (effect.type === 'keep') this.#options.saveProgress(progressOf(this.#state, new Date().toISOString()))
    else if (effect.type === 'do-turn') this.#tasks.skip()
    else if (effect.type === 'stop') this.#currentDraft(effect.at).stop('you stopped this step before it finished')
    else {
      // Create the block's result object now instead of when the queued effect runs, so that the block can be stopped immediately.
      if (effect.type === 'run') this.#newDraft(effect.at)
      this.#enqueue(() => this.#runEffect(effect))
    }
  }

  #enqueue(work: () => Promise<void>): void {
    this.#effectQueue = this.#effectQueue.then(work).catch((error: unknown) => {
      // A stopped lab normally means that the user quit, so ignore the error. During a rebuild it may instead mean that the new cluster
      // failed to start, which must be reported.
      if (this.#stage?.lab.stopped.aborted === true && !this.#isRebuilding) return
      this.#dispatch({ type: 'broke', why: messageOf(error) })
    })
  }

  async #runEffect(effect: Exclude<PlayEffect, { type: 'keep' | 'stop' | 'do-turn' }>): Promise<void> {
    const stage = this.#stage
    if (stage === null || stage.lab.stopped.aborted) return
    switch (effect.type) {
      case 'run':
        return this.#run(stage, effect.at)
      case 'begin-todo':
        this.#student.beginTodo(effect.at)
        return stage.runner.begin(this.#newDraft(effect.at))
      case 'end-todo':
        return this.#endTodo(stage, effect.at)
      case 'mend':
        return this.#repair(stage, effect.changes)
      case 'rebuild':
        return this.#rebuild(stage, effect)
      case 'judge':
        return this.#runFinalChecks(stage)
    }
  }

  async #setUpStage(lab: Lab): Promise<LessonCluster> {
    const stage = await openLessonCluster(lab, this.#options.labRun, this.#clock, {
      beforeStep: (on, block, step) => this.#beforeStep(on, block, step),
      onStepChecked: (block, result, facts) => {
        const { line, passed, command } = result
        if (commandNameOfLine(command) === 'let') this.#dispatch({ type: 'variables', variables: variablesOf(lab) })
        const answer = answerForScreen(result)
        if (!this.#isRebuilding) this.#dispatch({ type: 'step-ended', at: this.#indexOf(block), line, passed, answer, facts })
      },
      onBlockSettled: (block, { stalls }) => this.#dispatch({ type: 'block-over', at: this.#indexOf(block), result: block.result(stalls) }),
    })
    this.#stage = stage
    this.#student.accept(lab)
    return stage
  }

  /** Whether earlier blocks are being replayed to rebuild the cluster. They then run without pacing or step events. */
  get #isRebuilding(): boolean {
    return this.#state.phase.kind === 'rebuilding'
  }

  async #beforeStep(lab: Lab, block: BlockState, written: LabStep): Promise<LabStep> {
    if (this.#isRebuilding) return written
    if (written !== block.block.steps[0]) await abortableDelay(this.#options.paceMs, lab.stopped)
    if (block.stopped.aborted) return written
    const at = this.#indexOf(block)
    const step = written.yours === true ? await this.#awaitStudentCommand(lab, block, written, at) : written
    if (block.stopped.aborted) return step
    this.#student.restoreNames(lab)
    this.#dispatch({ type: 'step-begun', at, line: step.line, command: step.command.text })
    return step
  }

  #awaitStudentCommand(lab: Lab, block: BlockState, written: LabStep, at: number): Promise<LabStep> {
    const stopped = AbortSignal.any([lab.stopped, block.stopped])
    return this.#tasks.wait(lab, written, stopped, () => this.#dispatch({ type: 'turn-begun', at, line: written.line }))
  }

  #indexOf(block: BlockState): number {
    return this.#state.lesson.parts.indexOf(block.block)
  }

  #blockAt(at: number): LabBlock {
    const part = this.#state.lesson.parts[at]
    if (part?.kind !== 'lab') throw new Error(`part ${at} of ${this.#state.lesson.file} is not a block`)
    return part
  }

  #newDraft(at: number): BlockState {
    const draft = new BlockState(this.#state.lesson.file, this.#blockAt(at), 'compare')
    this.#drafts.set(at, draft)
    return draft
  }

  #currentDraft(at: number): BlockState {
    return this.#drafts.get(at) ?? this.#newDraft(at)
  }

  async #run(stage: LessonCluster, at: number): Promise<void> {
    const { lab, runner, witness } = stage
    const draft = this.#currentDraft(at)
    await runner.run(draft, () => !lab.stopped.aborted)
    // If the block was stopped in the middle of a `reset` command, there is no cluster yet. Wait until the reset completes.
    while (lab.resetting && !lab.stopped.aborted) await abortableDelay(RESET_POLL_MS, lab.stopped)
    if (!lab.stopped.aborted) this.#student.endBlock(lab)
    this.#reportBlockEnded(stage, at, draft, witness)
  }

  async #endTodo(stage: LessonCluster, at: number): Promise<void> {
    const draft = this.#currentDraft(at)
    stage.runner.end(draft)
    // Accept what the student changed in an exercise (todo) block, so that it is not later reported as interference.
    if (!stage.lab.stopped.aborted) this.#student.accept(stage.lab)
    this.#reportBlockEnded(stage, at, draft, stage.witness)
  }

  #reportBlockEnded({ lab }: LessonCluster, at: number, draft: BlockState, witness: IncidentCollector): void {
    if (lab.stopped.aborted) return
    this.#dispatch({ type: 'block-ended', at, result: draft.result(witness.stalls), changes: this.#changes() })
  }

  #onLabEvent(lab: Lab, event: LabEvent): void {
    const { type, author, scripted, text = '' } = event
    if ((type !== 'command' && type !== 'answer') || author !== 'person') return
    this.#student.onEvent(lab, event)
    if (type !== 'command' || scripted === true) return
    this.#dispatch({ type: 'typed', ...(isWriteCommand(lab, text) && { writes: text }) })
  }

  #changes(): StudentChanges | null {
    return this.#stage === null ? null : this.#student.changes(this.#stage.lab)
  }

  async #repair({ lab }: LessonCluster, { commands }: StudentChanges): Promise<void> {
    const lines: string[] = []
    let whole = true
    for (const text of commands ?? []) {
      if (!whole) break
      const answer = await lab.do(text, { scripted: true })
      whole = answer.status === 'ok'
      lines.push(`> ${text}`, ...(whole ? [] : formatAnswer(answer, commandNameOfLine(text))))
      await abortableDelay(this.#options.paceMs, lab.stopped)
    }
    if (whole) await this.#student.waitForHealth(lab, REPAIR_TIMEOUT_MS)
    this.#student.endBlock(lab)
    this.#dispatch({ type: 'mended', lines, whole })
  }

  async #rebuild(before: LessonCluster, plan: RebuildPlan): Promise<void> {
    const { lab } = before
    const { lesson, blocks } = this.#state
    const skipped = new Set([...blocks].flatMap(([at, { status }]) => (status === 'passed' ? [] : [at])))
    const measured = new Map([...blocks].flatMap(([at, { result }]) => (result === null ? [] : [[at, result.ms]])))
    const bar = new RebuildProgress(lesson, plan, measured, (step) => this.#dispatch({ type: 'rebuild-step', ...step }))
    let failed: number | null = null
    try {
      const stage = plan.fresh ? await this.#startOver(before) : before
      for (const at of bar.blockIndexes) {
        if (failed !== null || lab.stopped.aborted) break
        if (this.#isUnsolvedTodo(at)) continue
        bar.begin(at)
        const draft = await this.#replayBlock(stage, at)
        this.#dispatch({ type: 'block-ended', at, result: draft.result(stage.witness.stalls) })
        if (draft.wrong && !skipped.has(at)) failed = at
      }
    } finally {
      bar.close()
    }
    this.#student.endBlock(lab)
    if (!lab.stopped.aborted) this.#dispatch({ type: 'rebuilt', failed })
  }

  /** Resets to a fresh cluster. Late answers from the old cluster are not attributed to any block. */
  async #startOver({ lab, detach: leave }: LessonCluster): Promise<LessonCluster> {
    this.#tasks.forgetEarly()
    await leave()
    await lab.reset(() => this.#options.run, 'forgotten')
    return this.#setUpStage(lab)
  }

  /**
   * Whether the block is an exercise (todo) with neither a student attempt nor a solution. Replaying the lesson skips it and its checks.
   */
  #isUnsolvedTodo(at: number): boolean {
    const { role } = this.#blockAt(at)
    if (role.kind === 'steps') return false
    const todo = findTodoIndex(this.#state.lesson.parts, role.name)
    return this.#student.typedIn(todo) === null && this.#blockAt(todo).steps.length === 0
  }

  /** Reruns a block to rebuild the cluster. For an exercise (todo), runs the student's earlier commands, or else the file's solution. */
  async #replayBlock({ lab, runner }: LessonCluster, at: number): Promise<BlockState> {
    const draft = this.#newDraft(at)
    const typed = this.#student.typedIn(at)
    if (typed === null) {
      await runner.run(draft, () => !lab.stopped.aborted)
      return draft
    }
    await runner.begin(draft)
    for (const text of typed) await lab.do(text, { scripted: true }).catch(ignoreUsageError)
    runner.end(draft)
    return draft
  }

  async #runFinalChecks(stage: LessonCluster): Promise<void> {
    const { source, labRun, run, next } = this.#options
    const places = [...this.#state.lesson.parts.keys()].filter((at) => this.#state.lesson.parts[at]?.kind === 'lab')
    const blocks = places.map((at) => this.#drafts.get(at) ?? new BlockState(source.file, this.#blockAt(at), 'compare'))
    const judged = { source, labRun, run, blocks, ms: () => this.#clock.nowNs() / 1e6 }
    const suite = await runLessonChecks(stage, judged, (what, done, of) => this.#dispatch({ type: 'judge-step', what, done, of }))
    if (suite !== null) this.#dispatch({ type: 'judged', outcome: { suite, next: next() } })
  }
}
