/** Validates the events of a history one at a time and stores them in a TransactionTable. It keeps only the pending invocations. */

import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { Literal } from '../../history/formats/syntax/edn-values.ts'
import { IntColumn, NONE } from '../int-column.ts'
import { ranksByTime } from './tie-ranks.ts'
import { FINAL_WRITE, INFO, INTERMEDIATE_WRITE, OK, OUTCOMES, READ, TransactionTable } from './transaction-table.ts'
import { keyText, shortText, valueText } from './transaction-text.ts'
import type { TransactionKind } from './types.ts'

type Step = readonly [name: unknown, key: unknown, value: unknown]
type TransactionEvent = Pick<HistoryEvent, 'process' | 'type' | 'f' | 'value' | 'time' | 'about'>

const NO_ELEMENTS: readonly unknown[] = []

export class TableBuilder {
  readonly #table: TransactionTable
  readonly #file: string
  readonly #writeName: string
  readonly #pending = new Map<number, { readonly transaction: number; readonly steps: readonly Step[] }>()
  /** By key: the latest step on it. */
  readonly #lastStep = new IntColumn()
  readonly #processTimes = new Map<number, number>()
  #position = -1
  #latestTime = Number.NEGATIVE_INFINITY
  #latestAnswerTime = Number.NEGATIVE_INFINITY
  #hasStartInTie = false
  #firstUntimedLine = NONE
  #firstBackwardLine = NONE

  constructor(kind: TransactionKind, file = 'history') {
    this.#table = new TransactionTable(kind)
    this.#file = file
    this.#writeName = kind === 'list-append' ? 'append' : 'w'
  }

  /** Adds the next event. `hasTime` is false if the file gave it no timestamp. Throws BadHistory. */
  add(event: TransactionEvent, line: number, hasTime = true): void {
    this.#position += 1
    if (event.about !== undefined && event.f !== 'txn') return
    if (hasTime) this.#observeTime(event, line)
    else if (this.#firstUntimedLine === NONE) this.#firstUntimedLine = line
    const table = this.#table
    const pending = this.#pending.get(event.process)
    if (event.type === 'invoke') {
      if (pending !== undefined)
        throw this.#error(
          line,
          `this process begins a transaction while its last one, on line ${table.line.get(pending.transaction)}, is pending`,
        )
      this.#pending.set(event.process, { transaction: this.#begin(event, line), steps: this.#parseSteps(event.value, line) })
      return
    }
    if (pending === undefined)
      throw this.#error(line, `this line is an answer (${event.type}), but its process has no invoke line that waits for an answer`)
    this.#pending.delete(event.process)
    const { transaction, steps } = pending
    table.outcome.set(transaction, OUTCOMES.indexOf(event.type))
    table.completionPosition.set(transaction, this.#position)
    table.completionTime[transaction] = event.time
    this.#storeSteps(transaction, event.type === 'ok' ? this.#parseSteps(event.value, line) : steps, line)
  }

  /** Returns the table. A transaction without a completion has an unknown outcome. Throws BadHistory. */
  finish(): TransactionTable {
    const table = this.#table
    for (const { transaction, steps } of this.#pending.values()) this.#storeSteps(transaction, steps, table.line.get(transaction))
    if (this.#firstBackwardLine !== NONE)
      throw this.#error(
        this.#firstBackwardLine,
        'this line has an earlier time than the previous line of the same process. Put the lines in the order in which they happened',
      )
    if (table.isOrderedByTime && this.#firstUntimedLine !== NONE)
      throw this.#error(this.#firstUntimedLine, 'has no time, and the other lines are not in time order: give each line a time')
    return table
  }

  /** Call after `finish`, for a file that no lab has recorded. Its lines need not show which of two events with one time came first. */
  orderEqualTimes(): void {
    const mayHaveTie = this.#hasStartInTie || this.#table.isOrderedByTime
    if (mayHaveTie && this.#firstUntimedLine === NONE) this.#table.ranks = ranksByTime(this.#table, this.#position + 1)
  }

  #observeTime({ type, process, time }: TransactionEvent, line: number): void {
    this.#hasStartInTie ||= type === 'invoke' && time === this.#latestAnswerTime
    if (type !== 'invoke') this.#latestAnswerTime = time
    if (time < this.#latestTime) {
      this.#table.isOrderedByTime = true
      if (this.#firstBackwardLine === NONE && time < (this.#processTimes.get(process) ?? time)) this.#firstBackwardLine = line
    } else this.#latestTime = time
    this.#processTimes.set(process, time)
  }

  #begin({ process, time }: TransactionEvent, line: number): number {
    const table = this.#table
    if (table.line.get(table.size - 1) === line) table.sharesLines = true
    table.process.push(process)
    table.line.push(line)
    table.firstStep.push(NONE)
    table.endStep.push(NONE)
    table.invokePosition.push(this.#position)
    table.completionPosition.push(NONE)
    table.invokeTime.push(time)
    table.completionTime.push(time)
    return table.outcome.push(INFO)
  }

  #parseSteps(value: unknown, line: number): readonly Step[] {
    if (!Array.isArray(value))
      throw this.#error(
        line,
        `a transaction is a list of steps, such as [["r",1,null],["${this.#writeName}",1,2]], but this is ${shortText(value)}`,
      )
    for (const step of value) {
      const problem = this.#problemOf(step)
      if (problem !== null) throw this.#error(line, `the step ${shortText(step)} ${problem}`)
    }
    return value
  }

  #problemOf(step: unknown): string | null {
    if (!Array.isArray(step) || step.length !== 3) return `must have three parts: r or ${this.#writeName}, a key, and a value`
    const [name, value] = [stepName(step[0]), step[2] ?? null]
    if ((step[1] ?? null) === null) return 'has no key'
    if (name === 'r')
      return this.#table.kind === 'rw-register' || value === null || Array.isArray(value) ? null : 'must read a list or null'
    if (name === this.#writeName) return value === null ? 'writes null, which stands for a key that was never written' : null
    const otherModel = name === 'w' ? 'rw-register' : name === 'append' ? 'list-append' : null
    return `must begin with r or ${this.#writeName}${otherModel === null ? '' : `. For such steps, use the model ${otherModel}`}`
  }

  #storeSteps(transaction: number, steps: readonly Step[], line: number): void {
    const table = this.#table
    const { versions } = table
    const first = table.role.length
    for (const [name, rawKey, value] of steps) {
      const key = versions.internKey(rawKey)
      if (key === this.#lastStep.length) this.#lastStep.push(NONE)
      const step = table.transactionOf.push(transaction)
      table.previousStep.push(this.#lastStep.get(key) >= first ? this.#lastStep.get(key) : NONE)
      table.nextStep.push(NONE)
      if (table.previousStep.get(step) !== NONE) table.nextStep.set(table.previousStep.get(step), step)
      table.finalWrite.push(NONE)
      this.#lastStep.set(key, step)
      if (stepName(name) === 'r') this.#storeRead(key, table.outcome.get(transaction) === OK ? (value ?? null) : null)
      else this.#storeWrite(step, versions.internVersion(key, value), line)
    }
    table.firstStep.set(transaction, first)
    table.endStep.set(transaction, table.role.length)
    this.#markFinalWrites(first)
  }

  #storeRead(key: number, value: unknown): void {
    const { versions, kind, role, list, version } = this.#table
    const read = kind === 'list-append' ? versions.internList(key, Array.isArray(value) ? value : NO_ELEMENTS) : NONE
    role.push(READ)
    list.push(read)
    if (read !== NONE) version.push(versions.lastVersion.get(read))
    else version.push(value === null ? versions.initialVersion.get(key) : versions.internVersion(key, value))
  }

  #storeWrite(step: number, version: number, line: number): void {
    const table = this.#table
    const other = table.writerOf(version)
    if (other !== NONE) {
      const where = other === table.transactionOf.get(step) ? 'twice' : `here and by the transaction on line ${table.line.get(other)}`
      const what = `the value ${valueText(table, version)} is written to key ${keyText(table, version)} ${where}`
      throw this.#error(line, `${what}. Give each write to a key its own value, so that a read tells which write it saw`)
    }
    table.versions.writeStep.set(version, step)
    table.role.push(INTERMEDIATE_WRITE)
    table.list.push(NONE)
    table.version.push(version)
  }

  /** Fills in `finalWrite` for the steps from `first` on, by following each key's steps backwards from its last one. */
  #markFinalWrites(first: number): void {
    const { role, previousStep, nextStep, finalWrite } = this.#table
    for (let last = first; last < role.length; last++) {
      if (nextStep.get(last) !== NONE) continue
      let write = last
      while (role.get(write) === READ) write = previousStep.get(write)
      if (write === NONE) continue
      role.set(write, FINAL_WRITE)
      for (let step = last; step !== NONE; step = previousStep.get(step)) finalWrite.set(step, write)
    }
  }

  #error(line: number, why: string): BadHistory {
    return new BadHistory(line, why, this.#file)
  }
}

/** Returns a step's name without the colon of an EDN keyword. */
function stepName(raw: unknown): unknown {
  const name = raw instanceof Literal ? raw.text : raw
  return typeof name === 'string' && name.startsWith(':') ? name.slice(1) : name
}
