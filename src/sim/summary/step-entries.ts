/** Formats the steps of a summary. A step gets one to three rows, and keeps the details that say most about the conflict. */

import { isCount } from '../../events/state-changes.ts'
import { TEXT_WIDTH } from '../../events/step-text.ts'
import type { Step, StepMessage, StepPart } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import { formatNamedMessage, isOp } from '../../user-protocol/step-text.ts'
import { isObject } from '../../util/schema.ts'
import { ellipsize, textWidth } from '../../util/text-width.ts'
import { type Conflict, isNamedIn, isRead } from './conflict.ts'
import { changeText, compact, type Detail, detailsOf, withoutInnerNames } from './step-details.ts'
import { loses, onlyResends, type RankedStep } from './step-ranking.ts'
import { INDENT, wrap, wrapWithin } from './summary-text.ts'
import { overlap, valuesIn } from './values.ts'

/** A detail of this weight is worth a third row. */
const THIRD_ROW_WEIGHT = 4.5
const MAX_RECOVERY_HANDLERS = 3
/** A message that is ignored this often is resent in vain, and is no stray duplicate. */
const MIN_IGNORED = 5

type Fields = Readonly<Record<string, unknown>>

/** `chosen` has the most telling step first, and its first `longEntries` may have a third row. The rows are in the order of the run. */
export function formatEntries(chosen: readonly RankedStep[], conflict: Conflict, longEntries: number): string[] {
  const inOrder = chosen.toSorted((a, b) => a.step.number - b.step.number)
  const shownFields: Record<string, unknown> = {}
  return inOrder.flatMap((entry) => {
    const prefix = `* ${String(entry.step.number).padEnd(INDENT - 3)} `
    const maxRows = chosen.indexOf(entry) < longEntries ? 3 : 2
    const rows =
      entry.step.kind === 'recover' && conflict.retries !== null
        ? wrapWithin(prefix, conflict.retries, INDENT, maxRows)
        : handlersOf(entry, conflict).flatMap((own) => formatEntry(prefix, own, conflict, maxRows, shownFields))
    if (isObject(entry.step.message?.body)) Object.assign(shownFields, entry.step.message.body)
    const inside = entry.step.kind === 'recover' ? tellingHandlers(conflict, chosen) : []
    return [...rows, ...inside.flatMap((step) => formatEntry('    - ', { step, reasons: [], weight: 0 }, conflict, 2, {}))]
  })
}

/**
 * Divides a step if a timer in it changes the state, so that the timer has an entry with its own line of source. The other handlers of
 * the step stay together. A timer that only resends or counts, as it does in every run, is left out.
 */
function handlersOf(entry: RankedStep, conflict: Conflict): RankedStep[] {
  const { step } = entry
  const { parts = [] } = step
  const isApart = ({ isNamed, input, changes }: StepPart): boolean => isNamed !== true && input === 'timer' && changes.length > 0
  if (!parts.some(isApart)) return [entry]
  const withOnly = (own: readonly StepPart[]): Step => ({
    ...step,
    parts: own,
    ...{ changes: own.flatMap(({ changes }) => changes), notes: own.flatMap(({ notes }) => notes), sent: own.flatMap(({ sent }) => sent) },
  })
  const rest = parts.filter((part) => !isApart(part))
  const first = rest.find(({ isNamed }) => isNamed) ?? rest[0]
  const isIdleTimer = step.kind === 'timer' && rest.every(({ changes, notes, sent }) => changes.length + notes.length + sent.length === 0)
  return parts.flatMap((part) => {
    if (!isApart(part)) return part === first && !isIdleTimer ? [{ ...entry, step: withOnly(rest) }] : []
    const { message: _, ...timer } = withOnly([{ ...part, isNamed: true }])
    const own: Step = { ...timer, kind: 'timer', text: `${step.process} ${part.cause}` }
    const isRoutine = onlyResends(own, conflict, withOnly(rest).sent) || (!entry.reasons.includes('unusual') && onlyCounts(own, conflict))
    return isRoutine && first !== undefined && !isIdleTimer ? [] : [{ ...entry, step: own }]
  })
}

/** Whether a timer changes only numbers that the rule did not read. */
function onlyCounts(timer: Step, conflict: Conflict): boolean {
  return timer.notes.length === 0 && timer.changes.every((change) => isCount(change) && !isRead(change, timer, conflict))
}

export function tellingHandlers(conflict: Conflict, chosen: readonly RankedStep[]): Step[] {
  const acting = actingHandlers(conflict, chosen)
  const ignoring = ignoringHandlers(conflict).filter(({ text }) => !acting.some((step) => step.text === text))
  return [...acting, ...ignoring.slice(0, 1)]
}

/** In a stuck run, returns the handlers that keep ignoring a message about the conflict. */
function ignoringHandlers({ violation, ignored, values }: Conflict): Step[] {
  if (violation.isStall !== true) return []
  return [...Map.groupBy(ignored, ({ step }) => step.text)].flatMap(([text, equal]) =>
    equal.length >= MIN_IGNORED && valuesIn(text, values).length > 0 ? (equal[0]?.step ?? []) : [],
  )
}

/** Returns the handlers of the recovery phase that touch the conflict, and as far as there is room, the timeouts of the chosen steps. */
function actingHandlers(conflict: Conflict, chosen: readonly RankedStep[]): Step[] {
  const timeouts = chosen.flatMap(({ step }) =>
    conflict.timeouts.flatMap(({ setIn, firedIn }) => (setIn === step && firedIn.kind === 'recover' ? [firedIn] : [])),
  )
  const acting = timeouts.filter(({ changes, notes }) => changes.length + notes.length > 0)
  // In a stuck run, a timeout that does nothing may be the fault.
  const shown = acting.length > 0 || conflict.violation.isStall !== true ? acting : timeouts.slice(0, 1)
  const telling = [...new Set([...conflictingHandlers(conflict), ...shown])].slice(0, MAX_RECOVERY_HANDLERS)
  if (telling.length > 0 || !conflict.isIdle) return conflict.recovery.filter((step) => telling.includes(step))
  const undoing = undoingHandlers(conflict, chosen)
  return (undoing.length > 0 ? undoing : failedMerges(conflict)).slice(0, MAX_RECOVERY_HANDLERS)
}

/** Returns the handlers of the recovery phase that remove what a chosen step has stored. */
function undoingHandlers({ recovery }: Conflict, chosen: readonly RankedStep[]): Step[] {
  const wasStored = (id: Step['process'], path: string): boolean =>
    chosen.some(({ step }) => step.process === id && step.changes.some((change) => overlap(change.path, path)))
  return recovery.flatMap((step) => {
    const removals = step.changes.filter(({ path, after }) => after === undefined && wasStored(step.process, path))
    // A summary leaves out most removals as bookkeeping, but no note.
    return removals.length === 0 ? [] : { ...step, changes: [], state: null, notes: removals.map(changeText) }
  })
}

/**
 * Returns a message that changed nothing for each replica that the rule read. It is from the server that changed last, whose news the others
 * should have taken, or else from another of those replicas. Of its messages the longest is taken, since that carries the state.
 */
function failedMerges({ ignored, fields, steps }: Conflict): Step[] {
  const replicas = [...new Set(fields.map(({ process }) => process))]
  const newest = steps.findLast(({ process, changes }) => changes.length > 0 && !isClient(process ?? 'c1'))?.process
  const senders = [newest, ...replicas]
  return replicas.flatMap((replica) => {
    const received = ignored.filter(({ step }) => step.process === replica)
    const from = senders.find((id) => received.some(({ sender }) => sender === id))
    const lastOfHandlers = new Map(
      received.flatMap(({ sender, step }) => (sender === from ? [[step.handlers[0]?.source, step] as const] : [])),
    )
    return [...lastOfHandlers.values()].sort((a, b) => b.text.length - a.text.length).slice(0, 1)
  })
}

/** Returns the first handlers of the recovery phase that lose a value of the conflict, or else the last that write a field which the rule read and names. */
function conflictingHandlers(conflict: Conflict): Step[] {
  const those = (does: typeof loses): Step[] =>
    conflict.recovery.filter((step) => step.changes.some((change) => does(change, step, conflict)))
  const losers = those(loses)
  if (losers.length > 0) return losers.slice(0, MAX_RECOVERY_HANDLERS)
  return those((change, step) => isRead(change, step, conflict) && isNamedIn(conflict.violation, change)).slice(-MAX_RECOVERY_HANDLERS)
}

function formatEntry(prefix: string, entry: RankedStep, conflict: Conflict, maxRows: number, shownFields: Fields): string[] {
  const details = detailsOf(entry, conflict)
  const source = (entry.step.parts?.find(({ isNamed }) => isNamed) ?? entry.step.handlers[0])?.source?.replace(/^.*\/(?=.*\/)/, '') ?? ''
  const roomIn = (row: string): number => TEXT_WIDTH - textWidth(row) - textWidth(source)
  const sourceRow = (rows: readonly string[]): number => rows.findLastIndex((row) => roomIn(row) >= 2)
  // A reader opens the source of these handlers first, so its place goes before their last detail.
  const needsSource = source !== '' && (entry.step.kind === 'timer' || entry.reasons.includes('conflict'))
  const heightOf = (rows: readonly string[]): number => rows.length + Number(needsSource && sourceRow(rows) < 0)
  const rowsOf = (head: string, kept: readonly Detail[]): string[] => {
    const listed = details
      .filter((detail) => kept.includes(detail))
      .map(({ text, cause }, at, all) => (cause === undefined || cause === all[at - 1]?.cause ? text : `also ${cause}: ${text}`))
      .concat(details.some((detail) => detail.isMajor && !kept.includes(detail)) ? ['…'] : [])
      .join('; ')
    if (listed === '') return wrap(prefix, head, INDENT)
    const flowing = wrap(prefix, `${head}: ${listed}`, INDENT)
    const apart = [...wrap(prefix, `${head}:`, INDENT), ...wrap(' '.repeat(INDENT), listed, INDENT)]
    return heightOf(apart) > heightOf(flowing) ? flowing : apart
  }
  const layouts = headsOf(entry, shownFields).map(({ text, weight }) => {
    const kept: Detail[] = []
    for (const detail of details.toSorted((a, b) => b.weight - a.weight)) {
      const allowed = detail.weight >= THIRD_ROW_WEIGHT ? maxRows : Math.max(2, Math.min(maxRows, rowsOf(text, kept).length))
      if (heightOf(rowsOf(text, [...kept, detail])) <= allowed) kept.push(detail)
    }
    const rows = rowsOf(text, kept)
    return { rows, weight: rows.length > maxRows ? -1 : kept.reduce((sum, detail) => sum + detail.weight, weight) }
  })
  const best = layouts.reduce((most, layout) => (layout.weight > most.weight ? layout : most))
  const rows = best.rows.slice(0, maxRows).map((row) => ellipsize(row, TEXT_WIDTH))
  const at = source === '' ? -1 : sourceRow(rows)
  return rows.map((row, each) => (each === at ? `${row}${' '.repeat(roomIn(row))}${source}` : row))
}

/** Returns the step's sentence and shorter forms of it, with weights that compete with those of the details. */
function headsOf({ step, reasons }: RankedStep, shownFields: Fields): Detail[] {
  const { text, message, kind, isDuplicate } = step
  if (kind !== 'deliver' || message === undefined) return formsOf(text, text)
  const how = isDuplicate ? ', a duplicate' : reasons.includes('late') ? `, late (sent in step ${message.sentIn})` : ''
  return formsOf(formatNamedMessage(message), withoutRepeats(message, shownFields)).map((form) => ({
    ...form,
    text: `${message.to} receives ${form.text} from ${message.from}${how}`,
  }))
}

/** Formats a message with `…` for each nested field that is as in the last message above it with that field. */
function withoutRepeats({ type, body }: StepMessage, shownFields: Fields): string {
  const isRepeat = (name: string, value: unknown): boolean =>
    isObject(value) && !isOp(value) && JSON.stringify(value) === JSON.stringify(shownFields[name])
  const fields = Object.entries(isObject(body) ? body : {}).map(([name, value]) => [name, isRepeat(name, value) ? '…' : value])
  return type === 'reply'
    ? formatNamedMessage({ type, body })
    : formatNamedMessage({ type, body: Object.fromEntries(fields) }).replaceAll('"…"', '…')
}

function formsOf(whole: string, abridged: string): Detail[] {
  const short = withoutInnerNames(compact(abridged))
  return [
    { text: compact(whole), weight: 20 },
    { text: compact(abridged), weight: 19.5 },
    { text: short, weight: 16 },
    ...[70, 50, 30].map((width) => ({ text: ellipsize(short, width), weight: (10 * width) / Math.max(width, textWidth(short)) })),
  ]
}
