/** The debugger's full screen. Keys and typed lines become commands, which run one after the other. */
import type { Answer } from '../../debugger/command-types.ts'
import { completeCommand, runCommand } from '../../debugger/commands.ts'
import { firstAdvice, type OpenedSession } from '../../debugger/opening.ts'
import { exitOfError } from '../../report/exit-codes.ts'
import { messageOf } from '../../util/error-message.ts'
import { SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import { textWidth } from '../../util/text-width.ts'
import { hintRow, hintsRow, type KeyHint, lineRow } from '../panes/prompt-rows.ts'
import { DOUBLE_INTERRUPT_MS, isQuitCommand } from '../prompt/input-conventions.ts'
import { type EditorEffect, initialEditorState, reduceKeys, takeEffects } from '../prompt/line-editor.ts'
import { type RowsFrame, ScreenHost, type ScreenHostOptions } from '../render/screen-host.ts'
import type { ScreenState } from '../screen/screen-state.ts'
import type { Area } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import type { Style } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import type { Terminal } from '../terminal/terminal.ts'
import { answerBody, clusterBody, type DebugBody, headerRow } from './debug-frame.ts'

/** What these keys do while the line is empty. */
const KEY_COMMANDS: Readonly<Record<string, string>> = {
  ...{ right: 'next', left: 'back', home: 'goto start', end: 'goto end' },
  ...{ 'ctrl-right': 'next change', 'alt-right': 'next change', 'ctrl-left': 'back change', 'alt-left': 'back change' },
}
const REPEATED = /^(?:next|n|back|b|until|changed|sender)(?:\s|$)/

export interface DebugScreenOptions extends ScreenHostOptions {
  readonly opened: OpenedSession
  readonly style: Style
}

export class DebugScreen extends ScreenHost {
  readonly #options: DebugScreenOptions
  readonly #terminal: Terminal
  #editor = initialEditorState([])
  #hint: ScreenState['hint']
  /** An answer of several lines, which covers the cluster. */
  #answer: { readonly command: string; readonly lines: readonly string[] } | null = null
  #scroll = 0
  #body: DebugBody | null = null
  #queue: string[] = []
  #running: AbortController | null = null
  #lastMove = 'next'
  #quitArmedUntilMs = Number.NEGATIVE_INFINITY

  constructor(terminal: Terminal, options: DebugScreenOptions) {
    super(terminal, options)
    this.#terminal = terminal
    this.#options = options
    const { session, warnings } = options.opened
    this.#hint = { text: firstAdvice(session), tone: 'accent' }
    if (warnings.length > 0) this.#show('warning', warnings, 'warn')
  }

  /** Stops the running command. Otherwise a second ctrl-c quits, since the branches would be lost. */
  interrupt(): void {
    const nowMs = this.#options.now()
    this.#queue = []
    if (this.#running !== null) this.#running.abort()
    else if (nowMs < this.#quitArmedUntilMs) this.leave(SIGNAL_EXIT_CODES.SIGINT)
    else {
      this.#quitArmedUntilMs = nowMs + DOUBLE_INTERRUPT_MS
      this.#hint = { text: 'ctrl-c again quits', tone: 'warn' }
    }
    this.scheduleDraw()
  }

  protected handleKeys(keys: readonly Key[]): void {
    for (const key of keys) if (!this.leaving) this.#handleKey(key)
    void this.#runQueue().catch(this.#options.failed)
    this.scheduleDraw()
  }

  #handleKey(key: Key): void {
    const { line, search, choice } = this.#editor
    const isEmpty = line === '' && search === null
    const name = key.type === 'key' ? key.name : ''
    const scrollsByLine = key.type === 'key' && (key.fromWheel === true || (isEmpty && this.#answer !== null))
    const page = Math.max(1, (this.#body?.pageRows ?? 1) - 1)
    const by = { pageup: -page, pagedown: page, ...(scrollsByLine && { up: -1, down: 1 }) }[name]
    const command = isEmpty ? (name === 'enter' && this.#answer === null ? this.#lastMove : KEY_COMMANDS[name]) : undefined
    if (by !== undefined) this.#scrollBy(by)
    else if (command !== undefined) this.#queue.push(command)
    else if (isEmpty && key.type === 'text' && key.text === '?') this.#queue.push('help')
    else if ((name === 'escape' && search === null && choice === null) || (name === 'enter' && isEmpty)) this.#show('', [])
    else {
      const complete = (text: string, cursor: number) => completeCommand(this.#options.opened.session, text, cursor)
      const [editor, effects] = takeEffects(reduceKeys(this.#editor, [key], complete))
      this.#editor = editor
      for (const effect of effects) this.#perform(effect)
    }
  }

  #scrollBy(rows: number): void {
    const most = this.#body?.maxScroll ?? 0
    this.#scroll = Math.max(0, Math.min(most, Math.min(most, this.#scroll) + rows))
  }

  #perform(effect: EditorEffect): void {
    if (effect.type === 'submit') {
      this.#queue.push(effect.line)
      if (REPEATED.test(effect.line)) this.#lastMove = effect.line
    } else if (effect.type === 'quit') this.leave(0)
    else if (effect.type === 'suspend') this.suspend()
    else if (effect.type === 'redraw') this.invalidate()
    else if (!effect.cleared || this.#running !== null) this.interrupt()
  }

  async #runQueue(): Promise<void> {
    while (this.#running === null && !this.leaving) {
      const line = this.#queue.shift()
      if (line === undefined) return
      if (isQuitCommand(line) || line === 'q') return this.leave(0)
      this.#running = new AbortController()
      await this.#run(line, this.#running.signal)
      this.#running = null
      this.scheduleDraw()
    }
  }

  async #run(line: string, signal: AbortSignal): Promise<void> {
    const { session } = this.#options.opened
    const progress = (text: string): void => {
      const hint = `${text}; ctrl-c stops it`
      if (hint !== this.#hint?.text) this.scheduleDraw()
      this.#hint = { text: hint, tone: 'dim' }
    }
    progress('working')
    const shownBefore = session.shown
    try {
      const { lines = [] }: Answer = await runCommand({ session, signal, progress, width: this.#terminal.size.columns }, line)
      this.#show(line, lines)
      if (session.shown !== shownBefore) this.#scroll = 0
      // The newest step of a trace is at its end.
      if (/^trace\b/.test(line)) this.#scroll = Number.POSITIVE_INFINITY
    } catch (error) {
      this.#queue = []
      this.#show(line, [signal.aborted ? 'stopped' : messageOf(error)], exitOfError(error) === 2 || signal.aborted ? 'warn' : 'bad')
    }
  }

  /** Shows one short line below the prompt, and anything longer in place of the cluster. */
  #show(command: string, lines: readonly string[], tone: 'plain' | 'warn' | 'bad' = 'plain'): void {
    const [first = ''] = lines
    const isLong = lines.length > 1 || first.includes('\n') || textWidth(first) > this.#terminal.size.columns - 2
    if (isLong || this.#answer !== null) this.#scroll = 0
    this.#answer = isLong ? { command, lines: lines.flatMap((line) => line.split('\n')) } : null
    this.#hint = isLong || first === '' ? null : { text: first, tone }
  }

  protected release(): undefined {
    this.#running?.abort()
  }

  protected frameOf({ columns, rows }: Area): RowsFrame {
    const { style, opened } = this.#options
    const [editor, hint, answer] = [this.#editor, this.#hint, this.#answer]
    const area = { columns, rows: Math.max(0, rows - 3) }
    this.#body =
      answer === null
        ? clusterBody(opened.session, this.#scroll, area, style)
        : answerBody(answer.command, answer.lines, this.#scroll, area, style)
    const { row: prompt, column } = lineRow(editor, null, columns, style)
    const last = hint === null && editor.choice === null ? hintsRow(this.#keyHints(), '', columns) : hintRow({ editor, hint }, '', columns)
    const all = [headerRow(opened.session, opened.title, columns), ...this.#body.rows.slice(0, area.rows), prompt, last].slice(-rows)
    return { rows: all, area: { columns, rows }, style, cursor: column === null ? null : { row: Math.max(0, all.length - 2), column } }
  }

  #keyHints(): readonly KeyHint[] {
    const { style } = this.#options
    if (this.#answer !== null)
      return [
        ['Esc', 'closes this'],
        [`${glyphFor('upDown', style)} PgUp PgDn`, 'scroll'],
      ]
    const commands = ['sender', 'trace', 'source'].map((name): KeyHint => [name, ''])
    return [[glyphFor('leftRight', style), 'step'], ['?', 'help'], ['ctrl-d', 'quits'], ['show', 'n1'], ['deliver', 'N'], ...commands]
  }
}
