/** The browser may read the blob only after it has asked the user where to save it. */
const KEEP_BLOB_MS = 300_000

export function saveFile(name: string, type: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type }))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(href), KEEP_BLOB_MS)
}
