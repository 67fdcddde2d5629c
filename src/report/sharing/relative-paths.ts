/** Makes the paths in a text relative. An absolute path names the user, and means nothing on another machine. */
import { homedir } from 'node:os'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { packagePath } from '../../package.ts'

/**
 * Returns a function that rewrites each path inside the working directory, the home folder or this package, and beside one of the `known`
 * files. Nothing else is taken for a path, since `/orders/7` may be part of a request.
 */
export function pathShortener(known: readonly (string | null | undefined)[]): (text: string) => string {
  const cwd = process.cwd()
  const absolute = known.filter((path): path is string => typeof path === 'string' && isAbsolute(path))
  const outside = absolute.filter((path) => !path.startsWith(`${cwd}/`) && path !== cwd)
  const folders = [cwd, homedir(), packagePath('.'), ...outside, ...outside.map(dirname)].map((path) => resolve(path))
  const roots = [...new Set(folders)].filter((path) => path !== '/').sort((a, b) => b.length - a.length)
  const anyRoot = roots.map((root) => RegExp.escape(root)).join('|')
  const pattern = new RegExp(String.raw`(?:file://|(?<![\w./-]))(${anyRoot})(?:(/)|(?![\w-]|\.\w))`, 'g')
  const shorten = (_whole: string, root: string, slash = ''): string => {
    // From elsewhere, the way into the home folder would name the user.
    const way = isInHome(root) && !isInHome(cwd) ? join('~', relative(homedir(), root)) : relative(cwd, root)
    if (way !== '') return way + slash
    return slash === '' ? '.' : ''
  }
  const launcher = packagePath('bin/splitbrain.js')
  const command = launcher.startsWith(`${cwd}/`) ? `node ${launcher}` : 'splitbrain'
  return (text) => (text.includes('/') ? text.replaceAll(`node ${launcher}`, () => command).replace(pattern, shorten) : text)
}

function isInHome(path: string): boolean {
  return `${path}/`.startsWith(`${homedir()}/`)
}
