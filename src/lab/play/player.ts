/** Plays a lab file on a running lab: does what the reducer asks for, and tells it what came of it. One thing at a time; never rejects. */
import { RunClock } from '../../history/clock.ts'
import { messageOf } from '../../host/failure.ts'
import type { Lab } from '../lab.ts'
import { formatAnswer } from '../language/answers.ts'
import type { LabBlock, LabRun, LabStep } from '../language/lab-types.ts'
import { commandWord } from '../language/which-command.ts'
import type { RunOptions } from '../run-options.ts'
import { pause } from '../scope.ts'
import { BlockDraft } from '../suites/block.ts'
import type { LabSource } from '../suites/lab-files.ts'
import type { Witness } from '../suites/witness.ts'
import type { LabEvent } from '../types.ts'
import { UsageError } from '../usage-error.ts'
import { lessonOf, progressOf } from './lesson.ts'
import type { LessonProgress } from './progress.ts'
import { Rebuilding } from './rebuilding.ts'
import { reducePlay, startPlay, todoOf } from './reduce.ts'
import { holdsTodo, solutionOf } from './solution.ts'
import { openStage, type Stage } from './stage.ts'
import type { Changes } from './standing.ts'
import { isWrite, StudentWatch } from './student-watch.ts'
import { Tasks } from './tasks.ts'
import type { NextLesson, PlayEffect, PlayInput, PlayState, Rebuild } from './types.ts'
import { verdictOn } from './verdict.ts'

export interface PlayerOptions {
  readonly source: LabSource
  readonly labRun: LabRun
  /** What the lab was opened with, and is again for `r`. */
  readonly run: RunOptions
  /** The place of the heading at which the set-up ends, or null. */
  readonly until: number | null
  /** Between two commands, milliseconds. */
  readonly paceMs: number
  keep(progress: LessonProgress): void
  next(): NextLesson | null
}

/** A restarted node is back, and a missed one noticed, in less. */
const MEND_MS = 5_000
const RESET_LOOK_MS = 50

/** A name that was given outside the todo may mean nothing on a fresh cluster: what judges the todo says what is missing. */
function toleratingSlips(error: unknown): void {
  if (!(error instanceof UsageError)) throw error
}

export class Player {
  readonly #options: PlayerOptions
  readonly #listeners = new Set<() => void>()
  readonly #clock = new RunClock()
  readonly #drafts = new Map<number, BlockDraft>()
  readonly #student = new StudentWatch()
  readonly #tasks = new Tasks()
  #state: PlayState
  #stage: Stage | null = null
  /** Effects follow one another. */
  #work: Promise<void> = Promise.resolve()

  constructor(options: PlayerOptions) {
    this.#options = options
    this.#state = startPlay(lessonOf(options.source, options.labRun), options.until, Math.floor(Math.random() * 2 ** 32))
  }

  get state(): PlayState {
    return this.#state
  }

  /** Answers how to stop listening. */
  listen(changed: () => void): () => void {
    this.#listeners.add(changed)
    return () => this.#listeners.delete(changed)
  }

  /** The cluster is there: the lesson may begin. */
  begin(lab: Lab): void {
    lab.on('event', (event) => this.#hear(lab, event))
    if (holdsTodo(this.#state)) lab.handout = () => solutionOf(this.#state, this.#options.source.text, (at) => this.#student.linesIn(at))
    this.#do(async () => {
      await this.#set(lab)
      this.#take({ type: 'opened' })
    })
  }

  /** An empty Enter. */
  goOn(): void {
    this.#take({ type: 'go-on', changes: this.#changes() })
  }

  /** A line of the student's, before the lab has it. True: the lab shall not have it, since it is the answer to a task or a wrong attempt at one. */
  typed(text: string): boolean {
    const { phase, lesson } = this.#state
    const part = phase.kind === 'ready' ? lesson.parts[phase.at] : undefined
    const step = part?.kind === 'lab' ? part.steps[0] : undefined
    const typed = this.#tasks.typed(text, step === undefined || this.#stage === null ? null : { lab: this.#stage.lab, step })
    if (typed === 'held') this.#take({ type: 'turn-missed', held: text })
    if (typed === 'missed') this.#take({ type: 'turn-missed' })
    if (typed === 'done-early') this.goOn()
    return typed !== 'missed' && typed !== 'no-task'
  }

  /** Every other key that means something. */
  say(input: Extract<PlayInput, { type: 'as-it-is' | 'retry' | 'explain' | 'choose' | 'stop' }>): void {
    if (input.type === 'as-it-is' && this.#state.phase.kind === 'changed' && this.#stage !== null) this.#student.keep(this.#stage.lab)
    this.#take(input)
  }

  /** Resolves when nothing is under way any more. */
  async settled(): Promise<void> {
    for (let work = this.#work; ; work = this.#work) {
      await work
      if (work === this.#work) return
    }
  }

  #take(input: PlayInput): void {
    const { state, effects } = reducePlay(this.#state, input)
    this.#state = state
    for (const effect of effects) this.#perform(effect)
    for (const listener of this.#listeners) listener()
  }

  #perform(effect: PlayEffect): void {
    if (effect.type === 'keep') this.#options.keep(progressOf(this.#state, new Date().toISOString()))
    else if (effect.type === 'do-turn') this.#tasks.skip()
    else if (effect.type === 'stop') this.#begunDraft(effect.at).stop('you stopped it before its end')
    else {
      // There before its turn comes, so that it can be stopped from the first moment.
      if (effect.type === 'run') this.#draft(effect.at)
      this.#do(() => this.#act(effect))
    }
  }

  #do(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error: unknown) => {
      // Whoever leaves in the middle need not hear what came of it; a fresh cluster that does not come up closes the lab by itself.
      if (this.#stage?.lab.stopped.aborted === true && !this.#quiet) return
      this.#take({ type: 'broke', why: messageOf(error) })
    })
  }

  async #act(effect: Exclude<PlayEffect, { type: 'keep' | 'stop' | 'do-turn' }>): Promise<void> {
    const stage = this.#stage
    if (stage === null || stage.lab.stopped.aborted) return
    switch (effect.type) {
      case 'run':
        return this.#run(stage, effect.at)
      case 'begin-todo':
        this.#student.begin(effect.at)
        return stage.runner.begin(this.#draft(effect.at))
      case 'end-todo':
        return this.#endTodo(stage, effect.at)
      case 'mend':
        return this.#mend(stage, effect.changes)
      case 'rebuild':
        return this.#rebuild(stage, effect)
      case 'judge':
        return this.#judge(stage)
    }
  }

  async #set(lab: Lab): Promise<Stage> {
    const stage = await openStage(lab, this.#options.labRun, this.#clock, {
      before: (on, block, step) => this.#before(on, block, step),
      judged: (block, { line, passed, actual }) => {
        const answer = actual === '' ? [] : actual.split('\n')
        if (!this.#quiet) this.#take({ type: 'step-ended', at: this.#placeOf(block), line, passed, answer })
      },
      over: (block, { stalls }) => this.#take({ type: 'block-over', at: this.#placeOf(block), result: block.result(stalls) }),
    })
    this.#stage = stage
    this.#student.accept(lab)
    return stage
  }

  /** Blocks on the way to where somebody wants to be are not watched. */
  get #quiet(): boolean {
    return this.#state.phase.kind === 'rebuilding'
  }

  async #before(lab: Lab, block: BlockDraft, written: LabStep): Promise<LabStep> {
    if (this.#quiet) return written
    if (written !== block.block.steps[0]) await pause(this.#options.paceMs, lab.stopped)
    if (block.stopped.aborted) return written
    const at = this.#placeOf(block)
    const step = written.yours === true ? await this.#yours(lab, block, written, at) : written
    if (block.stopped.aborted) return step
    this.#student.restoreNames(lab)
    this.#take({ type: 'step-begun', at, line: step.line, command: step.command.text })
    return step
  }

  #yours(lab: Lab, block: BlockDraft, written: LabStep, at: number): Promise<LabStep> {
    const stopped = AbortSignal.any([lab.stopped, block.stopped])
    return this.#tasks.wait(lab, written, stopped, () => this.#take({ type: 'turn-begun', at, line: written.line }))
  }

  #placeOf(block: BlockDraft): number {
    return this.#state.lesson.parts.indexOf(block.block)
  }

  #blockAt(at: number): LabBlock {
    const part = this.#state.lesson.parts[at]
    if (part?.kind !== 'lab') throw new Error(`part ${at} of ${this.#state.lesson.file} is no block`)
    return part
  }

  #draft(at: number): BlockDraft {
    const draft = new BlockDraft(this.#state.lesson.file, this.#blockAt(at), 'compare')
    this.#drafts.set(at, draft)
    return draft
  }

  /** Of the block that runs, or ran last, at this place. */
  #begunDraft(at: number): BlockDraft {
    return this.#drafts.get(at) ?? this.#draft(at)
  }

  async #run(stage: Stage, at: number): Promise<void> {
    const { lab, runner, witness } = stage
    const draft = this.#begunDraft(at)
    await runner.run(draft, () => !lab.stopped.aborted)
    // A block that was stopped in its `reset` has no cluster until that is over.
    while (lab.resetting && !lab.stopped.aborted) await pause(RESET_LOOK_MS, lab.stopped)
    if (!lab.stopped.aborted) this.#student.rest(lab)
    this.#ended(stage, at, draft, witness)
  }

  async #endTodo(stage: Stage, at: number): Promise<void> {
    const draft = this.#begunDraft(at)
    stage.runner.end(draft)
    // What was done in a todo is to stay.
    if (!stage.lab.stopped.aborted) this.#student.accept(stage.lab)
    this.#ended(stage, at, draft, stage.witness)
  }

  #ended({ lab }: Stage, at: number, draft: BlockDraft, witness: Witness): void {
    if (lab.stopped.aborted) return
    this.#take({ type: 'block-ended', at, result: draft.result(witness.stalls), changes: this.#changes() })
  }

  #hear(lab: Lab, event: LabEvent): void {
    const { type, author, scripted, text = '' } = event
    if ((type !== 'command' && type !== 'answer') || author !== 'person') return
    this.#student.hear(lab, event)
    if (type !== 'command' || scripted === true) return
    this.#take({ type: 'typed', ...(isWrite(lab, text) && { writes: text }) })
  }

  #changes(): Changes | null {
    return this.#stage === null ? null : this.#student.changes(this.#stage.lab)
  }

  async #mend({ lab }: Stage, { commands }: Changes): Promise<void> {
    const lines: string[] = []
    let whole = true
    for (const text of commands ?? []) {
      if (!whole) break
      const answer = await lab.do(text, { scripted: true })
      whole = answer.status === 'ok'
      lines.push(`> ${text}`, ...(whole ? [] : formatAnswer(answer, commandWord(text))))
      await pause(this.#options.paceMs, lab.stopped)
    }
    if (whole) await this.#student.untilWell(lab, MEND_MS)
    this.#student.rest(lab)
    this.#take({ type: 'mended', lines, whole })
  }

  async #rebuild(before: Stage, plan: Rebuild): Promise<void> {
    const { lab } = before
    const { lesson, blocks } = this.#state
    const skipped = new Set([...blocks].flatMap(([at, { status }]) => (status === 'passed' ? [] : [at])))
    const measured = new Map([...blocks].flatMap(([at, { result }]) => (result === null ? [] : [[at, result.ms]])))
    const bar = new Rebuilding(lesson, plan, measured, (step) => this.#take({ type: 'rebuild-step', ...step }))
    let failed: number | null = null
    try {
      const stage = plan.fresh ? await this.#startOver(before) : before
      for (const at of bar.places) {
        if (failed !== null || lab.stopped.aborted) break
        if (this.#leftOpen(at)) continue
        bar.begin(at)
        const draft = await this.#again(stage, at)
        this.#take({ type: 'block-ended', at, result: draft.result(stage.witness.stalls) })
        if (draft.wrong && !skipped.has(at)) failed = at
      }
    } finally {
      bar.close()
    }
    this.#student.rest(lab)
    if (!lab.stopped.aborted) this.#take({ type: 'rebuilt', failed })
  }

  /** What the old cluster's commands still answer is of no block any more. */
  async #startOver({ lab, leave }: Stage): Promise<Stage> {
    this.#tasks.forgetEarly()
    await leave()
    await lab.reset(() => this.#options.run, 'forgotten')
    return this.#set(lab)
  }

  /** A todo that nobody has begun, and for which the file has no solution, is passed by, and so is what judges it. */
  #leftOpen(at: number): boolean {
    const { role } = this.#blockAt(at)
    if (role.kind === 'steps') return false
    const todo = todoOf(this.#state.lesson.parts, role.name)
    return this.#student.typedIn(todo) === null && this.#blockAt(todo).steps.length === 0
  }

  /** As it went before: a todo is what the student typed then, or else the solution in the file. */
  async #again({ lab, runner }: Stage, at: number): Promise<BlockDraft> {
    const draft = this.#draft(at)
    const typed = this.#student.typedIn(at)
    if (typed === null) {
      await runner.run(draft, () => !lab.stopped.aborted)
      return draft
    }
    await runner.begin(draft)
    for (const text of typed) await lab.do(text, { scripted: true }).catch(toleratingSlips)
    runner.end(draft)
    return draft
  }

  async #judge(stage: Stage): Promise<void> {
    const { source, labRun, run, next } = this.#options
    const places = [...this.#state.lesson.parts.keys()].filter((at) => this.#state.lesson.parts[at]?.kind === 'lab')
    const blocks = places.map((at) => this.#drafts.get(at) ?? new BlockDraft(source.file, this.#blockAt(at), 'compare'))
    const judged = { source, labRun, run, blocks, ms: () => this.#clock.nowNs() / 1e6 }
    const suite = await verdictOn(stage, judged, (what, done, of) => this.#take({ type: 'judge-step', what, done, of }))
    if (suite !== null) this.#take({ type: 'judged', outcome: { suite, next: next() } })
  }
}
