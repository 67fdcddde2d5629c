/** Keeps one copy of each long value. A history repeats a value in its write's answer, and in every read. */

const MIN_LENGTH = 512
/** Values are looked up by their beginning, because V8 hashes a very long string only by its length. */
const HEAD_LENGTH = 64

/** Whether the value is a long string, or a list with one, as the argument of a `cas` is. */
export function isLongValue(value: unknown): boolean {
  return typeof value === 'string' ? value.length >= MIN_LENGTH : Array.isArray(value) && value.length <= 2 && value.some(isLongValue)
}

export class LongValues {
  readonly #byHead = new Map<string, string>()

  /** Returns an equal value, which shares its long strings with earlier ones. */
  share(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.share(item))
    if (typeof value !== 'string' || value.length < MIN_LENGTH) return value
    const known = this.#byHead.getOrInsert(`${value.length} ${value.slice(0, HEAD_LENGTH)}`, value)
    return known === value ? known : value
  }
}
