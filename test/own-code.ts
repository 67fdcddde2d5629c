/** Protocols as users wrote them, each with a constant `BUG` that chooses a mistake. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Writes the protocol with this bug into a new folder as `mine.ts`, after `edit`. Returns the folder. */
export function folderWith(name: string, bug: string, edit = (source: string) => source): string {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-own-code-'))
  const source = readFileSync(join(import.meta.dirname, 'fixtures/protocols/own-code', `${name}.ts`), 'utf8')
  writeFileSync(join(dir, 'mine.ts'), edit(source.replace(/BUG: string = '.*'/, `BUG: string = '${bug}'`)))
  return dir
}
