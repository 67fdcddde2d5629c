/**
 * Reaches files whose names are not UTF-8, as after unpacking a Windows archive. Node.js decodes such a name with loss. Here each of
 * its bytes above 0x7F becomes a lone surrogate, as in Python's `surrogateescape`, so that a path stays a string.
 */
import { isUtf8 } from 'node:buffer'
import { readdirSync, realpathSync } from 'node:fs'

export interface FolderEntry {
  readonly name: string
  /** False for a link to a folder. */
  readonly isFolder: boolean
  readonly isLink: boolean
}

const ESCAPE_BASE = 0xdc00
const ESCAPED_BYTE = /([\udc80-\udcff])/gu

/** Returns the path in the form that `node:fs` needs. */
export function rawPath(path: string): string | Buffer {
  const parts = path.split(ESCAPED_BYTE)
  if (parts.length === 1) return path
  return Buffer.concat(parts.map((part, at) => (at % 2 === 0 ? Buffer.from(part) : Buffer.of(byteOf(part)))))
}

/** Writes the bytes that are not UTF-8 as in `Dani\x89l`. */
export function showRawBytes(text: string): string {
  return text.replace(ESCAPED_BYTE, (escaped) => `\\x${byteOf(escaped).toString(16)}`)
}

/** Lists a folder, sorted by name. */
export function readFolder(folder: string): FolderEntry[] {
  return readdirSync(rawPath(folder), { withFileTypes: true, encoding: 'buffer' })
    .map((entry) => ({ name: decodeName(entry.name), isFolder: entry.isDirectory(), isLink: entry.isSymbolicLink() }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

export function realPathOf(path: string): string {
  const names = realpathSync.native(rawPath(path), 'latin1').split('/')
  return names.map((name) => decodeName(Buffer.from(name, 'latin1'))).join('/')
}

function decodeName(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString()
  return String.fromCharCode(...[...bytes].map((byte) => (byte < 0x80 ? byte : ESCAPE_BASE + byte)))
}

function byteOf(escaped: string): number {
  return escaped.charCodeAt(0) - ESCAPE_BASE
}
