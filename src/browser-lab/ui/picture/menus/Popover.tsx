/** A box that opens beside a point of the picture. It takes the focus, and returns it when it closes. */
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { clamp, type Point, type Size } from '../geometry.ts'

const MARGIN = 6

interface PopoverProps {
  readonly at: Point
  /** The distance from the point, which keeps the thing that was clicked in sight. */
  readonly gap: number
  readonly within: Size
  readonly children: ComponentChildren
  close(): void
}

export function Popover({ at, gap, within, close, children }: PopoverProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null)

  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null
    const closeIfOutside = ({ target }: Event): void => {
      if (!box.current?.contains(target as Node)) close()
    }
    document.addEventListener('pointerdown', closeIfOutside, true)
    return () => {
      document.removeEventListener('pointerdown', closeIfOutside, true)
      if (box.current?.contains(document.activeElement) !== false) opener?.focus({ preventScroll: true })
    }
  }, [close])

  useLayoutEffect(() => {
    const element = box.current as HTMLDivElement
    const { offsetWidth: width, offsetHeight: height } = element
    const left = [at.x + gap, at.x - gap - width].find((x) => x >= MARGIN && x + width <= within.width - MARGIN)
    const top = left !== undefined ? at.y - height / 3 : at.y + gap + height <= within.height ? at.y + gap : at.y - gap - height
    element.style.left = `${clamp(left ?? at.x - width / 2, MARGIN, within.width - width - MARGIN)}px`
    element.style.top = `${clamp(top, MARGIN, within.height - height - MARGIN)}px`
    // The focused item goes away when the content changes.
    if (!element.contains(document.activeElement))
      (element.querySelector<HTMLElement>('input, button') ?? element).focus({ preventScroll: true })
  })

  const onKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation()
    const stops = [...(box.current?.querySelectorAll<HTMLElement>('input, button:enabled') ?? [])]
    const now = stops.indexOf(document.activeElement as HTMLElement)
    const ends = event.target instanceof HTMLInputElement ? {} : { Home: 0, End: -1 }
    const moves: Partial<Record<string, number>> = { ArrowDown: now + 1, ArrowUp: now - 1, Tab: now + (event.shiftKey ? -1 : 1), ...ends }
    const next = moves[event.key]
    if (event.key === 'Escape') close()
    else if (next === undefined) return
    else stops.at(next % stops.length)?.focus()
    event.preventDefault()
  }

  return (
    <div class="popover" role="dialog" aria-labelledby="picture-popover-title" tabIndex={-1} ref={box} onKeyDown={onKeyDown}>
      {children}
    </div>
  )
}
