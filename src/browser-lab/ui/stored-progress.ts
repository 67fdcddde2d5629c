/** Keeps lesson progress in the browser, as the files that `splitbrain play` writes. */

const PREFIX = 'splitbrain/progress/'
const FILE_NAME = /^[^/]+\.json$/

/** Returns no files if the browser refuses storage, as some do for a page from a disk. */
export function loadProgress(): Record<string, string> {
  try {
    const stored = Object.entries(localStorage).filter(([key]) => key.startsWith(PREFIX) && FILE_NAME.test(key.slice(PREFIX.length)))
    return Object.fromEntries(stored.map(([key, text]) => [key.slice(PREFIX.length), String(text)]))
  } catch {
    return {}
  }
}

/** Returns false if the browser refuses. */
export function storeProgress(files: Readonly<Record<string, string>>): boolean {
  try {
    for (const [name, text] of Object.entries(files)) localStorage.setItem(`${PREFIX}${name}`, text)
    return true
  } catch {
    return false
  }
}
