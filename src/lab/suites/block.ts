/** A block of a lab while it runs: what was asked, what was answered, and how that reads in the result. */

import { givenUp, stallWords, tellingStalls } from '../../report/format.ts'
import type { CaseResult, CaseStatus, CommandResult, Stall } from '../../report/result.ts'
import { forPeople } from '../language/answers.ts'
import type { LabBlock, LabStep } from '../language/lab-types.ts'
import type { GivenAnswer } from '../language/match.ts'
import { matchToday } from '../language/older-answers.ts'
import { innermost, JUDGING } from '../language/which-command.ts'
import type { Answer, LabEvent } from '../types.ts'

const EVENTS_KEPT = 10
/** A stall is told when it is over, which may be after the block. */
const STALL_SLACK_NS = 1e8

/** `compare`: answers must read as the file says. `rewrite`: the file will say what was answered; only judgements can fail. */
export type AnswerRule = 'compare' | 'rewrite'

export class BlockDraft {
  readonly file: string
  readonly block: LabBlock
  /** Background commands that have not ended. */
  waiting = 0
  /** For `--update`: what commands answered, judgements apart. */
  readonly answers: GivenAnswer[] = []
  readonly #rule: AnswerRule
  #status: CaseStatus = 'skipped'
  #why: string | null = null
  #commands: CommandResult[] = []
  #events: readonly LabEvent[] = []
  #startNs: number | null = null
  #endNs: number | null = null
  readonly #stopping = new AbortController()

  constructor(file: string, block: LabBlock, rule: AnswerRule) {
    this.file = file
    this.block = block
    this.#rule = rule
  }

  get status(): CaseStatus {
    return this.#status
  }

  get wrong(): boolean {
    return this.#status === 'failed' || this.#status === 'unknown' || this.#status === 'environment'
  }

  /** The machine or the lab itself failed, not what was asked. */
  get broken(): boolean {
    return this.#status === 'environment'
  }

  /** All its commands have ended, those in the background too. */
  get over(): boolean {
    return this.#endNs !== null && this.waiting === 0
  }

  get begun(): boolean {
    return this.#startNs !== null
  }

  /** Aborted when somebody stops it: its commands are given up, those in the background too. */
  get stopped(): AbortSignal {
    return this.#stopping.signal
  }

  /** Nobody waits for its end any more, so nobody can say that it would have passed. `why`, in words. */
  stop(why: string): void {
    this.broke('failed', why)
    this.#stopping.abort()
  }

  /** One that was stopped before its first moment stays so. */
  begin(nowNs: number): void {
    this.#startNs = nowNs
    if (!this.wrong) this.#status = 'passed'
  }

  /** `cut`: the run was being stopped, so the answer says nothing. */
  judge(
    step: LabStep,
    answer: Answer,
    lines: readonly string[],
    timing: Pick<CommandResult, 'ms' | 'lateMs'>,
    cut: boolean,
  ): CommandResult {
    const judging = JUDGING.includes(innermost(step.command).name)
    const free = this.#rule === 'rewrite' && !judging
    const match = matchToday(step.expected, lines)
    const passed = !cut && (free || (step.expected.length > 0 ? match.ok : answer.status === 'ok'))
    const expected = step.expected.length > 0 ? step.expected.join('\n') : null
    if (free && !cut) this.answers.push({ line: step.line, answer: lines })
    const result = { line: step.line, command: step.command.text, passed, expected, actual: lines.join('\n'), ...timing }
    this.#commands.push(result)
    if (passed || cut) return result
    const why = match.ok ? forPeople(lines[0] ?? '') : `expected ${match.expected}, got ${match.actual}`
    // An `unknown` of theirs is a verdict, not a failure.
    this.broke(answer.status === 'unknown' && judging ? 'unknown' : 'failed', `${step.command.text}: ${why}`)
    return result
  }

  /** The first reason stands. */
  broke(status: 'failed' | 'unknown' | 'environment', why: string): void {
    if (this.wrong) return
    this.#status = status
    this.#why = why
  }

  /**
   * `begunNs`: on the clock of the events. `cut`: what stopped it before its end, in words; the run's own outcome says so too, so it is no failure
   * of the block.
   */
  end(nowNs: number, events: readonly LabEvent[], begunNs: number, cut: string | null): void {
    this.#endNs = nowNs
    const told = events.filter((event) => event.text !== undefined).slice(-EVENTS_KEPT)
    const check = events.findLast(({ type, time }) => type === 'check' && time >= begunNs)
    this.#events = events.filter((event) => event === check || told.includes(event))
    if (cut === null || this.wrong) return
    this.#status = 'skipped'
    const running = givenUp(this.#commands)
    this.#why = `${cut} came before its end${running === null ? '' : `, during ${running.command}`}`
  }

  result(stalls: readonly Stall[]): CaseResult {
    const startNs = this.#startNs ?? 0
    const endNs = this.#endNs ?? startNs
    const mine = this.#startNs === null ? [] : stalls.filter(({ time }) => time >= startNs && time <= endNs + STALL_SLACK_NS)
    const longest = tellingStalls(mine).toSorted((a, b) => b.ms - a.ms)[0]
    const stalled = this.wrong && longest !== undefined ? `; ${stallWords(longest)}` : ''
    return {
      file: this.file,
      line: this.block.line,
      heading: this.block.heading,
      status: this.#status,
      why: this.#why === null ? null : `${this.#why}${stalled}`,
      commands: [...this.#commands].sort((a, b) => a.line - b.line),
      events: this.#events,
      stalls: mine,
      ms: (endNs - startNs) / 1e6,
    }
  }
}
