/** Accumulates the transcript from the user's commands and the lab's events. */
import { isSmallStall } from '../../events/folded-stalls.ts'
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import { isBookkeeping } from '../../language/command-classification.ts'
import { tryParse } from '../../language/parser/parse-errors.ts'
import { commandText, tokenize } from '../../language/parser/tokenizer.ts'
import { parseDuration } from '../../util/units.ts'
import type { CommandOutcome, PendingCommand } from '../prompt/pending-commands.ts'
import { mergeEvent } from './event-merging.ts'
import { EventRateLimiter } from './event-rate-limiter.ts'
import { isCommandEcho } from './result-and-event-text.ts'
import { type CommandItem, isQueuedCommand, type TranscriptItem } from './transcript-items.ts'

/** Maximum number of transcript entries. Older ones are dropped; `events.jsonl` keeps everything. */
export const MAX_TRANSCRIPT_ITEMS = 2000

/** An answer is repeated at the bottom if this many entries follow its command, which may then have left a small screen. */
const MIN_ENTRIES_TO_REPEAT = 3

export class TranscriptLog {
  readonly #limiter = new EventRateLimiter()
  #items: readonly TranscriptItem[] = []
  readonly #pending = new Map<PendingCommand, CommandItem>()
  /** Pending commands that a lesson ran on the user's behalf. */
  #scripted: readonly CommandItem[] = []
  /** The entries that repeat a late answer. */
  readonly #repeated = new WeakSet<TranscriptItem>()
  readonly #onScriptedAnswer: (answer: Answer) => void

  constructor(onScriptedAnswer: (answer: Answer) => void = () => {}) {
    this.#onScriptedAnswer = onScriptedAnswer
  }

  /** The transcript's entries. Every change produces a new array. */
  get items(): readonly TranscriptItem[] {
    return this.#items
  }

  started(command: PendingCommand): void {
    const item: CommandItem = { type: 'command', line: command.line, sinceMs: command.sinceMs, isQueued: true, outcome: null }
    this.#pending.set(command, item)
    this.#add(item)
  }

  /** Moves the command's entry out of the queue, to its place in time. */
  begun(command: PendingCommand): void {
    const queued = this.#pending.get(command)
    if (queued === undefined) return
    const item = { ...queued, isQueued: false }
    this.#items = this.#items.filter((other) => other !== queued)
    this.#pending.set(command, item)
    this.#add(item)
  }

  /** Records the outcome. Returns the completed entry if no later command follows it. */
  ended(command: PendingCommand, outcome: CommandOutcome): CommandItem | null {
    const item = this.#pending.get(command)
    this.#pending.delete(command)
    if (item === undefined) return null
    const isNewest = item === this.#items.findLast((other) => other.type === 'command' && !this.#repeated.has(other))
    const isLate = outcome.type !== 'stopped' && this.#isOvertaken(item)
    const done = this.#replace(item, { outcome, isQueued: false })
    if (isLate) this.#repeat(done)
    return isNewest ? done : null
  }

  note(text: string): void {
    this.#add({ type: 'note', text })
  }

  /** Adds a lab event to the transcript. Returns whether the screen needs a redraw. */
  addEvent(event: LabEvent, nowMs: number): boolean {
    if (isCommandEcho(event)) return this.#addCommandEvent(event, nowMs)
    if (event.text === undefined || isSmallStall(event)) return false
    const { waitsFor } = event
    // The reason for a wait goes into the row of the `check` that waits.
    if (typeof waitsFor === 'string' && this.#updateOldest({ waitsFor }, ({ line }) => /^\s*check\b/.test(line))) return true
    const merged = mergeEvent(this.#items, event)
    if (merged !== null) {
      this.#items = this.#items.with(merged.at, merged.item)
      return true
    }
    if (!this.#limiter.admit(event, nowMs)) return false
    this.#add({ type: 'event', event, others: [] })
    return true
  }

  reportSuppressed(nowMs: number): void {
    const suppressed = this.#limiter.takeSuppressedCount(nowMs)
    if (suppressed > 0) this.#add({ type: 'note', text: `… and ${suppressed} more events; type "events" to list the newest` })
  }

  /**
   * Handles the start or end of a command, and returns whether to redraw. A lesson's command gets a new entry; a typed one only starts its
   * progress bar.
   */
  #addCommandEvent(event: LabEvent, nowMs: number): boolean {
    if (event.author !== 'person') return false
    if (event.type === 'command') {
      const line = event.text ?? ''
      const lengthMs = declaredDurationMs(line)
      const run = lengthMs === null ? {} : { run: { fromMs: nowMs, lengthMs } }
      if (event.scripted !== true) return lengthMs !== null && this.#markRunning(line, run)
      const item: CommandItem = { type: 'command', line, sinceMs: nowMs, isScripted: true, ...run, outcome: null }
      this.#scripted = [...this.#scripted, item].slice(-MAX_TRANSCRIPT_ITEMS)
      if (!isBookkeeping(line)) this.#add(item)
      return true
    }
    if (event.scripted !== true) return false
    const item = this.#scripted.find((other) => other.line === event.command)
    if (item === undefined || !isAnswer(event.answer)) return false
    this.#scripted = this.#scripted.filter((other) => other !== item)
    if (event.answer.status !== 'ok' && !this.#items.includes(item)) this.#add(item)
    this.#replace(item, { outcome: { type: 'answer', answer: event.answer } })
    this.#onScriptedAnswer(event.answer)
    return true
  }

  /** Commands that wait in a queue do not count, or the lines of a pasted script would all be repeated. */
  #isOvertaken(item: CommandItem): boolean {
    const later = this.#items.slice(this.#items.indexOf(item) + 1)
    const hasAnswer = (other: TranscriptItem): boolean => other.type === 'command' && other.outcome !== null && !this.#repeated.has(other)
    return later.length >= MIN_ENTRIES_TO_REPEAT && later.some(hasAnswer)
  }

  #repeat(item: CommandItem): void {
    const copy = { ...item }
    this.#repeated.add(copy)
    this.note('an earlier command has ended:')
    this.#add(copy)
  }

  /** Starts the progress bar of the oldest pending command that has this text and is not running yet. */
  #markRunning(line: string, run: Pick<CommandItem, 'run'>): boolean {
    return this.#updateOldest(run, (command, item) => command.asked && item.run === undefined && isSameCommand(command.line, line))
  }

  /** Changes the entry of the oldest pending command that matches. Returns false if there is none. */
  #updateOldest(change: Partial<CommandItem>, matches: (command: PendingCommand, item: CommandItem) => boolean): boolean {
    const found = [...this.#pending].find(([command, item]) => matches(command, item))
    if (found !== undefined) this.#pending.set(found[0], this.#replace(found[1], change))
    return found !== undefined
  }

  #replace(item: CommandItem, change: Partial<CommandItem>): CommandItem {
    const updated = { ...item, ...change }
    this.#items = this.#items.map((other) => (other === item ? updated : other))
    return updated
  }

  /** Queued commands have not happened yet, so they stay below all other entries. */
  #add(item: TranscriptItem): void {
    const at = isQueuedCommand(item) ? this.#items.length : this.#items.findLastIndex((other) => !isQueuedCommand(other)) + 1
    this.#items = this.#items.toSpliced(at, 0, item).slice(-MAX_TRANSCRIPT_ITEMS)
  }
}

function isSameCommand(typed: string, reported: string): boolean {
  if (typed === reported) return true
  if (!typed.includes(reported)) return false
  const line = tryParse(() => tokenize(typed))
  return line.ok && commandText(typed, line.value.tokens) === reported
}

export function isAnswer(value: unknown): value is Answer {
  return typeof value === 'object' && value !== null && 'status' in value && 'ms' in value
}

/** Returns the duration that a command such as `wait 12s` states, or null if it states none. */
function declaredDurationMs(line: string): number | null {
  const parsed = tryParse(() => commandText(line, tokenize(line).tokens))
  const time = parsed.ok ? /^(?:wait|expect\s(?!.*\swithin\s).*\sfor)\s+(\S+)$/.exec(parsed.value)?.[1] : undefined
  return time === undefined ? null : parseDuration(time)
}
