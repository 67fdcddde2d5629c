/** Copies a process's state for a step: bounded in size, and sharing its unchanged parts with the previous copy. */

import type { Json } from '../../util/exact-json.ts'
import { describeBytes, isBytes } from '../../util/io/bytes.ts'

const MAX_TEXT_LENGTH = 240
const MAX_VALUES = 10_000
const MAX_DEPTH = 32
const LEFT_OUT = '(too large to show)'

/** Returns `value` as JSON would store it. Each part that equals the same part of `previous` is that very object. */
export function toShownData(value: unknown, previous: Json = null): Json {
  return copy(value, previous, { values: MAX_VALUES }, 0)
}

function copy(value: unknown, previous: Json | undefined, budget: { values: number }, depth: number): Json {
  budget.values--
  if (typeof value === 'string') return shorten(value)
  if (typeof value === 'number') return Number.isFinite(value) ? value : null
  if (typeof value === 'boolean') return value
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return null
  if (isBytes(value)) return describeBytes(value)
  if (depth >= MAX_DEPTH) return LEFT_OUT
  return Array.isArray(value) ? copyList(value, previous, budget, depth + 1) : copyFields(value, previous, budget, depth + 1)
}

function copyList(list: readonly unknown[], previous: Json | undefined, budget: { values: number }, depth: number): Json {
  const old = Array.isArray(previous) ? (previous as readonly Json[]) : null
  const items: Json[] = []
  while (items.length < list.length && budget.values > 0) items.push(copy(list[items.length], old?.[items.length], budget, depth))
  if (items.length < list.length) items.push(LEFT_OUT)
  return old?.length === items.length && items.every((item, at) => item === old[at]) ? (old as Json) : items
}

function copyFields(object: object, previous: Json | undefined, budget: { values: number }, depth: number): Json {
  const old = typeof previous === 'object' && !Array.isArray(previous) ? (previous as Readonly<Record<string, Json>> | null) : null
  const fields: [string, Json][] = []
  let isSame = old !== null
  for (const name of Object.keys(object)) {
    const value = (object as Readonly<Record<string, unknown>>)[name]
    if (value === undefined) continue
    const before = old !== null && Object.hasOwn(old, name) ? old[name] : undefined
    const isFull = budget.values <= 0
    const field = isFull ? LEFT_OUT : copy(value, before, budget, depth)
    fields.push([name, field])
    isSame &&= field === before
    if (isFull) break
  }
  return isSame && old !== null && Object.keys(old).length === fields.length ? old : Object.fromEntries(fields)
}

/** Keeps both ends and the length, since appends change a long value only at its end. */
function shorten(text: string): string {
  if (text.length <= MAX_TEXT_LENGTH) return text
  const kept = MAX_TEXT_LENGTH / 3
  return `${text.slice(0, kept)}…(${text.length} characters)…${text.slice(-kept)}`.toWellFormed()
}
