/** Scales a panel's font, so that its content fills its box and needs no scrolling. */
import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { clamp, type Size } from '../geometry.ts'

/** The scale changes in steps, so that it stays while the content changes a little. */
const GROWTH_STEP = 1 / 4
const SHRINK_STEP = 1 / 8
/** Below this size, content is reached by scrolling. */
const MIN_PX = 11.5

/** Without `maxScale`, the font stays as it is. */
export function useFittingFont(maxScale: number | undefined, room: Size, em: number): RefObject<HTMLDivElement | null> {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const panel = box.current
    if (panel === null) return
    panel.style.fontSize = ''
    if (maxScale === undefined) return
    let scale = maxScale > 1 ? clamp(unwrappedScale(panel, room), 1, maxScale) : 1
    panel.style.fontSize = `${scale}em`
    const minScale = MIN_PX / em
    while (scale > minScale && overflows(panel)) {
      scale = Math.max(minScale, scale - SHRINK_STEP)
      panel.style.fontSize = `${scale}em`
    }
  })
  return box
}

/** Returns the largest scale at which no line wraps. */
function unwrappedScale(panel: HTMLElement, room: Size): number {
  Object.assign(panel.style, { position: 'absolute', width: 'max-content' })
  const scale = Math.min(room.width / panel.offsetWidth, room.height / panel.offsetHeight)
  Object.assign(panel.style, { position: '', width: '' })
  return Math.floor(scale / GROWTH_STEP) * GROWTH_STEP
}

function overflows(panel: HTMLElement): boolean {
  const scrollers = [panel.parentElement ?? panel, ...panel.querySelectorAll('.tree-box')]
  return scrollers.some((each) => each.scrollWidth > each.clientWidth + 1 || each.scrollHeight > each.clientHeight + 1)
}
