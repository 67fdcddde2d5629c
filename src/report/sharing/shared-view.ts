/**
 * What a file for sharing may hold of a run: our own facts, and the operations. It has no absolute path. If the run started other programs,
 * it also lacks their words, their arguments and their variables. The HTML page, the JSON result, JUnit and the job summary get nothing
 * that has not passed this view.
 */
import type { LabEvent } from '../../events/event-types.ts'
import { isRecord } from '../../util/json-path.ts'
import { OMITTED, withoutQuotations } from '../../util/quotation.ts'
import { answersWithOutput, foreignPartOf, sharedCommandLine, sharedSetting } from './foreign-commands.ts'
import { pathShortener } from './relative-paths.ts'

export interface SharingOptions {
  /** Whether the words of other programs stay. */
  readonly withLogs?: boolean | undefined
}

export interface SharedRun extends SharingOptions {
  /** Whether the run has started other programs than ours. */
  readonly isForeign: boolean
  readonly settings: Readonly<Record<string, string>>
  /** The files and folders that the run names. */
  readonly paths: readonly (string | null | undefined)[]
}

/** The fields that hold nothing but a program's words. */
const OUTPUT_FIELDS = new Set(['errorText', 'clientErrors', 'stderr', 'fatal', 'signature', 'quotes'])
/** The fields with the author's own prose, in which the mark of a quotation is an ordinary character. */
const PROSE_FIELDS = new Set(['title', 'heading'])
const COMMAND_WORD = /\b(?:exec|reset)\s+/gi
const FRONT_MATTER = /^\s*---.*?\n(?:---|\.\.\.)/s
const COMMAND_LINE = /^[ \t>]*>(.*)/
const FENCE = /^\s*(?:```|~~~)/

export class SharedView {
  readonly #run: SharedRun
  readonly #shortenPaths: (text: string) => string
  /** Maps the foreign part of each command to what stands for it. */
  readonly #commands = new Map<string, string>()
  readonly #settings: readonly (readonly [whole: string, shown: string])[]

  constructor(run: SharedRun) {
    this.#run = run
    this.#shortenPaths = pathShortener([...run.paths, run.settings['app-dir'], run.settings.bin])
    const settings = Object.entries(run.settings).map(
      ([name, value]) => [`${name}=${value}`, `${name}=${sharedSetting(name, value)}`] as const,
    )
    this.#settings = settings.filter(([whole, shown]) => whole !== shown)
  }

  get hidesOutput(): boolean {
    return this.#run.isForeign && this.#run.withLogs !== true
  }

  /** Call it for each command of the run, before any text that may repeat the command. */
  addCommand(command: string): void {
    const part = this.#run.isForeign ? foreignPartOf(command) : null
    if (part !== null) this.#commands.set(part.whole, part.shown)
  }

  text(whole: string): string {
    if (!this.#run.isForeign) return this.#shortenPaths(whole)
    const named = this.#settings.reduce((text, [setting, shown]) => text.replaceAll(setting, () => shown), whole)
    const short = this.#withoutArguments(named)
    return this.#shortenPaths(this.hidesOutput ? withoutQuotations(short) : short)
  }

  /** Returns a copy of plain data. */
  data<Data>(data: Data): Data {
    if (typeof data === 'string') return this.text(data) as Data
    if (Array.isArray(data)) return data.map((item) => this.data(item)) as Data
    if (!isRecord(data) || Object.getPrototypeOf(data) !== Object.prototype) return data
    const kept = Object.entries(data).filter(([name]) => !this.hidesOutput || !OUTPUT_FIELDS.has(name))
    return Object.fromEntries(kept.map(([name, value]) => [name, this.#field(name, value)])) as Data
  }

  /** Leaves out what is only a program's output. The texts of the event must still pass `data`. Returns null if nothing remains. */
  event<Event extends LabEvent>(event: Event): Event | null {
    const { type, text, command, answer, event: ofNode } = event
    if (type === 'command' || type === 'scheduled') this.addCommand(String(command ?? text))
    if (!this.hidesOutput) return event
    if (type === 'node' && isRecord(ofNode)) return ofNode.type === 'output' ? null : { ...event, event: { type: ofNode.type } }
    if (typeof command !== 'string' || !answersWithOutput(command)) return event
    if (type === 'scheduled') return { ...event, text: `${command}: ${event.status} ${OMITTED}` }
    const hasOutput = isRecord(answer) && typeof answer.value === 'string'
    return hasOutput ? { ...event, answer: { status: answer.status, text: OMITTED } } : event
  }

  /** Keeps the number of each line. The front matter has the settings, and the lines below a command may be its output. */
  labText(whole: string): string {
    if (!this.#run.isForeign) return this.#shortenPaths(whole)
    const body = whole.replace(FRONT_MATTER, (head) => head.replace(/[^\n]/g, ''))
    let isOutput = false
    const shorten = (line: string): string => {
      const command = COMMAND_LINE.exec(line)?.[1]
      if (command !== undefined || FENCE.test(line)) isOutput = answersWithOutput(command ?? '')
      else if (isOutput && this.hidesOutput) return ''
      const part = foreignPartOf(command ?? '')
      return part === null ? line : line.replace(part.whole, () => part.shown)
    }
    return this.#shortenPaths(body.split('\n').map(shorten).join('\n'))
  }

  #field(name: string, value: unknown): unknown {
    if (PROSE_FIELDS.has(name) && typeof value === 'string') return this.#shortenPaths(value)
    if (!this.#run.isForeign) return this.data(value)
    if (name === 'reproduce' && typeof value === 'string') return this.text(sharedCommandLine(value))
    if (name !== 'settings' || !isRecord(value)) return this.data(value)
    return Object.fromEntries(Object.entries(value).map(([setting, text]) => [setting, this.text(sharedSetting(setting, String(text)))]))
  }

  /** A sentence may repeat only the start of a command, so as much is replaced as matches. */
  #withoutArguments(text: string): string {
    if (this.#commands.size === 0) return text
    let result = ''
    let copied = 0
    for (const { 0: word, index } of text.matchAll(COMMAND_WORD)) {
      if (index < copied) continue
      const matches = [...this.#commands].map(([whole, shown]) => ({ shown, length: matchedLength(text, index, whole) }))
      const { shown, length } = matches.reduce((longest, match) => (match.length > longest.length ? match : longest))
      // Our own sentence may have the word too, as in "with act or exec alone".
      const isCommand = length > word.length && !/\w\w/.test(text.slice(index + length - 1, index + length + 1))
      if (!isCommand || text.startsWith(OMITTED, index + length)) continue
      result += text.slice(copied, index) + shown
      copied = index + length
    }
    return result + text.slice(copied)
  }
}

function matchedLength(text: string, start: number, wanted: string): number {
  let length = 0
  while (length < wanted.length && text[start + length] === wanted[length]) length++
  return length
}
