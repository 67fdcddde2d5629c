/** Undoes what Windows editors do to a script: CRLF, a byte order mark, UTF-16. */
import { basename } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { decodeText, encodingOf } from '../../util/io/text-decoding.ts'

/** The files that a shell or `make` reads, and that therefore need the repair even without a `#!` line. */
const SHELL_TEXT = /^(?:gnu)?makefile$|\.(?:sh|bash|mk)$/i

/** Returns any other file unchanged, and also a script with binary data in it. */
export function repairScript(name: string, content: Buffer): Buffer {
  const isScript = SHELL_TEXT.test(basename(name)) || /^(?:\xef\xbb\xbf)?#!/.test(content.toString('latin1', 0, 5))
  if (!isScript) return content
  // A shell cannot read UTF-16. In any other encoding, the script keeps its bytes, for which Latin-1 has one character each.
  const bytes = encodingOf(content) === 'utf-8' ? content : attempt(() => Buffer.from(decodeText(content)))
  if (bytes === undefined || bytes.includes(0)) return content
  const repaired = bytes
    .toString('latin1')
    .replace(/^\xef\xbb\xbf/, '')
    .replaceAll('\r\n', '\n')
  return Buffer.from(repaired, 'latin1')
}
