/**
 * A lab's figure, which a click enlarges. In an `img`, an SVG runs no script and loads nothing. Unlike a blob, a data URL does not get the
 * page's origin if the user opens it in a tab.
 */
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { figureLabel } from '../../../util/markdown/figure-label.ts'
import type { RichFigure } from '../../lesson/rich-text.ts'
import { DATA_IDS, type PageFigure } from '../../pack/page-content.ts'
import { Dialog } from '../Dialog.tsx'
import { unpack } from '../gzipped-data.ts'

/** The figures are unpacked at the first use of one, to keep the page's start fast. */
let unpacking: Promise<readonly PageFigure[]> | undefined

async function findDataUrl(lesson: string, source: string): Promise<string | null> {
  unpacking ??= unpack(DATA_IDS.figures).json()
  return (await unpacking).find(({ uses }) => uses.some((use) => use.lesson === lesson && use.source === source))?.dataUrl ?? null
}

export function Figure({ figure: { lesson, source, alt } }: { readonly figure: RichFigure }): JSX.Element | null {
  // The URL is undefined during unpacking, and null if the figure is missing or damaged.
  const [url, setUrl] = useState<string | null>()
  const [isEnlarged, setEnlarged] = useState(false)
  useLayoutEffect(() => void findDataUrl(lesson, source).then(setUrl, () => setUrl(null)), [lesson, source])
  if (url === undefined) return null
  if (url === null) return <span class="muted">{figureLabel(alt)}</span>
  const name = alt.trim() || 'Figure'
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the handler only keeps the dialog's keys from turning the lesson's page
    <span class="rich-figure" onKeyDown={(event) => isEnlarged && event.stopPropagation()}>
      <button type="button" title="Enlarge" aria-haspopup="dialog" onClick={() => setEnlarged(true)}>
        <img src={url} alt={name} onError={() => setUrl(null)} />
      </button>
      {isEnlarged && (
        <Dialog title={name} onClose={() => setEnlarged(false)}>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: with the focus here, the arrow keys scroll a figure wider than the screen */}
          <img src={url} alt="The enlarged figure" tabIndex={0} />
        </Dialog>
      )}
    </span>
  )
}
