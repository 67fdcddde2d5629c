/** Runs labs of `failovers/` through the built command. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { failoverTable } from '../../../../src/report/failover-table.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

export const LONG = { timeout: 400_000 }

/** Returns the exit code, the labs' results, and the table's rows as objects. */
export async function runWith(script, labs, flags = [], keys = {}) {
  const dir = freshFolder()
  const description = { start: ['node', resolve(ROOT, 'labs/applications', script)], write: 'POST /orders/{id}', read: 'GET /orders' }
  writeFileSync(join(dir, 'app.yaml'), JSON.stringify({ ...description, ...keys }))
  const paths = labs.map((lab) => `failovers/${lab}`)
  const env = { ...process.env, GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(dir, 'summary.md') }
  const { code, out, err } = await runBuilt(['run', ...paths, '--app-file', 'app.yaml', '--json', 'result.json', ...flags], '', dir, env)
  const { suites } = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8'))
  const { head, rows: cells } = failoverTable(suites, 'text')
  const rows = cells.map((row) => Object.fromEntries(head.map((name, at) => [name, row[at]])))
  return { code, suites, rows, output: out + err, read: (name) => readFileSync(join(dir, name), 'utf8') }
}
