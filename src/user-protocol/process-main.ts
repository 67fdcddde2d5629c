import { readFileSync } from 'node:fs'
import { evaluateMode } from '../loader/evaluate-mode.ts'
import { loadBundled } from '../loader/load-bundled.ts'
import { findModeEntry } from '../modes/mode-table.ts'
import { readNodeConfig, runNode } from '../runtime/process/run-node.ts'

const { mode, sourceFile } = readNodeConfig((config) => config.sourceFile !== undefined || findModeEntry(config.mode)?.kind === 'bundled')
const entry = sourceFile === undefined ? findModeEntry(mode) : undefined
// Run the code that the lab has already compiled, so that a restarted node runs the same version as its peers and needs no compiler.
const loading =
  entry?.kind === 'bundled'
    ? entry.load().then((exports) => loadBundled(mode, exports))
    : evaluateMode(JSON.parse(readFileSync(sourceFile ?? '', 'utf8')), { write: (line) => process.stderr.write(`${line}\n`) })
void loading.then(runNode)
