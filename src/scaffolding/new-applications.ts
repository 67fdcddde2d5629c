/** `splitbrain new --applications DIR` and `--failovers DIR`: copy the example applications, or the labs that test the user's own. */
import { lstatSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { failoversFolder, labsFolder } from '../runner/bundled-labs.ts'
import { findMarkdownFiles, pathKindOf } from '../runner/markdown-files.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'

/** Writes all files, or none if one of them exists. */
function copyFiles(source: string, files: readonly string[], target: string): void {
  for (const name of files) mkdirSync(dirname(join(target, name)), { recursive: true })
  const taken = files.map((name) => join(target, name)).find((path) => lstatSync(path, { throwIfNoEntry: false }) !== undefined)
  if (taken !== undefined) throw new UsageError(`${taken} already exists`)
  for (const name of files) writeNewFile(join(target, name), readFileSync(join(source, name)))
}

/** Returns the lines to print. */
export function newFailovers(target: string): string[] {
  if (pathKindOf(target) === 'file') throw new UsageError(`${target} is a file. Name a folder for the labs`)
  const source = failoversFolder()
  const files = ['app.yaml', ...findMarkdownFiles(source).map((file) => relative(source, file))]
  copyFiles(source, files, target)
  const description = shellQuote(join(target, 'app.yaml'))
  return [
    `wrote ${files.length} files to ${target}. Describe your application in ${description}, and run the labs of its database:`,
    ...['postgres', 'redis'].map(
      (name) => `  ${commandHint(`splitbrain run ${shellQuote(join(target, name))} --app-file ${description}`)}`,
    ),
  ]
}

/** Returns the lines to print. */
export function newApplications(target: string): string[] {
  if (pathKindOf(target) === 'file') throw new UsageError(`${target} is a file. Name a folder for the applications`)
  const source = join(labsFolder(), 'applications')
  const files = readdirSync(source).filter((name) => pathKindOf(join(source, name)) === 'file')
  copyFiles(source, files, target)
  return [
    `wrote ${files.length} files to ${target}. The lessons: ${files.filter((name) => name.endsWith('.md')).join(', ')}`,
    'install the libraries there, and play a lesson:',
    `  (cd ${shellQuote(target)} && npm ci)`,
    `  ${commandHint(`splitbrain play ${shellQuote(join(target, 'pg-pool.md'))}`)}`,
  ]
}
