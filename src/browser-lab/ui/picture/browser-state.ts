/** Hooks for what the browser knows: the size of an element, and the user's wish for reduced motion. */
import type { RefObject } from 'preact'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import type { Size } from './geometry.ts'

/** Returns null until the element has an area. */
export function useSize(element: RefObject<HTMLElement | null>): Size | null {
  const [size, setSize] = useState<Size | null>(null)
  useLayoutEffect(() => {
    const box = element.current as HTMLElement
    const measure = (): void =>
      setSize(box.clientWidth * box.clientHeight > 0 ? { width: box.clientWidth, height: box.clientHeight } : null)
    const observer = new ResizeObserver(measure)
    observer.observe(box)
    measure()
    return () => observer.disconnect()
  }, [element])
  return size
}

/** The answer is read anew with each moment, so it needs no listener. */
export function useReducedMotion(): boolean {
  const query = useMemo(() => matchMedia('(prefers-reduced-motion: reduce)'), [])
  return query.matches
}
