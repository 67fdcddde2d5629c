/** Adds the UTF-16 code units of `text` to the 32-bit FNV-1a hash `start`, and returns the new hash. */
export function fnv1a(start: number, text: string): number {
  let hash = start
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash
}
