/** Finds the unknown fields of an entry, also inside an object such as `meta`. */
import { type Fields, isFields } from './field-names.ts'

export type FieldPath = readonly [name: string, inner?: string]

/** Bounds the work for an entry that holds a dump of some state. */
const MAX_PATHS = 32

export function pathsOf(fields: Fields, names: readonly string[]): FieldPath[] {
  const paths = names.flatMap((name): FieldPath[] => {
    const value = fields[name]
    return isFields(value) ? Object.keys(value).map((inner) => [name, inner]) : [[name]]
  })
  return paths.slice(0, MAX_PATHS)
}

export function valueAt(fields: Fields, path: FieldPath): unknown {
  const value = fields[path[0]]
  const inner = path[1]
  if (inner === undefined) return value
  return isFields(value) ? value[inner] : undefined
}

export function nameOfPath(path: FieldPath): string {
  return path.join('.')
}
