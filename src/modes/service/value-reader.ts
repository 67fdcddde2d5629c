/** Reads the plain values of a service file: numbers, durations, words and ports. */
import { parseDuration } from '../../util/units.ts'
import { excerpt, type Field, spellingHint } from '../../util/yaml-reader.ts'

const MAX_PORTS = 8
const MAX_WITHIN_MS = 600_000

export function readInteger(field: Field, min: number, max: number): number {
  const expected = `a whole number from ${min} to ${max}`
  const text = field.text(expected)
  const isValid = /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max
  return isValid ? Number(text) : field.fail(`${field.label} takes ${expected}, not ${excerpt(text)}`)
}

export const NAME = /^[A-Za-z][\w-]{0,31}$/
export const NAME_RULE = 'a letter from a to z, then up to 31 such letters, digits, - or _'

export function readPorts(field: Field): Record<string, number> {
  const expected = `1 to ${MAX_PORTS} names with their numbers, such as { client: 7001, peer: 7002 }`
  const fields = field.map(expected)
  if (fields.size === 0 || fields.size > MAX_PORTS) field.fail(`${field.label} takes ${expected}`)
  const namesByNumber = new Map<number, string>()
  for (const [name, value] of fields) {
    if (!NAME.test(name)) value.fail(`${excerpt(name)} cannot be the name of a port. Use ${NAME_RULE}`)
    // The relay listens on the same port numbers, and ports below 1024 need root.
    const port = readInteger(value, 1024, 65_535)
    if (namesByNumber.has(port)) value.fail(`${namesByNumber.get(port)} and ${name} are both port ${port}. Give each its own number`)
    namesByNumber.set(port, name)
  }
  return Object.fromEntries([...namesByNumber].map(([port, name]) => [name, port]))
}

/** Reads one word or a list of words, each of which must be in `known`. */
export function readWords(field: Field, known: readonly string[]): string[] {
  const expected = `one of these, or a list of them: ${known.join(', ')}`
  const words = (field.isList ? field.list(expected) : [field]).map((item) => {
    const word = item.text(expected).toLowerCase()
    return known.includes(word) ? word : item.fail(`${field.label} has the unknown value ${excerpt(word)}. ${spellingHint(word, known)}`)
  })
  return [...new Set(words)]
}

/** Reads the value of a key `within`, in milliseconds. */
export function readWithin(field: Field, expected = 'a duration with its unit, such as 20s, of at most 10m'): number {
  const withinMs = parseDuration(field.text(expected)) ?? 0
  return withinMs > 0 && withinMs <= MAX_WITHIN_MS ? withinMs : field.fail(`${field.label} takes ${expected}`)
}

/** Returns a function that reads a key of the map, and gives null if the key is absent. */
export function optionalKeys(fields: ReadonlyMap<string, Field>): <T>(key: string, read: (field: Field) => T) => T | null {
  return (key, read) => {
    const field = fields.get(key)
    return field === undefined ? null : read(field)
  }
}
