/** Shows each process's state at one step of a trace, and lists for the page's script what every step changes. */
import { isClient } from '../../../protocol/endpoint-ids.ts'
import { formatValue, isOp } from '../../../user-protocol/step-text.ts'
import type { Json } from '../../../util/exact-json.ts'
import type { Trace } from '../../recording/trace-model.ts'
import { type Html, html } from '../html.ts'
import type { FieldChange, InitialState } from '../script-data.ts'

const MAX_DEPTH = 3
/** A longer list shows only its last items. */
const MAX_ITEMS = 12
const MAX_FIELDS = 60

/** A state as the text of each field, by path. */
type Fields = ReadonlyMap<string, string>

export interface StateHistory {
  /** The processes that have a state, each with its first fields. */
  readonly initial: readonly InitialState[]
  /** For each step, the changes of its process. */
  readonly changes: readonly (readonly FieldChange[])[]
}

export function stateHistoryOf({ processes, initialStates, steps }: Trace): StateHistory {
  const current = new Map(Object.entries(initialStates).map(([id, state]) => [id, fieldsOf(state)]))
  const first = new Map(current)
  const changes = steps.map(({ process, state }): FieldChange[] => {
    if (process === null || state === undefined) return []
    const [before, after] = [current.get(process) ?? new Map<string, string>(), fieldsOf(state)]
    current.set(process, after)
    const paths = [...new Set([...after.keys(), ...before.keys()])]
    return paths.filter((path) => before.get(path) !== after.get(path)).map((path) => [path, after.get(path) ?? null])
  })
  const stateful = processes.filter((id) => first.get(id)?.size || steps.some(({ process }, at) => process === id && changes[at]?.length))
  stateful.sort((a, b) => Number(isClient(a)) - Number(isClient(b)))
  return { initial: stateful.map((id) => [id, [...(first.get(id) ?? [])]]), changes }
}

function fieldsOf(state: Json): Fields {
  return new Map(state === null ? [] : leaves(state, '', 0).slice(0, MAX_FIELDS))
}

function leaves(value: Json, path: string, depth: number): [string, string][] {
  const isNested = (item: Json): item is Json & object => typeof item === 'object' && item !== null && !isOp(item)
  const entries = isNested(value) ? (Object.entries(value) as [string, Json][]).filter(([, item]) => item !== undefined) : []
  const isList = Array.isArray(value)
  if (depth === MAX_DEPTH || entries.length === 0 || (isList && !entries.some(([, item]) => isNested(item))))
    return [[path || 'state', typeof value === 'string' && /^[\w.-]+$/.test(value) && depth === 1 ? value : formatValue(value)]]
  // A log that starts after a snapshot is an object with numbers as names.
  if (entries.every(([name, item]) => isList || (/^\d+$/.test(name) && isNested(item))))
    return entries.slice(-MAX_ITEMS).map(([at, item]) => [`${path}[${at}]`, formatValue(item)])
  return entries.flatMap(([name, item]) => leaves(item, path === '' ? name : `${path}.${name}`, depth + 1))
}

/** Renders the states after step `at`, for a reader without scripts. The script renders the panel anew at each move of the cursor. */
export function statePanel({ steps, hasExactStates }: Trace, { initial, changes }: StateHistory, at: number): Html {
  const blocks = initial.map(([id, fields]) => {
    const own = steps.flatMap((step, i) => (i <= at && step.process === id ? [{ kind: step.kind, changes: changes[i] ?? [] }] : []))
    const state = new Map([...fields, ...own.flatMap((step) => step.changes)])
    const isDown = own.findLast(({ kind }) => kind === 'crash' || kind === 'restart')?.kind === 'crash'
    const items = [...state].map(([path, text]) => (text === null ? null : html`<span>${path} <b>${text}</b></span> `))
    return html`<p><strong>${id}${isDown ? ' (down)' : ''}</strong> ${items}</p>`
  })
  return html`<aside class="states" tabindex="0" aria-label="State of each process"><h3>${hasExactStates ? 'State after this step' : 'Sampled status, where still known'}</h3><div>${blocks}</div></aside>`
}
