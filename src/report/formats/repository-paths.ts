/** Rewrites result paths relative to the repository root, which CI systems need in order to link a failure to its line. */
import { realpathSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import type { RunResult } from '../result.ts'

export function repositoryRoot({ GITHUB_WORKSPACE, CI_PROJECT_DIR }: Readonly<Record<string, string | undefined>>): string | null {
  return GITHUB_WORKSPACE || CI_PROJECT_DIR || null
}

/** Makes the result's paths relative to the repository. Standard input stays `-`. */
export function withRepositoryPaths(run: RunResult, root: string | null, cwd = process.cwd()): RunResult {
  if (root === null) return run
  const from = realPathOrSelf(root)
  const toRepositoryPath = (file: string): string => (file === '-' ? file : relative(from, realPathOrSelf(resolve(cwd, file))))
  const warningsOf = ({ warnings }: Pick<RunResult, 'warnings'>): Pick<RunResult, 'warnings'> =>
    warnings === undefined
      ? {}
      : { warnings: warnings.map((one) => (one.file === undefined ? one : { ...one, file: toRepositoryPath(one.file) })) }
  return {
    ...run,
    ...warningsOf(run),
    suites: run.suites.map((suite) => ({
      ...suite,
      ...warningsOf(suite),
      ...(suite.notes && { notes: suite.notes.map((note) => ({ ...note, file: toRepositoryPath(suite.file) })) }),
      file: toRepositoryPath(suite.file),
      cases: suite.cases.map((one) => ({ ...one, file: toRepositoryPath(one.file) })),
    })),
  }
}

/** Resolves symlinks, since a CI runner's workspace may be one. */
function realPathOrSelf(path: string): string {
  try {
    return realpathSync(path)
  } catch {
    return path
  }
}
