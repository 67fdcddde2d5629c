// An esbuild plugin that patches Ink 6.8. A text patch fails the build if Ink's source no longer matches it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The stub for React DevTools and its WebSocket client, which users never start. */
const EMPTY = 'export default {}'

/**
 * Source of a bounded cache. Ink caches the size and wrapping of every text that it has drawn, which leaks memory on a changing screen; the
 * patched caches keep the newest few thousand entries. The plugin also replaces Ink's width measurement and frame assembly with our own,
 * and removes its development mode.
 */
const BOUNDED = `
const bounded = (limit) => {
  let young = new Map(), old = new Map()
  return {
    get(key) {
      const found = young.get(key) ?? old.get(key)
      if (found !== undefined && !young.has(key)) this.set(key, found)
      return found
    },
    set(key, value) {
      young.set(key, value)
      if (young.size > limit) { old = young; young = new Map() }
      return value
    },
  }
}
`
const REMEMBERED = `${BOUNDED}const remembered = bounded(2000);`
const own = (file) => join(import.meta.dirname, '../tui/render', file)
export const mendInk = {
  name: 'mend-ink',
  setup({ onLoad, onResolve }) {
    const replaced = (path, pairs) => {
      let text = readFileSync(path, 'utf8')
      for (const [from, to] of pairs) {
        if (!text.includes(from)) throw new Error(`${path} has changed: it does not hold ${from}`)
        text = text.replaceAll(from, to)
      }
      return { contents: text, loader: 'js' }
    }
    onLoad({ filter: /ink[/\\]build[/\\]measure-text\.js$/ }, ({ path }) =>
      replaced(path, [['const cache = new Map();', `${BOUNDED}const cache = bounded(2000);`]]),
    )
    onLoad({ filter: /ink[/\\]build[/\\]wrap-text\.js$/ }, ({ path }) =>
      replaced(path, [
        ['const cache = {};', `${BOUNDED}const cache = bounded(2000);`],
        ['const cachedText = cache[cacheKey];', 'const cachedText = cache.get(cacheKey);'],
        ['cache[cacheKey] = wrappedText;', 'cache.set(cacheKey, wrappedText);'],
      ]),
    )
    onLoad({ filter: /ink[/\\]build[/\\]sanitize-ansi\.js$/ }, ({ path }) =>
      replaced(path, [
        [
          'const sanitizeAnsi = (text) => {',
          `${REMEMBERED}const sanitizeAnsi = (text) => remembered.get(text) ?? remembered.set(text, sanitize(text));\nconst sanitize = (text) => {`,
        ],
      ]),
    )
    onResolve({ filter: /^widest-line$/ }, ({ importer }) =>
      /ink[/\\]build[/\\]/.test(importer) ? { path: own('cached-widest-line.ts') } : null,
    )
    onResolve({ filter: /^\.\/output\.js$/ }, ({ importer }) =>
      /ink[/\\]build[/\\]renderer\.js$/.test(importer) ? { path: own('fast-ink-output.ts') } : null,
    )
    onLoad({ filter: /ink[/\\]build[/\\]utils\.js$/ }, ({ path }) => replaced(path, [["process.env['DEV'] === 'true'", 'false']]))
    onResolve({ filter: /^(?:react-devtools-core|ws)$/ }, ({ path }) => ({ path, namespace: 'empty' }))
    onLoad({ filter: /.*/, namespace: 'empty' }, () => ({ contents: EMPTY, loader: 'js' }))
  },
}
