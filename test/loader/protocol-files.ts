/** Writes protocol files into a temporary folder. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'

export function folderWith(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain protocol (')))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

/** Returns the source of a single-node register. `top` begins at line 2; if `top` is one line, `start` begins at line 5. */
export function register({ top = '', start = '', rest = '' } = {}): string {
  return `import { applyOp, protocol } from 'splitbrain/protocol'
${top}
const p = protocol()
const server = p.role({ disk: { values: {} as Record<string, string> }, memory: { list: [] as unknown[] } }, { start(me) {
${start}
}, request(me, op) { me.reply(op, applyOp(me.disk.values, op)) } })
export default p.define({ roles: { n1: server }, ${rest} })
`
}
