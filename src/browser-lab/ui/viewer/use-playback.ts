/** Follows the report's cursor, and moves it while the run is played. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { PlayedRun, RunCursor } from '../../../report/recording/picture/played-run.ts'

/** A hidden tab gets no frames, and must not skip that time when it returns. */
const MAX_FRAME_MS = 200

interface Playback {
  readonly atNs: number
  readonly isPlaying: boolean
  toggle(): void
}

/** Playing pauses at each failure, at the end, and when anything else moves the cursor. */
export function usePlayback({ endNs, failures }: PlayedRun, cursor: RunCursor, speed: number): Playback {
  const [atNs, setAtNs] = useState(cursor.atNs ?? failures[0]?.atNs ?? endNs)
  const [isPlaying, setPlaying] = useState(false)
  const playedNs = useRef<number | null>(null)

  useLayoutEffect(() => {
    if (cursor.atNs === null) cursor.moveTo(failures[0]?.atNs ?? endNs)
    cursor.onMove((movedNs) => {
      setAtNs(movedNs)
      if (movedNs !== playedNs.current) setPlaying(false)
    })
  }, [cursor, failures, endNs])

  useLayoutEffect(() => {
    if (!isPlaying) return undefined
    let lastMs = performance.now()
    let request = requestAnimationFrame(function onFrame() {
      const fromNs = cursor.atNs ?? 0
      const stopNs = Math.min(endNs, failures.find((failure) => failure.atNs > fromNs)?.atNs ?? endNs)
      const nowMs = performance.now()
      playedNs.current = Math.min(stopNs, fromNs + Math.min(MAX_FRAME_MS, nowMs - lastMs) * 1e6 * speed)
      lastMs = nowMs
      cursor.moveTo(playedNs.current)
      if (playedNs.current === stopNs) setPlaying(false)
      else request = requestAnimationFrame(onFrame)
    })
    return () => cancelAnimationFrame(request)
  }, [isPlaying, speed, cursor, failures, endNs])

  const toggle = (): void => {
    if (!isPlaying && atNs >= endNs) cursor.moveTo(0)
    setPlaying(!isPlaying)
  }
  return { atNs, isPlaying, toggle }
}
