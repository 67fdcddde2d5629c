/** Loads the report page's script, which the build compiles from `browser/`. */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { scriptHash } from '../../util/io/script-hash.ts'
import { OLD_BROWSER_NOTICE, OLD_BROWSER_SCRIPT } from '../../util/old-browser-notice.ts'
import { Html } from './html.ts'

/** Returns the content of the script element. The CDATA markers keep the page well-formed XML. */
export function pageScript(): Html {
  const code = readFileSync(bundlePath('page-script.mjs'), 'utf8')
  return new Html(`//<![CDATA[\n${code}//]]>`)
}

export const OLD_BROWSER_CHECK = new Html(`${OLD_BROWSER_NOTICE}<script>${OLD_BROWSER_SCRIPT}</script>`)

export interface BuiltViewer {
  /** The gzipped script, which defines the global `runViewer`. */
  readonly base64: string
  readonly notices: string
}

/** Returns the viewer of the picture, which the build compiles from `browser-lab/ui/viewer/`. */
export function builtViewer(): BuiltViewer {
  return JSON.parse(readFileSync(bundlePath('run-viewer.json'), 'utf8')) as BuiltViewer
}

/** Returns the hashes of the scripts that a run's page may execute. The page's own script unpacks and inserts the viewer. */
export function pageScriptHashes(): string[] {
  const viewer = gunzipSync(Buffer.from(builtViewer().base64, 'base64'))
  return [scriptHash(pageScript().source), scriptHash(viewer), scriptHash(OLD_BROWSER_SCRIPT)]
}
