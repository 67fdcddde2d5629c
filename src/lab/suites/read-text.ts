/**
 * Text files from every editor. Windows saves UTF-16 too, and older programs one byte a letter. Such a byte says nothing of which letter it means, so
 * it is shown as Western Europe has it (Windows-1252), and `foreign` tells whoever wants to be sure.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { fromWindows1252 } from '../../machine/windows-1252.ts'

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'one-byte'

export interface TextFile {
  readonly text: string
  /** Not every letter is certain: the text is in an encoding that does not say which. */
  readonly foreign: boolean
}

export const SAVE_AS_UTF8 = 'save the file as UTF-8 (in most editors: Save as, Encoding), or convert it: iconv -f WINDOWS-1252 -t UTF-8'

export function readText(path: string): string {
  return readTextFile(path).text
}

export function readTextFile(path: string): TextFile {
  const bytes = readFileSync(path)
  const encoding = encodingOf(bytes)
  return { text: shownText(bytes, encoding), foreign: encoding === 'one-byte' }
}

/**
 * Writes the file with `change` made to its text, and every byte that the change does not touch as it was. Throws if the file no longer reads as
 * `was`, or if the new text holds letters that its encoding may not have.
 */
export function changeText(path: string, was: string, change: (text: string) => string): void {
  const bytes = readFileSync(path)
  const encoding = encodingOf(bytes)
  if (shownText(bytes, encoding) !== was) throw new Error(`${path} was changed while it ran, and stays as it is; run --update again`)
  const before = exactText(bytes, encoding)
  const after = change(before)
  if (after === before) return
  const written = bytesOf(after, encoding)
  const kept = bytesOf(before, encoding)
  if (written === null || kept === null || !kept.equals(bytes)) throw new Error(`${path} stays as it is: ${SAVE_AS_UTF8}`)
  writeFileSync(path, written)
}

export function encodingOf(bytes: Uint8Array): Encoding {
  const wide = wideEncodingOf(bytes)
  if (wide !== null) return wide
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return 'utf-8'
  } catch {
    return 'one-byte'
  }
}

/** Of what begins with these bytes; null for letters of one byte or more. */
export function wideEncodingOf(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be'
  // Without a mark: a lab and a command begin in ASCII, of which UTF-16 has a zero in every second byte.
  const head = bytes.subarray(0, 8)
  if (head.length < 8) return null
  if (head.every((byte, at) => (at % 2 === 1) === (byte === 0))) return 'utf-16le'
  return head.every((byte, at) => (at % 2 === 0) === (byte === 0)) ? 'utf-16be' : null
}

function shownText(bytes: Uint8Array, encoding: Encoding): string {
  return encoding === 'one-byte' ? fromWindows1252(bytes) : new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes)
}

/** With a sign for each byte where letters are not certain. */
function exactText(bytes: Buffer, encoding: Encoding): string {
  return encoding === 'one-byte' ? bytes.toString('latin1') : shownText(bytes, encoding)
}

/** Null for what the encoding cannot say, or not for certain. */
function bytesOf(text: string, encoding: Encoding): Buffer | null {
  if (encoding === 'one-byte') return /^[\0-\xff]*$/.test(text) ? Buffer.from(text, 'latin1') : null
  if (encoding === 'utf-8') return Buffer.from(text, 'utf8')
  const bytes = Buffer.from(text, 'utf16le')
  return encoding === 'utf-16le' ? bytes : bytes.swap16()
}
