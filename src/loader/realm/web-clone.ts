/** Teaches a realm's `structuredClone` the realm's own web classes, which Node would copy as empty objects. */
import { types } from 'node:util'
import { copyInto, type Global } from './foreign-values.ts'

/** A port can only be transferred, and the others never change, so the value itself serves as its copy. */
const UNCOPIED_TAGS: readonly unknown[] = ['Blob', 'File', 'CryptoKey', 'MessagePort']

export function cloneWebValuesIn(global: Global): void {
  const cloneOthers = global.structuredClone
  global.structuredClone = function structuredClone(value, options) {
    let hasWebValue = false
    const copies = (member: object): boolean => {
      const isWebValue = UNCOPIED_TAGS.includes(Reflect.get(member, Symbol.toStringTag))
      hasWebValue ||= isWebValue
      return !isWebValue
    }
    const copy = copyInto(global, value, { copies, other: (member) => cloneOthers(member) })
    const transfer = [...(options?.transfer ?? [])].filter(types.isArrayBuffer)
    if (transfer.length === 0) return copy
    // Only Node's own copy lets several views share a transferred buffer.
    if (!hasWebValue) return cloneOthers(value, { transfer })
    cloneOthers(undefined, { transfer })
    return copy
  }
}
