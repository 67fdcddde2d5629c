/** Continues a 32-bit FNV-1a hash over the UTF-16 code units of `text`. */
export function fnv1a(start: number, text: string): number {
  let hash = start
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash
}
