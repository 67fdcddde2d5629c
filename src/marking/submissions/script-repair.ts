/** Undoes what Windows editors do to a script: CRLF, a byte order mark, UTF-16. */
import { basename } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { decodeText, encodeText } from '../../util/io/text-decoding.ts'

/** The files that a shell or `make` reads, and that therefore need the repair even without a `#!` line. */
const SHELL_TEXT = /^(?:gnu)?makefile$|\.(?:sh|bash|mk)$/i

/** Returns any other file unchanged, and also a script with binary data in it. */
export function repairScript(name: string, content: Buffer): Buffer {
  const isScript = SHELL_TEXT.test(basename(name)) || /^(?:\xef\xbb\xbf)?#!/.test(content.toString('latin1', 0, 5))
  if (!isScript) return content
  const decoded = attempt(() => decodeText(content, 'windows-1252'))
  if (decoded === undefined || decoded.text.includes('\0')) return content
  // A shell cannot read UTF-16. In any other encoding, the script keeps its bytes.
  const encoding = decoded.encoding === 'windows-1252' ? decoded.encoding : 'utf-8'
  return encodeText({ text: decoded.text.replaceAll('\r\n', '\n'), encoding, bom: false }) ?? content
}
