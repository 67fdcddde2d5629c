// esbuild's options for code that runs in a browser. It lowers newer syntax and CSS, but adds no built-ins.
import OLDEST_BROWSERS from '../util/oldest-browsers.json' with { type: 'json' }

export const forBrowsers = {
  platform: 'browser',
  target: Object.entries(OLDEST_BROWSERS).map(([name, version]) => `${name}${version}`),
  // The code is embedded in an HTML file, which must not refer to another file.
  sourcemap: false,
}
