/** Runs the blocks of a lab file command by command, and records the answers in each block's state. Both `run` and `play` use it. */

import type { CommandScope } from '../lab/context/command-context.ts'
import { excuseOfRequest } from '../lab/expect/stall-excuse.ts'
import type { Lab } from '../lab/lab.ts'
import { checkPolicyOf } from '../lab/run/check-policy.ts'
import { emitSample } from '../lab/run/recording/event-emitters.ts'
import type { CountBaseline } from '../lab/session/session.ts'
import type { Answer } from '../language/answer-types.ts'
import { demandsRecovery } from '../language/command-ast-queries.ts'
import { innermostCommand } from '../language/command-classification.ts'
import type { LabStep } from '../language/lab-file/lab-file-types.ts'
import type { CaseResult, CommandProgress, CommandResult } from '../report/result.ts'
import { messageOf } from '../util/error-message.ts'
import { EnvironmentFailure, isEnvironmentFailure } from '../util/io/environment-errors.ts'
import { LinkedAbortSignal } from '../util/io/linked-abort-signal.ts'
import { compareAnswer, namesStatus } from './answer-comparison.ts'
import type { BlockState } from './block-state.ts'
import { awaitScheduledCommands } from './cluster-end.ts'
import { noteJudgedAnswer } from './judged-results.ts'

export interface BlockRunnerOptions {
  readonly lab: Lab
  readonly signal: AbortSignal
  /** Returns the time in nanoseconds. Unlike the run's clock, this one does not restart at a `reset`. */
  nowNs(): number
  /** Returns the reason if the lab is being stopped early, which interrupts the current block; otherwise null. */
  cut(): string | null
  /** Called when all commands of the block have ended, including background ones. */
  onOver(block: BlockState): void
  /** Awaited before each command in interactive play. Returns the step to run, since a student may type an equivalent command. */
  before?(block: BlockState, step: LabStep): Promise<LabStep>
  /** Awaited before each command, since the one before it may have started a new cluster. */
  prepareCluster?(): Promise<void>
  /** The result of `closingLinesOf`. A check in these lines may drain, if it cannot decide otherwise. */
  readonly closingLines?: ReadonlySet<number>
  /** Whether a failed block gets its `cause`. A lesson or a challenge goes on after a failure, and has `why` at its prompt. */
  readonly explainsFailures?: boolean
  onJudged?(block: BlockState, result: CommandResult, answer: Answer): void
  onStep?(step: LabStep): void
  /** Called when a command starts, and again with its answer. */
  readonly onCommand?: ((progress: CommandProgress) => void) | undefined
}

export class BlockRunner {
  readonly #options: BlockRunnerOptions
  readonly #background = new Set<Promise<void>>()
  /** The counter values at the start of each `todo` block (a student's solution). The matching `check` blocks count from these values. */
  readonly #marks = new Map<string, CountBaseline>()
  #commandCount = 0

  constructor(options: BlockRunnerOptions) {
    this.#options = options
  }

  /** Runs the block's commands in order. Asks `shouldContinue` before each. */
  async run(block: BlockState, shouldContinue: () => boolean): Promise<void> {
    await this.begin(block)
    await this.perform(block, block.block.steps, shouldContinue)
    await this.#judgeLoadIfUnprepared(block)
    // The end of the block stops `every`.
    if (shouldContinue() && !block.wrong) await awaitScheduledCommands(this.#options.lab, this.#options.signal, { ofRepeatedOnly: true })
    this.end(block)
  }

  /**
   * A step may be unable to prepare its fault because the requests already hang, as they do behind an exhausted pool. The final checks
   * would miss that, so the block's next `expect recovered` still runs, after all faults are undone.
   */
  async #judgeLoadIfUnprepared(block: BlockState): Promise<void> {
    const { lab, signal } = this.#options
    const { unpreparedStep } = block
    if (unpreparedStep === null || !lab.run.load.running || signal.aborted) return
    const next = block.block.steps.find(({ line, command }) => line > unpreparedStep.line && demandsRecovery(command))
    if (next === undefined || next.expected.length > 0) return
    // A load that the lab has slowed down, and would have sped up again, sends too few requests to show a recovery.
    const skipped = block.block.steps.filter(({ line }) => line > unpreparedStep.line && line < next.line)
    if (skipped.some(({ command }) => command.name === 'load' && command.change.kind === 'set')) return
    const { status } = await lab.execute(lab.parse('recover'), { author: 'lab', signal })
    if (status === 'ok') await this.#runStep(block, next)
  }

  /** Starts a block's counters. An exercise's `check` block counts from the start of the `todo` block that it tests. */
  async begin(block: BlockState): Promise<void> {
    const { lab } = this.#options
    const { role } = block.block
    const messages = await lab.run.passedMessages()
    const nowNs = lab.run.clock.nowNs()
    const todoMark = role.kind === 'check' ? this.#marks.get(role.name) : undefined
    lab.session.isCheckBlock = role.kind === 'check'
    if (todoMark !== undefined) lab.session.beginCheck(todoMark, nowNs)
    else {
      const mark = lab.session.beginBlock(nowNs, messages)
      if (role.kind === 'todo') this.#marks.set(role.name, mark)
    }
    block.begin(this.#options.nowNs())
    emitBlockStatus(lab, block, 'begun')
  }

  async perform(block: BlockState, steps: readonly LabStep[], shouldContinue: () => boolean): Promise<void> {
    for (const written of steps) {
      if (!shouldContinue() || block.wrong) return
      await this.#options.prepareCluster?.()
      const step = (await this.#options.before?.(block, written)) ?? written
      if (block.stopped.aborted) return
      const running = this.#runStep(block, step)
      if (step.command.background) this.#trackBackground(block, running)
      else await running
    }
  }

  end(block: BlockState): void {
    const { lab } = this.#options
    lab.session.stopRepeating()
    block.end(this.#options.nowNs(), lab.run.events.recent(), lab.session.blockNs, this.#options.cut())
    if (block.over) this.#finish(block)
  }

  /** Waits for the background commands, which need time to run. */
  async settle(): Promise<void> {
    const { run } = this.#options.lab
    if (run.clock.isStopping) await run.endSlowMotion()
    await Promise.all(this.#background)
  }

  async #runStep(block: BlockState, step: LabStep): Promise<void> {
    const { lab } = this.#options
    using linkedSignal = new LinkedAbortSignal(this.#options.signal, block.stopped)
    const { signal } = linkedSignal
    const { run, session } = lab
    const { clock } = run
    const startedMs = clock.nowMs()
    const commandId = ++this.#commandCount
    // A command in the background may still want a job.
    const isClosing = this.#options.closingLines?.has(step.line) === true && this.#background.size === 0
    const checkPolicy = checkPolicyOf(run.options, isClosing ? 'closing' : 'reads')
    if (step.mayHaveNoEffect) session.linesThatMayHaveNoEffect.add(step.line)
    let lateMs = 0
    const unlisten = lab.on('event', (event) => {
      if (event.type === 'late' && event.commandId === commandId && typeof event.lateMs === 'number') lateMs = event.lateMs
    })
    const progress = { command: step.command.text, isBackground: step.command.background === true }
    this.#options.onStep?.(step)
    this.#options.onCommand?.({ ...progress, answer: null })
    try {
      // In interactive play, the student can resume stopped time.
      const blocksInput = this.#options.before === undefined
      const answer = await lab.execute(step.command, { signal, blocksInput, scripted: true, commandId, line: step.line, checkPolicy })
      const timing = { ms: clock.nowMs() - startedMs, lateMs }
      const isCut = signal.aborted
      const comparison = compareAnswer(lab, step, answer)
      const isUnexpected = comparison.outcome === 'mismatch' && !isCut
      const excuse = isUnexpected ? await excuseOfStep({ run, session, signal, author: 'lab' }, step, answer, startedMs * 1e6) : null
      const result = block.judge(step, comparison, timing, isCut, excuse)
      if (result.passed) noteJudgedAnswer(lab, block.block, step, answer)
      const waitNote = answer.status === 'ok' && answer.facts?.waitedFor !== undefined ? `\n# ${answer.note}` : ''
      this.#options.onCommand?.({ ...progress, answer: `${result.actual}${waitNote}` })
      this.#options.onJudged?.(block, result, answer)
      if (this.#options.explainsFailures === true && block.hasFailedAt(result)) await this.#explainFailure(block, step, startedMs * 1e6)
      if (lab.run.failure !== null)
        failBlockWithError(block, new EnvironmentFailure(`the lab stopped on an error: ${lab.run.failure.message}`))
    } catch (error) {
      failBlockWithError(block, error)
    } finally {
      unlisten()
    }
  }

  async #explainFailure(block: BlockState, step: LabStep, startNs: number): Promise<void> {
    const { run, session } = this.#options.lab
    const { explainFailedStep } = await import('../lab/why/failure-cause.ts')
    const cause = await explainFailedStep(run, { command: innermostCommand(step.command), startNs, markNs: session.mark.ns })
    if (cause !== null) block.explain(cause)
  }

  /** A background command is judged when it ends, even if a later block is running by then. */
  #trackBackground(block: BlockState, running: Promise<void>): void {
    block.waiting += 1
    const watched = running.finally(() => {
      this.#background.delete(watched)
      block.waiting -= 1
      if (block.over) this.#finish(block)
    })
    this.#background.add(watched)
  }

  #finish(block: BlockState): void {
    emitBlockStatus(this.#options.lab, block, block.status)
    this.#options.onOver(block)
  }
}

function excuseOfStep(scope: CommandScope, step: LabStep, answer: Answer, startNs: number): Promise<string | null> {
  const expectsFailure = namesStatus(step, { status: 'fail' }) || namesStatus(step, { status: 'unknown' })
  return excuseOfRequest(scope, { command: innermostCommand(step.command), answer, startNs, expectsFailure })
}

/** Emits the status of one code block of a lab file, so that views can show which part of that file is running. */
export function emitBlockStatus(
  { run }: Lab,
  { file, block: { line, heading } }: BlockState,
  status: CaseResult['status'] | 'begun',
): void {
  emitSample(run.events, { type: 'block', file, line, heading, status: status === 'environment' ? 'failed' : status })
}

export function failBlockWithError(block: BlockState | undefined, error: unknown): void {
  block?.fail(isEnvironmentFailure(error) ? 'environment' : 'failed', messageOf(error))
}
