/**
 * Keeps the verdict of an earlier command out of this command's result files. At the start each of them gets a placeholder that reports no
 * result, and that stays if the process is killed. If the command fails without replacing the placeholder, the error does.
 */

import { existsSync, lstatSync, rmSync, truncateSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { CommanderError } from 'commander'
import { earlierPageName } from '../../report/earlier-clusters.ts'
import { exitOfError } from '../../report/exit-codes.ts'
import { parseRunResult } from '../../report/recording/result-reader.ts'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { isInput, isStoredFile, type Output, OutputRefused, refusalOf } from '../../util/io/output-guard.ts'
import { type OutputKind, outputKinds } from '../../util/io/output-kinds.ts'
import type { CliContext } from '../context.ts'
import { type NamedFiles, pageIn } from './command-files.ts'
import { type CommandError, errorReport } from './error-reports.ts'
import { OutputUnwritable, writeOutput } from './output-files.ts'

const UNFINISHED: CommandError = { exitCode: exit.environment, message: 'there is no result: the command was stopped, or is still running' }

/** CI systems and `join` look for these files, so they are created if they are missing. */
const CREATED_KINDS: readonly OutputKind[] = [outputKinds.json, outputKinds.junit]

export class PendingResults {
  readonly #env: CliContext['env']
  readonly #files: NamedFiles
  /** The text of each result file before the command's work; null if there was no file. */
  readonly #before = new Map<Output, string | null>()
  /** The pages that the earlier result of each report folder lists. */
  readonly #earlierPages = new Map<string, readonly Output[]>()

  readonly #created = new Set<Output>()

  /** Writes the placeholders. */
  constructor(files: NamedFiles, env: CliContext['env']) {
    this.#env = env
    this.#files = files
    // A report folder that is also an input stays whole.
    const refused = files.results.filter(({ path }) => isStoredFile(path) && isInput(path, files.inputs)).map(({ option }) => option)
    const named = files.results.filter(({ option }) => !refused.includes(option))
    const folders = named.filter(({ option, kind }) => option === '--report' && kind === outputKinds.json).map(({ path }) => dirname(path))
    // The earlier labs' pages get no placeholder, because `finish` deletes those that the command does not replace.
    for (const folder of folders) this.#earlierPages.set(folder, listedPagesIn(folder) ?? [])
    const pages = [...this.#earlierPages.values()].flat()
    const results = [...named, ...folders.map((folder) => pageIn(folder, 'index.html'))]
    for (const output of results) if (isStoredFile(output.path)) this.#write(output, UNFINISHED)
    for (const output of [...results, ...pages]) this.#before.set(output, storedText(output.path))
  }

  /** Creates the missing result files, so that a kill leaves their placeholders. Call it once the outputs have passed the guard. */
  begin(): void {
    for (const [output, before] of this.#before) {
      if (before !== null || existsSync(output.path) || !CREATED_KINDS.includes(output.kind)) continue
      this.#write(output, UNFINISHED)
      this.#created.add(output)
      this.#before.set(output, storedText(output.path))
    }
  }

  /** Writes the error into the result files that the command has not written. */
  fail(cause: unknown, message: string): void {
    const error = { exitCode: cause instanceof CommanderError ? exit.usage : exitOfError(cause), message }
    // If one output is wrongly named, the others may be too, so no new file stays.
    const isMisnamed = cause instanceof OutputRefused || cause instanceof OutputUnwritable
    if (isMisnamed) for (const { path } of this.#created) attempt(() => rmSync(path))
    const created = isMisnamed ? [] : CREATED_KINDS
    const unwritten = [...this.#before].filter(([{ path, kind }, before]) =>
      before === null ? !existsSync(path) && created.includes(kind) : storedText(path) === before,
    )
    for (const [output] of unwritten) this.#write(output, error)
  }

  /** Deletes the pages of earlier labs that the new result does not list. Only a page of ours goes, under the name that we gave it. */
  finish(): void {
    for (const [folder, earlier] of this.#earlierPages) {
      const current = listedPagesIn(folder)?.map(({ path }) => path)
      if (current === undefined) continue
      const stale = earlier.filter(({ path }) => !current.includes(path))
      for (const page of stale) if (this.#isOwnPage(page)) attempt(() => rmSync(page.path))
    }
  }

  #isOwnPage({ path, kind }: Output): boolean {
    const isFile = lstatSync(path, { throwIfNoEntry: false })?.isFile() === true
    return isFile && !isInput(path, this.#files.inputs) && kind.recognises(storedText(path) ?? '')
  }

  #write(output: Output, error: CommandError): void {
    const text = errorReport(output.kind, error, this.#env)
    if (text === null || refusalOf(output, this.#files.outputs, this.#files.inputs) !== null) return
    try {
      writeOutput(output.path, text)
    } catch {
      // The command reports a file that cannot be written. Emptying it needs no space, and removes the earlier verdict.
      if (isStoredFile(output.path)) attempt(() => truncateSync(output.path))
    }
  }
}

/** Returns the pages that the folder's result lists, or null if it has no result. */
function listedPagesIn(folder: string): Output[] | null {
  // A result of a newer format is replaced like any other, so it must not end the command.
  const suites = attempt(() => parseRunResult(storedText(join(folder, 'result.json')) ?? ''))?.suites
  if (suites === undefined) return null
  const names = suites.flatMap(({ page, earlier = [] }) =>
    page === undefined ? [] : [page, ...earlier.map((_, index) => earlierPageName(page, index))],
  )
  return names.map((name) => pageIn(folder, basename(name)))
}

function storedText(path: string): string | null {
  try {
    return isStoredFile(path) ? readBounded(path).toString() : null
  } catch {
    return null
  }
}
