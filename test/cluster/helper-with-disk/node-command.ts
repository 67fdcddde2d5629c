import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { bundlePrograms } from '../../runtime/process/bundle-programs.ts'

/** Program and arguments of a node whose mode is `monitored`; made before the tests of a file, and gone after them. */
export function monitoredCommand(): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-monitored-'))
  beforeAll(() => bundlePrograms([join(import.meta.dirname, 'node.ts')], folder))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  return [process.execPath, join(folder, 'node.mjs')]
}
