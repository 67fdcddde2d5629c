import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { packagePath } from '../package.ts'

export type Bundle =
  | 'top/top.cjs'
  | `node-${string}.cjs`
  | 'shim.cjs'
  | 'load.js'
  | 'check.js'
  | 'check-file.js'
  | 'report.js'
  | 'sim.js'
  | 'tasks.js'
  | 'task-process.js'
  | 'import-hooks.js'
  | 'marking.js'
  | 'bench.js'
  | 'bare.js'
  | 'puts.js'
  | 'etcd.js'

/**
 * Where a bundled program stands: beside this file, so that all programs of a lab are of one build. When the sources run under the test
 * runner, they use the newest build, which the tests make first.
 */
export function bundlePath(name: Bundle): string {
  const beside = fileURLToPath(new URL(name, import.meta.url))
  return existsSync(beside) ? beside : packagePath(`dist/${name}`)
}
