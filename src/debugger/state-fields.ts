/** Splits a process's state into fields that fit on a line, and narrows it to the processes and paths that the user chose. */

import type { StateChange } from '../events/step-types.ts'
import { isClient } from '../protocol/endpoint-ids.ts'
import { formatValue } from '../user-protocol/step-text.ts'
import type { Json } from '../util/exact-json.ts'
import { childPath } from '../util/field-path.ts'
import { plural } from '../util/plural.ts'
import type { ProcessView } from './branch.ts'
import type { Moment } from './moment.ts'

/** A longer value is split into its parts. */
const MAX_FIELD_CHARS = 50

export interface StateField {
  readonly path: string
  readonly text: string
  /** Whether the last step changed it. */
  readonly isChanged: boolean
}

export interface ShownProcess {
  readonly view: ProcessView
  /** Such as `down`, or `waiting`. */
  readonly marks: readonly string[]
  /** The changed fields first. */
  readonly fields: readonly StateField[]
}

type Entry = readonly [path: string, value: Json]

/**
 * `shown` holds processes (`n1`), paths (`term`) or both (`n1.term`). Without any, a long list is given as its length, and idle clients
 * are left out.
 */
export function shownProcesses({ processes, steps }: Moment, shown: readonly string[]): ShownProcess[] {
  const filters = shown.map((word) => {
    const id = processes.find(({ id }) => word === id || word.startsWith(`${id}.`))?.id
    return { id, path: id === undefined ? word : word.slice(id.length + 1) }
  })
  const ids = filters.flatMap(({ id }) => id ?? [])
  return processes.flatMap((view): ShownProcess[] => {
    const { id, state, isDown, isBusy, writing } = view
    const step = steps.find(({ process, kind }) => process === id && kind !== 'start')
    const paths = filters.flatMap((filter) => (filter.path !== '' && (filter.id ?? id) === id ? [filter.path] : []))
    const roots = paths.length === 0 ? [['', state] as const] : paths.flatMap((path) => find([['', state]], path))
    const isHidden =
      ids.length > 0 ? !ids.includes(id) : isClient(id) && (paths.length > 0 ? roots.length === 0 : !isBusy && step === undefined)
    if (isHidden) return []
    const fields = roots
      .flatMap((root) => (root[0] === '' && state === null ? [] : split(root, shown.length > 0)))
      .map(([path, text]) => ({ path, text, isChanged: touches(step?.changes ?? [], path) }))
    const marks = [isDown ? 'down' : '', isBusy ? 'waiting' : '', writing.length > 0 ? 'unsynced' : ''].filter(Boolean)
    return [{ view, marks, fields: fields.toSorted((a, b) => Number(b.isChanged) - Number(a.isChanged)) }]
  })
}

export function formatField({ path, text, isChanged }: StateField): string {
  return `${isChanged ? '*' : ''}${path}=${text}`
}

function partsOf([path, value]: Entry): Entry[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).map(([name, item]) => [childPath(path, name), item])
}

/** Returns the outermost values whose path ends in `wanted`, so that `term` finds `disk.term` and not the term of each log entry. */
function find(level: readonly Entry[], wanted: string): Entry[] {
  const found = level.filter(([path]) => path === wanted || path.endsWith(`.${wanted}`))
  return found.length > 0 || level.length === 0 ? found : find(level.flatMap(partsOf), wanted)
}

function split(entry: Entry, splitsLists: boolean): (readonly [path: string, text: string])[] {
  const [path, value] = entry
  const parts = partsOf(entry)
  const isSection = path === '' || path === 'disk' || path === 'memory'
  if (isSection && typeof value === 'object' && value !== null) return parts.flatMap((part) => split(part, splitsLists))
  const text = formatValue(value)
  // An item of a list stays on one line if it can, so that a log reads as one entry a line.
  if (parts.length === 0 || text.length <= MAX_FIELD_CHARS || (path.endsWith(']') && !text.endsWith('…'))) return [[path, text]]
  if (splitsLists) return parts.flatMap((part) => split(part, splitsLists))
  return [[path, Array.isArray(value) ? `[${plural(parts.length, 'item')}]` : `{${plural(parts.length, 'field')}}`]]
}

function touches(changes: readonly StateChange[], path: string): boolean {
  const isWithin = (inner: string, outer: string): boolean => inner.startsWith(outer) && /^(?:$|[.[])/.test(inner.slice(outer.length))
  return changes.some((change) => isWithin(change.path, path) || isWithin(path, change.path))
}
