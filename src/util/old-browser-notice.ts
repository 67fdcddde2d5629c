/** Tells the reader of the page or of a report that her browser is older than those of `oldest-browsers.json`. */
import OLDEST_BROWSERS from './oldest-browsers.json' with { type: 'json' }

const { chrome, firefox, safari } = OLDEST_BROWSERS
const NEEDS = `Chrome or Edge ${chrome}, Firefox ${firefox}, or Safari ${safari} (iOS ${safari} on an iPhone or iPad), or a later version`

/** The element that `OLD_BROWSER_SCRIPT` reveals. It brings its own style, since an old browser may drop the page's. */
export const OLD_BROWSER_NOTICE = `<p id="old-browser" role="alert" hidden="" style="margin:0;padding:1em;background:#fd6;color:#000">This browser is too old, so this page may not work. It needs ${NEEDS}.</p>`

/**
 * A script of its own in the syntax of 2009, so that it runs where the others cannot be parsed. `Promise.try` came with the oldest
 * supported Chrome and Firefox, and `Iterator.from` with the oldest Safari.
 */
export const OLD_BROWSER_SCRIPT = `if(!(window.Iterator?Iterator.from:0)||!Promise["try"])document.getElementById("old-browser").hidden=false`
