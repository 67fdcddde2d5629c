// Bundles the viewer that draws a recorded run in the HTML report. It is stored as a report embeds it, so no report compresses it again.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { forBrowsers } from './browser-options.mjs'
import { licenceNotices } from './licence-notices.mjs'

/** The viewer lives in a shadow tree, whose host takes the place of the page's root. */
function forShadowTree(style) {
  return style.replace(/:root(\[[^\]]*\])/g, ':host($1)').replaceAll(':root', ':host')
}

/** Returns esbuild's result. */
export async function buildRunViewer({ common, folder }) {
  const result = await build({
    ...common,
    ...forBrowsers,
    entryPoints: ['src/browser-lab/ui/viewer/main.tsx'],
    outdir: folder,
    format: 'iife',
    globalName: 'runViewer',
    jsxImportSource: 'preact',
    minifyIdentifiers: common.minifyWhitespace,
    write: false,
  })
  const output = (ending) => result.outputFiles.find(({ path }) => path.endsWith(ending)).text
  const script = `${output('.js')}const VIEWER_STYLE=${JSON.stringify(forShadowTree(output('.css')))}`
  const viewer = {
    base64: gzipSync(script, { level: 9 }).toString('base64'),
    notices: `Splitbrain\n\n${readFileSync('LICENSE', 'utf8')}\n${licenceNotices(bundledFiles(result.metafile))}`,
  }
  writeFileSync(join(folder, 'run-viewer.json'), JSON.stringify(viewer))
  return result
}

function bundledFiles({ outputs }) {
  return Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs))
}
