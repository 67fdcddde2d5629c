/** Selects labs and schedules by path, by name, and by their last result. */
import { isAbsolute, normalize, resolve } from 'node:path'
import { runName } from '../report/run-name.ts'
import { globMatches } from '../util/glob.ts'
import type { SeededTest } from './failed-tests.ts'

export interface TestFilter {
  /** Globs for the files and folders to leave out. */
  readonly exclude?: readonly string[] | undefined
  /** Must match a part of `FILE TITLE [CONFIGURATION]`. */
  readonly namePattern?: RegExp | undefined
  /** Selects only these tests. Their paths are absolute. */
  readonly failed?: readonly SeededTest[] | undefined
}

/** A file that is not selected is not parsed, so its errors do not stop the run. */
export function selectsFile({ exclude = [], failed }: TestFilter, file: string): boolean {
  return !exclude.some((glob) => matchesPath(glob, file)) && (failed?.some((test) => test.file === resolve(file)) ?? true)
}

/** `name` is that of the configuration, or else of the mode. */
export function selectsRun({ namePattern, failed }: TestFilter, file: string, title: string, name: string): boolean {
  if (namePattern?.test(`${file} ${title} [${name}]`) === false) return false
  return failed?.some((test) => test.file === resolve(file) && runName(test) === name) ?? true
}

export function filterFlagsOf({ exclude, namePattern, failed }: TestFilter): readonly string[] {
  const flags = { '--exclude': exclude, '--test-name-pattern': namePattern, '--failed': failed }
  return Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [flag]))
}

/** A glob may begin at any folder and leave out `.md`, so that the name of a bundled lab works too. */
function matchesPath(glob: string, file: string): boolean {
  const isAnchored = isAbsolute(glob) || /^\.\.?\//.test(glob)
  const globs = (isAnchored ? resolve(glob) : `**/${normalize(glob)}`).split('/').filter(Boolean)
  const path = isAnchored ? resolve(file) : file
  return [path, path.replace(/\.md$/, '')].some((name) => startsWithGlobs(name.split('/').filter(Boolean), globs))
}

function startsWithGlobs(names: readonly string[], [glob, ...rest]: readonly string[]): boolean {
  if (glob === undefined) return true
  if (glob === '**') return names.some((_, at) => startsWithGlobs(names.slice(at), rest))
  return names[0] !== undefined && globMatches(glob, names[0]) && startsWithGlobs(names.slice(1), rest)
}
