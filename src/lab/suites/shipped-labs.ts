/** The labs that come with the package, known by their names wherever one stands. */
import { existsSync, realpathSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { packagePath } from '../../package.ts'
import { movedLessons } from './course.ts'

export function labsFolder(): string {
  return packagePath('labs/')
}

/** `election/split-vote` of a file below the labs folder; null of any other. */
export function shippedName(file: string): string | null {
  const name = relative(labsFolder(), file)
  return name.startsWith('..') ? null : name.replace(/\.md$/, '')
}

/** What a person means by `path`: what is there from here, else the lab or theme of that name, which may have moved since. */
export function meantPath(path: string): string {
  return existsSync(path) ? path : (shippedAs(path) ?? successor(resolve(path)) ?? path)
}

/** What only a path has: it begins at the root, has a `.` or `..` in it, or ends in a slash. */
const PLAINLY_A_PATH = /^\/|(?:^|\/)\.\.?(?:\/|$)|\/$/

/**
 * A shipped lab must not stand in for a project's missing one, or its CI would pass on our lessons. So `labs/…` never means a shipped folder, and
 * means a shipped lab only where the project has no `labs` of its own.
 */
function shippedAs(path: string): string | undefined {
  if (PLAINLY_A_PATH.test(path)) return undefined
  const name = path.replace(/^labs(?:\/|$)/, '')
  const shipped = join(labsFolder(), name)
  const found = [shipped, `${shipped}.md`].find((file) => existsSync(file)) ?? successor(shipped)
  if (name === path) return found
  const hasOwnLabs = existsSync('labs') && realpathSync('labs') !== realpathSync(labsFolder())
  return name !== '' && found?.endsWith('.md') === true && !hasOwnLabs ? found : undefined
}

/** Where a lab of an earlier version is today. */
function successor(file: string): string | undefined {
  const name = movedLessons().get(shippedName(file) ?? '')
  return name === undefined ? undefined : join(labsFolder(), `${name}.md`)
}
