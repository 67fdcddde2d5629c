/** Enlarges a panel's font until its content fills its box. */
import type { RefObject } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { clamp, type Size } from '../geometry.ts'

/** The scale changes in steps, so that it stays while the content changes a little. */
const STEPS_PER_UNIT = 4

export function useFittingFont(maxScale: number, room: Size): RefObject<HTMLDivElement | null> {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (box.current === null) return
    const { style } = box.current
    style.fontSize = ''
    if (maxScale === 1) return
    Object.assign(style, { position: 'absolute', width: 'max-content' })
    const scale = Math.min(room.width / box.current.offsetWidth, room.height / box.current.offsetHeight)
    const stepped = Math.floor(scale * STEPS_PER_UNIT) / STEPS_PER_UNIT
    Object.assign(style, { position: '', width: '', fontSize: `${clamp(stepped, 1, maxScale)}em` })
  })
  return box
}
