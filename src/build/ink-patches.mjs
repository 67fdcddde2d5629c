// An esbuild plugin that patches Ink for speed and size. A text patch fails the build if Ink's source no longer matches it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The stub for React DevTools and its WebSocket client, which users never start. */
const EMPTY = 'export default {}'

/** Ink removes control sequences from every text of every frame. Most texts repeat, so the results are cached as its widths are. */
const CACHED_SANITIZE = `import QuickLRU from 'quick-lru';
const cache = new QuickLRU({ maxSize: 4096 });
const sanitizeAnsi = (text) => {
  const clean = cache.get(text) ?? sanitize(text);
  cache.set(text, clean);
  return clean;
};
const sanitize = (text) => {`
const DEVELOPMENT_MODE = "process.env['DEV'] === 'true'"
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
    onLoad({ filter: /ink[/\\]build[/\\]sanitize-ansi\.js$/ }, ({ path }) =>
      replaced(path, [['const sanitizeAnsi = (text) => {', CACHED_SANITIZE]]),
    )
    onResolve({ filter: /^widest-line$/ }, ({ importer }) =>
      /ink[/\\]build[/\\]/.test(importer) ? { path: own('cached-widest-line.ts') } : null,
    )
    onResolve({ filter: /^\.\/output\.js$/ }, ({ importer }) =>
      /ink[/\\]build[/\\]renderer\.js$/.test(importer) ? { path: own('fast-ink-output.ts') } : null,
    )
    onLoad({ filter: /ink[/\\]build[/\\](?:ink|reconciler)\.js$/ }, ({ path }) => replaced(path, [[DEVELOPMENT_MODE, 'false']]))
    onResolve({ filter: /^(?:react-devtools-core|ws)$/ }, ({ path }) => ({ path, namespace: 'empty' }))
    onLoad({ filter: /.*/, namespace: 'empty' }, () => ({ contents: EMPTY, loader: 'js' }))
  },
}
