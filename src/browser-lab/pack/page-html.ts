/** Puts the built code and a page's content into one HTML file. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { packageVersion } from '../../package.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { BROWSER_LAB_BEGINNING } from '../../util/io/output-kinds.ts'
import { scriptHash } from '../../util/io/script-hash.ts'
import { OLD_BROWSER_NOTICE, OLD_BROWSER_SCRIPT } from '../../util/old-browser-notice.ts'
import { DATA_IDS, type PageContent, type PageFigure } from './page-content.ts'

interface BuiltShell {
  readonly firstScript: string
  readonly script: string
  readonly style: string
  readonly notices: string
}

/**
 * The page may make no request, and only its own scripts run. They start the worker from a blob, in which Ink's layout engine is
 * WebAssembly. xterm.js writes styles at run time; a style cannot load anything under this policy. Figures are data URLs.
 */
function policyFor(scripts: readonly string[]): string {
  return [
    "default-src 'none'",
    `script-src ${scripts.map(scriptHash).join(' ')} 'wasm-unsafe-eval'`,
    'worker-src blob:',
    'img-src data:',
    "style-src 'unsafe-inline'",
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    'trusted-types worker',
  ].join('; ')
}

export function pageBuild(worker: Buffer = readFileSync(bundlePath('page-worker.js.gz'))): string {
  return `${packageVersion()}-${createHash('sha256').update(gunzipSync(worker)).digest('hex').slice(0, 8)}`
}

/** The same build and content give the same bytes. Users' text is only in the compressed data, so it can never become markup. */
export function pageHtml(content: Omit<PageContent, 'build' | 'notices'>, figures: readonly PageFigure[] = []): string {
  const worker = readFileSync(bundlePath('page-worker.js.gz'))
  const {
    firstScript,
    script: main,
    style,
    notices,
  } = JSON.parse(String(gunzipSync(readFileSync(bundlePath('page-shell.json.gz'))))) as BuiltShell
  // The browser starts a worker only while the page's own thread is free, so the main script waits for that.
  const script = `splitbrainWorkers.finally(()=>{${main}})`
  const build = pageBuild(worker)
  const data = (id: string, gzipped: Buffer): string => `<script id="${id}" type="application/gzip">${gzipped.toString('base64')}</script>`
  return [
    BROWSER_LAB_BEGINNING,
    `<meta http-equiv="Content-Security-Policy" content="${policyFor([script, firstScript, OLD_BROWSER_SCRIPT])}"/>`,
    '<meta name="viewport" content="width=device-width, initial-scale=1"/><meta name="color-scheme" content="light dark"/>',
    '<meta name="referrer" content="no-referrer"/>',
    `<title>Splitbrain</title><style>${style}</style></head>`,
    '<body><noscript>Splitbrain needs JavaScript. It runs in your browser, and sends nothing anywhere.</noscript>',
    `${OLD_BROWSER_NOTICE}<script>${OLD_BROWSER_SCRIPT}</script><div id="app"></div>`,
    data(DATA_IDS.worker, worker),
    `<script id="first">${firstScript}</script>`,
    data(DATA_IDS.content, gzipSync(JSON.stringify({ ...content, build, notices }), { level: 9 })),
    data(DATA_IDS.figures, gzipSync(JSON.stringify(figures))),
    `<script>${script}</script></body></html>\n`,
  ].join('\n')
}
