/** The transcript as it grows: from what is typed here, and from what the lab tells. */

import { attempt } from '../../lab/language/errors.ts'
import { commandText, tokenize } from '../../lab/language/tokens.ts'
import { isBookkeeping } from '../../lab/language/which-command.ts'
import type { Answer, LabEvent } from '../../lab/types.ts'
import { isEcho } from '../answer-text.ts'
import { EventFlow } from '../event-flow.ts'
import { knownLength } from '../known-length.ts'
import type { Operation, Outcome } from '../pending.ts'
import { joins } from './said-alike.ts'
import type { CommandItem, Item } from './transcript.ts'

/** Older ones are forgotten; `events.jsonl` has them all. */
export const MAX_ITEMS = 2000

/** A machine that has other work stands still for a moment all the time; below this it explains nothing. Milliseconds. */
const LEAST_STALL_MS = 1000

export class TranscriptLog {
  readonly #flow = new EventFlow()
  #items: readonly Item[] = []
  /** Items of commands that have not ended, by the operation they stand for. */
  readonly #open = new Map<Operation, CommandItem>()
  /** Commands that a guide's lab file gave in the person's name. */
  #scripted: readonly Item[] = []
  readonly #guided: (answer: Answer) => void

  /** `guided` hears the answer to each of those. */
  constructor(guided: (answer: Answer) => void = () => {}) {
    this.#guided = guided
  }

  /** Another array whenever something changed. */
  get items(): readonly Item[] {
    return this.#items
  }

  begun(operation: Operation): void {
    const item: CommandItem = { type: 'command', line: operation.line, sinceMs: operation.sinceMs, outcome: null }
    this.#open.set(operation, item)
    this.#add(item)
  }

  ended(operation: Operation, outcome: Outcome): void {
    const item = this.#open.get(operation)
    this.#open.delete(operation)
    if (item !== undefined) this.#complete(item, outcome)
  }

  /** `command`: one to be copied, behind the text. */
  note(text: string, command?: string): void {
    this.#add({ type: 'note', text, ...(command === undefined ? {} : { command }) })
  }

  /** Answers whether there is anything new to see. */
  hear(event: LabEvent, nowMs: number): boolean {
    if (isEcho(event)) return this.#hearCommand(event, nowMs)
    if (event.text === undefined || isSmallStall(event)) return false
    const joined = joins(this.#items, event)
    if (joined !== null) {
      this.#items = this.#items.with(joined.at, joined.item)
      return true
    }
    if (!this.#flow.admit(event, nowMs)) return false
    this.#add({ type: 'event', event, others: [] })
    return true
  }

  /** Says how many events were kept back, once in a while. */
  tell(nowMs: number): void {
    const more = this.#flow.told(nowMs)
    if (more > 0) this.#add({ type: 'note', text: `… and ${more} more events; the command events lists the newest` })
  }

  /** What was typed here has its item already, and gets its answer from whoever asked. */
  #hearCommand(event: LabEvent, nowMs: number): boolean {
    if (event.author !== 'person') return false
    if (event.type === 'command') {
      const line = event.text ?? ''
      const lengthMs = knownLength(line)
      const run = lengthMs === null ? {} : { run: { fromMs: nowMs, lengthMs } }
      if (event.scripted !== true) return lengthMs !== null && this.#runs(line, run)
      const item: Item = { type: 'command', line, sinceMs: nowMs, ...run, outcome: null }
      this.#scripted = [...this.#scripted, item].slice(-MAX_ITEMS)
      if (!isBookkeeping(line)) this.#add(item)
      return true
    }
    if (event.scripted !== true) return false
    const item = this.#scripted.find((one) => one.type === 'command' && one.line === event.command)
    if (item === undefined || !isAnswer(event.answer)) return false
    this.#scripted = this.#scripted.filter((one) => one !== item)
    if (event.answer.status !== 'ok' && !this.#items.includes(item)) this.#add(item)
    this.#complete(item, { type: 'answer', answer: event.answer })
    this.#guided(event.answer)
    return true
  }

  /** The oldest command of this line that did not run yet does so now. */
  #runs(line: string, run: Pick<CommandItem, 'run'>): boolean {
    const [operation, item] = [...this.#open].find(([own, one]) => own.asked && one.run === undefined && tells(own.line, line)) ?? []
    if (operation === undefined || item === undefined) return false
    const running = { ...item, ...run }
    this.#open.set(operation, running)
    this.#items = this.#items.map((one) => (one === item ? running : one))
    return true
  }

  #complete(item: Item, outcome: Outcome): void {
    if (item.type !== 'command') return
    const done: Item = { ...item, outcome }
    this.#items = this.#items.map((one) => (one === item ? done : one))
  }

  #add(item: Item): void {
    this.#items = [...this.#items, item].slice(-MAX_ITEMS)
  }
}

/** Whether the lab's words for a command are those of the line that was typed. */
function tells(typed: string, told: string): boolean {
  if (typed === told) return true
  if (!typed.includes(told)) return false
  const line = attempt(() => tokenize(typed))
  return line.ok && commandText(typed, line.value.tokens) === told
}

export function isSmallStall({ type, ms }: LabEvent): boolean {
  return type === 'stall' && typeof ms === 'number' && ms < LEAST_STALL_MS
}

export function isAnswer(value: unknown): value is Answer {
  return typeof value === 'object' && value !== null && 'status' in value && 'ms' in value
}
