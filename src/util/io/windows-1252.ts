/** Converts between text and Windows-1252, in which every byte is a character. Node has only a decoder. */

export function fromWindows1252(bytes: Uint8Array): string {
  return new TextDecoder('windows-1252').decode(bytes)
}

/** Returns null if the encoding lacks a character of the text. */
export function toWindows1252(text: string): Buffer | null {
  const characters = fromWindows1252(Uint8Array.from({ length: 256 }, (_, byte) => byte))
  const bytes = Array.from(text, (character) => characters.indexOf(character))
  return bytes.includes(-1) ? null : Buffer.from(bytes)
}
