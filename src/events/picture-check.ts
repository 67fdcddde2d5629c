/** Checks and bounds a picture, which comes from a user's untyped code or from a file. The result shares no object with its source. */
import { VIEW_STYLES } from '../protocol/display-types.ts'
import type { Picture } from '../protocol/public/types.ts'
import { messageOf } from '../util/error-message.ts'

/** Longer texts are cut. A picture with more values is refused, since each change of it is recorded. */
export const PICTURE_LIMITS = { textLength: 200, values: 10_000 } as const

type Reader = (value: unknown, path: string, budget: { values: number }) => unknown

function reader<T>(
  wanted: string,
  accepts: (value: unknown) => boolean,
  read: (value: T, path: string, budget: { values: number }) => unknown = (value) => value,
): Reader {
  return (value, path, budget) => {
    if (--budget.values < 0) throw new Error(`it has over ${PICTURE_LIMITS.values} values. Draw only the newest items`)
    if (!accepts(value)) throw new Error(`${path} must be ${wanted}`)
    return read(value as T, path, budget)
  }
}

const isObject = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object Object]'
const cut = (value: unknown): string => String(value).slice(0, PICTURE_LIMITS.textLength).toWellFormed()
const text = reader('a string', (value) => typeof value === 'string' || typeof value === 'number', cut)
const oneOf = (...values: readonly unknown[]): Reader => reader(`one of ${values.join(', ')}`, (value) => values.includes(value))
const style = oneOf(...VIEW_STYLES)

function list(each: Reader): Reader {
  return reader<unknown[]>('an array', Array.isArray, (items, path, budget) =>
    Array.from(items, (one, at) => each(one, `${path}[${at}]`, budget)),
  )
}

function record(each: Reader): Reader {
  return reader<object>('an object', isObject, (value, path, budget) =>
    Object.fromEntries(Object.entries(value).map(([key, one]) => [cut(key), each(one, `${path}.${key}`, budget)])),
  )
}

/** An optional field may also be null or false, as `isLeader && 'strong'` gives. */
function fields(required: Readonly<Record<string, Reader>>, optional: Readonly<Record<string, Reader>> = {}): Reader {
  const known = { ...required, ...optional }
  return reader<Record<string, unknown>>('an object', isObject, (value, path, budget) => {
    const unknown = Object.keys(value).find((key) => !Object.hasOwn(known, key))
    if (unknown !== undefined) throw new Error(`${path} has no field "${unknown}". Its fields are ${Object.keys(known).join(', ')}`)
    const given = Object.entries(known).filter(([key]) => key in required || (value[key] ?? false) !== false)
    return Object.fromEntries(given.map(([key, read]) => [key, read(value[key], `${path}.${key}`, budget)]))
  })
}

const colour = reader('a whole number', Number.isInteger)
const size = reader('a number above 0', (value) => typeof value === 'number' && value > 0 && Number.isFinite(value))
const styledItem = fields({ text }, { style, tentative: oneOf(true, false), colour, size })
const item: Reader = (value, ...rest) => (isObject(value) ? styledItem : text)(value, ...rest)
const gap = oneOf(null)
const cell: Reader = (value = null, ...rest) => (value === null ? gap : item)(value, ...rest)
const group = fields({ name: text, members: list(text) })
const panel = fields(
  { title: text },
  {
    columns: list(text),
    rows: list(fields({ label: text, items: list(cell) }, { note: text })),
    tree: list(fields({ id: text, item }, { parent: text, note: text })),
  },
)
const picture = fields(
  {},
  {
    caption: text,
    ring: record(reader('a number from 0 to 1', (value) => typeof value === 'number' && value >= 0 && value <= 1)),
    tiers: list(group),
    groups: list(group),
    links: list(reader('a pair of ids', (value) => Array.isArray(value) && value.length === 2, list(text))),
    arrows: list(fields({ from: text, to: text }, { label: text, style })),
    nodes: record(fields({}, { label: text, style, holds: list(item), commands: record(text) })),
    panels: list(panel),
    focus: oneOf('nodes', 'panels'),
  },
)

/** `mistake` is set instead of all other fields if the protocol's picture is wrong. */
export type CheckedPicture = Picture & { readonly mistake?: string }

/** Never throws, so that a mistake in a picture changes nothing else in the run. */
export function checkedPicture(draw: () => unknown): CheckedPicture {
  try {
    return picture(draw(), 'picture', { values: PICTURE_LIMITS.values }) as Picture
  } catch (error) {
    return { mistake: cut(messageOf(error)) }
  }
}

/** A text may exceed its limit, because a secret's mask can be longer than the secret. */
export function isCheckedPicture(value: unknown): value is CheckedPicture {
  const { mistake } = Object(value)
  const checked = typeof mistake === 'string' ? { mistake } : checkedPicture(() => value)
  return JSON.stringify(checked, cutTexts) === JSON.stringify(value, cutTexts)
}

function cutTexts(_key: string, value: unknown): unknown {
  return typeof value === 'string' ? cut(value) : value
}
