/** Formats a history in Jepsen's two notations: history.edn and history.txt. */
import type { FaultEvent, HistoryEvent } from '../../history/event-types.ts'
import { type EdnValue, keyword, toEdn } from '../../history/formats/syntax/edn-writer.ts'
import { isNodeError } from '../../modes/maelstrom/workloads/error-codes.ts'

export interface RecordedHistory {
  readonly events: readonly HistoryEvent[]
  readonly faults: readonly FaultEvent[]
}

/** Jepsen's names for the nemesis's actions, by the kind of fault in our history. */
const NEMESIS_NAMES: ReadonlyMap<string, string> = new Map([
  ['partition', 'start-partition'],
  ['heal', 'stop-partition'],
  ['kill', 'kill'],
  ['restart', 'start'],
  ['sleep', 'pause'],
  ['wake', 'resume'],
])

type Lines = readonly [edn: string, txt: string]

/** Formats the entries of one history, which must be given in time order. Times count from `startNs`, the time of the first operation. */
export class JepsenFormatter {
  readonly #startNs: number
  #index = 0

  constructor(startNs: number) {
    this.#startNs = startNs
  }

  /** Returns the entry's lines of history.edn and history.txt. */
  format(entry: HistoryEvent | FaultEvent): Lines[] {
    if (entry.type === 'fault') {
      const name = NEMESIS_NAMES.get(entry.kind)
      // Jepsen records an action of the nemesis as two `info` lines: its start and its end.
      return name === undefined ? [] : [null, entry.text].map((value) => this.#lines(entry.time, 'info', ':nemesis', name, toEdn(value)))
    }
    const error = entry.error === undefined ? '' : toEdn(jepsenErrorOf(entry.error, entry.facts))
    return [this.#lines(entry.time, entry.type, String(entry.process), entry.f, toEdn(jepsenValueOf(entry)), error, entry.final === true)]
  }

  #lines(time: number, type: string, process: string, f: string, value: string, error = '', isFinal = false): Lines {
    const extras = `${error && `, :error ${error}`}${isFinal ? ', :final? true' : ''}`
    const head = `{:index ${this.#index++}, :time ${Math.max(0, Math.round(time - this.#startNs))}, :type :${type}, :process ${process}`
    return [`${head}, :f :${f}, :value ${value}${extras}}`, `${process}\t:${type}\t:${f}\t${value}${error && `\t${error}`}`]
  }
}

/** A node's error is written with its text, as in `[:txn-conflict "key 7 is locked"]`. */
function jepsenErrorOf(error: string, facts: HistoryEvent['facts']): EdnValue {
  if (isNodeError(error)) return [keyword(error), facts?.errorText ?? null]
  return /^[a-z][\w-]*$/.test(error) ? keyword(error) : error
}

/** Joins a key to its value as `[key value]`, and writes the function of each step of a transaction as a keyword, as in `[:r 3 nil]`. */
export function jepsenValueOf({ f, key, value }: HistoryEvent): EdnValue {
  if (key !== null) return [/^\d+$/.test(key) ? Number(key) : key, value as EdnValue]
  if (!['txn', 'send', 'poll'].includes(f) || !Array.isArray(value)) return value as EdnValue
  return value.map((step) => (Array.isArray(step) && typeof step[0] === 'string' ? [keyword(step[0]), ...step.slice(1)] : step))
}
