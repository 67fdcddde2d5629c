/** Locates the bundled JavaScript files that child processes and worker threads run. */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { packagePath } from '../../package.ts'

export type BundleName =
  | 'top/top.cjs'
  | `node-${string}.cjs`
  | 'relay.cjs'
  | 'run-viewer.json'
  | 'typescript.cjs'
  | 'labs.js'
  | 'cli.cjs'
  | 'load.cjs'
  | 'check.cjs'
  | 'simulated.js'
  | 'check-file.js'
  | 'report.js'
  | 'page-script.mjs'
  | 'page-worker.js.gz'
  | 'page-shell.json.gz'
  | 'sim.js'
  | 'sim-process.js'
  | 'tasks.js'
  | 'task-process.js'
  | 'marking.js'
  | 'stage.js'
  | 'challenge.js'
  | 'bench.js'
  | 'bare.js'
  | 'puts.js'
  | 'etcd.js'

/**
 * Returns the path of a bundled script. Looks next to this file first, so that all processes run the same build. In tests it falls back to
 * `dist/`.
 */
export function bundlePath(name: BundleName): string {
  // In a build's output folder the bundles are named `.mjs`, not `.js`.
  const sibling = fileURLToPath(new URL(name.replace(/\.js$/, '.mjs'), import.meta.url))
  return existsSync(sibling) ? sibling : packagePath(`dist/${name}`)
}
