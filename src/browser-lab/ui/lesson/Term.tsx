/** A glossary term that shows its definition on request. The definition is in the browser's top layer, where no parent clips it. */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { RichTerm } from '../../lesson/term-marker.ts'
import { clamp } from '../picture/geometry.ts'

/** The distance from the term and from the window's edges, in pixels. */
const MARGIN = 8

export function Term({ term }: { readonly term: RichTerm }): JSX.Element {
  const [isOpen, setOpen] = useState(false)
  const control = useRef<HTMLSpanElement>(null)
  const definition = useRef<HTMLSpanElement>(null)

  useLayoutEffect(() => {
    if (isOpen) return showDefinition(definition.current as HTMLElement, control.current as HTMLElement, () => setOpen(false))
    return undefined
  }, [isOpen])

  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' && event.key !== ' ') return
    event.preventDefault()
    event.stopPropagation()
    setOpen(!isOpen)
  }

  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: a button cannot wrap, and a line could break between it and a comma */}
      <span
        ref={control}
        class="rich-term"
        role="button"
        tabIndex={0}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
        onKeyDown={onKeyDown}
      >
        {term.text}
      </span>
      <span aria-live="polite">
        {isOpen && (
          <span ref={definition} class="rich-definition" popover="manual" role="note" tabIndex={-1}>
            <span>
              <strong>{term.text}</strong>: {term.means}.
            </span>
            {term.example !== null && <span class="muted">For example: {term.example}</span>}
          </span>
        )}
      </span>
    </>
  )
}

/** Keeps the box above or below the term, and calls `close` on Escape or an action elsewhere. Returns a function that stops both. */
function showDefinition(box: HTMLElement, term: HTMLElement, close: () => void): () => void {
  const place = (): void => {
    const { left, top, bottom } = term.getBoundingClientRect()
    const { clientWidth, clientHeight } = document.documentElement
    const above = top - MARGIN - box.offsetHeight
    box.style.left = `${clamp(left, MARGIN, clientWidth - box.offsetWidth - MARGIN)}px`
    box.style.top = `${clamp(above >= MARGIN ? above : bottom + MARGIN, MARGIN, clientHeight - box.offsetHeight - MARGIN)}px`
  }
  const closeIfOutside = ({ target }: Event): void => {
    if (target !== term && !box.contains(target as Node)) close()
  }
  const closeOnEscape = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape') return
    event.stopPropagation()
    term.focus({ preventScroll: true })
    close()
  }
  // Safari 16 has no popovers, and shows the box by its fixed position alone.
  box.showPopover?.()
  place()
  const listening = new AbortController()
  const options = { capture: true, signal: listening.signal }
  for (const type of ['scroll', 'resize']) addEventListener(type, place, options)
  for (const type of ['pointerdown', 'focusin']) addEventListener(type, closeIfOutside, options)
  addEventListener('keydown', closeOnEscape, options)
  return () => listening.abort()
}
