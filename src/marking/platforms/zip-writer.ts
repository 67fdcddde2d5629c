/** Writes a zip archive with Unix file modes. The same files give the same bytes. */
// The Node build of fflate also loads its worker threads, which a bundler cannot leave out.
import { zipSync } from 'fflate/browser'

export interface PackedFile {
  /** The path in the archive, with `/` between its parts. */
  readonly name: string
  readonly content: string | Buffer
  readonly executable?: boolean
}

/** The code for Unix in PKWARE's APPNOTE, section 4.4.2. The upper 16 bits of a file's attributes are then its mode. */
const UNIX = 3

export function zipOf(files: readonly PackedFile[]): Buffer {
  const entries = files.map(({ name, content, executable }) => [
    name,
    [Buffer.from(content), { os: UNIX, attrs: (executable ? 0o100755 : 0o100644) * 2 ** 16 }],
  ])
  return Buffer.from(zipSync(Object.fromEntries(entries), { mtime: '2000-01-01T12:00' }))
}
