/** "Copy link" puts a link to the shown moment on the clipboard, or else into a field. */
import { useEffect, useState } from 'preact/hooks'
import { describeResult } from '../../lesson/challenge-result.ts'
import { Dialog } from '../Dialog.tsx'
import { IconButton } from '../IconButton.tsx'
import type { SavedRun } from '../saved-run.ts'
import { hasRun } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { type ExportControls, requestExport } from './exports.ts'

const CONFIRMATION_MS = 8_000
const REPEATS = 'It repeats this run up to this moment.'
const ON_DISK = 'This page is a file on your disk. The receiver needs the same file, and puts the part from # after its address.'

/** With `finished`, it is "Hand in", and copies the link of that run. */
export function useLinkCopy(finished?: SavedRun): ExportControls {
  const client = useClient()
  const isEnabled = useLab(hasRun)
  const [link, setLink] = useState<{ readonly url: string; readonly isCopied: boolean } | null>(null)
  useEffect(() => {
    const timer = link?.isCopied === true ? setTimeout(() => setLink(null), CONFIRMATION_MS) : undefined
    return () => clearTimeout(timer)
  }, [link])
  const copy = async (): Promise<void> => {
    const exported = finished === undefined ? requestExport(client, 'link') : Promise.resolve(finished)
    const coming = exported.then((news) => news && `${location.href.split('#')[0]}#${news.fragment}`)
    const [url, isCopied] = await Promise.all([coming, writeClipboard(coming)])
    setLink(url === null ? null : { url, isCopied })
  }
  const about = finished === undefined ? REPEATS : aboutHandIn(finished)
  const onDisk = location.protocol === 'file:' && <p>{ON_DISK}</p>
  return {
    button:
      finished !== undefined ? (
        <button type="button" class="hand-in" onClick={copy}>
          Hand in
        </button>
      ) : (
        <IconButton icon="link" label="Copy link" class="quiet" disabled={!isEnabled} onClick={copy} />
      ),
    result: (
      <>
        <div class="link-copied" role="status">
          {link?.isCopied === true && (
            <div>
              <p>
                <b>✓ The link is copied.</b> {about}
              </p>
              {onDisk}
            </div>
          )}
        </div>
        {link?.isCopied === false && (
          <Dialog title="Copy this link" onClose={() => setLink(null)}>
            <p>The browser did not let the page copy the link. Please copy it yourself. {about}</p>
            <textarea aria-label="Link" readOnly autofocus rows={4} value={link.url} onFocus={(event) => event.currentTarget.select()} />
            {onDisk}
          </Dialog>
        )}
      </>
    ),
  }
}

function aboutHandIn({ result }: SavedRun): string {
  const work = result === undefined ? 'your finished run of the lesson' : `your best run: ${describeResult(result)}`
  return `It has ${work}. Send it only to your teacher: a link shows the work, and not who did it.`
}

/** Safari allows a write only during the click, so the write begins at once, with a promise of the text. Returns false if it is refused. */
async function writeClipboard(coming: Promise<string | null>): Promise<boolean> {
  try {
    const blob = coming.then((text) => (text === null ? Promise.reject(new Error('no link')) : new Blob([text], { type: 'text/plain' })))
    blob.catch(() => {})
    await navigator.clipboard.write([new ClipboardItem({ 'text/plain': blob })])
    return true
  } catch {
    return false
  }
}
