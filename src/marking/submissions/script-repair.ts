/** Undoes what Windows editors do to a script: CRLF, a byte order mark, UTF-16. */
import { basename } from 'node:path'

/** The files that a shell or `make` reads, and that therefore need the repair even without a `#!` line. */
const SHELL_TEXT = /^(?:gnu)?makefile$|\.(?:sh|bash|mk)$/i
const UTF16_BY_BOM: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' }

/** Returns any other file unchanged, and also a script with binary data in it. */
export function repairScript(name: string, content: Buffer): Buffer {
  const isScript = SHELL_TEXT.test(basename(name)) || /^(?:\xef\xbb\xbf)?#!/.test(content.toString('latin1', 0, 5))
  if (!isScript) return content
  const utf16 = UTF16_BY_BOM[content.toString('hex', 0, 2)]
  const bytes = utf16 === undefined ? content : Buffer.from(new TextDecoder(utf16).decode(content))
  if (bytes.includes(0)) return content
  const text = bytes.toString('latin1').replace(/^\xef\xbb\xbf/, '')
  return Buffer.from(text.replaceAll('\r\n', '\n'), 'latin1')
}
