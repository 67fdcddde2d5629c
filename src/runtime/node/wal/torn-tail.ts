/** Tells the remains of an unfinished write from the zeros with which a host fills a log segment in advance. */

/** A host fills a segment with zeros up to a multiple of this size. */
export const FILL_PAGE_BYTES = 4096

/**
 * Returns the half-open range of the torn bytes in a segment whose intact batches end at index `from`. It is empty, at `from`, if only
 * zeros follow. Zeros next to torn bytes count as torn too, unless they end at a page boundary, as a host's zeros do.
 */
export function tornRange(bytes: Uint8Array, from: number): readonly [number, number] {
  let start = from
  while (bytes[start] === 0) start++
  if (start >= bytes.length) return [from, from]
  let end = bytes.length
  if (end % FILL_PAGE_BYTES === 0) while (bytes[end - 1] === 0) end--
  return [Math.max(from, start - (start % FILL_PAGE_BYTES)), end]
}
