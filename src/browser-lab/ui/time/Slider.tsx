/** The slider over the run's past, with its commands and its health along the track. */
import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { formatRunTime } from '../../../tui/draw/time-format.ts'
import { printable } from '../../../util/text-width.ts'
import type { LabState } from '../lab-state.ts'
import { hasRun, isInPast } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { sliderKey, TO_NOW } from './time-controls.ts'
import { commandNear, TRACK_HEIGHT, trackPaths } from './track.ts'

/** In the present, the slider is drawn again only this often. */
const GROWTH_STEP_MS = 250
/** The pointer names a command within this fraction of the track. */
const POINTER_REACH = 0.012

function timesOf(state: LabState): { readonly atMs: number; readonly endMs: number } {
  const { atMs = 0, endMs = 0, stillMs } = state.moment ?? {}
  const roundedMs = Math.max(1, Math.ceil(endMs / GROWTH_STEP_MS)) * GROWTH_STEP_MS
  return { atMs: stillMs ?? (isInPast(state) ? atMs : roundedMs), endMs: roundedMs }
}

export function Slider(): JSX.Element {
  const client = useClient()
  const { atMs, endMs, marks, isEnabled } = useLab((state) => ({ ...timesOf(state), marks: state.marks, isEnabled: hasRun(state) }))
  const paths = useMemo(() => trackPaths(marks), [marks])
  // The worker answers with the nearest stored moment, which must not pull the thumb from under the pointer.
  const [draggedMs, setDraggedMs] = useState<number | null>(null)
  const [pointed, setPointed] = useState<string | null>(null)
  // The track is in virtual time, which also passes while the lab's is slowed or stopped.
  const labTime = useLab(({ moment }) => formatRunTime(moment?.labNs ?? 0))
  const seek = (toMs: number): void => client.send(toMs >= endMs ? TO_NOW : { type: 'seek', atMs: toMs })
  const onKeyDown = (event: KeyboardEvent): void => {
    const message = event.altKey || event.ctrlKey || event.metaKey ? null : sliderKey(event.key, atMs, endMs)
    if (message === null) return
    event.preventDefault()
    client.send(message)
  }
  const point = (input: HTMLElement, x: number): void => {
    const { left, width } = (input.previousElementSibling as Element).getBoundingClientRect()
    setPointed(commandNear(marks, ((x - left) / width) * endMs, POINTER_REACH * endMs))
  }
  return (
    <>
      <div class="time-slider">
        <svg viewBox={`0 0 ${endMs} ${TRACK_HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
          {Object.entries(paths).map(([name, path]) => (
            <path key={name} class={`track-${name}`} d={path} />
          ))}
        </svg>
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={atMs < endMs ? labTime : 'now'}
          title={printable(pointed ?? '')}
          max={endMs}
          value={draggedMs ?? atMs}
          disabled={!isEnabled}
          onKeyDown={onKeyDown}
          onPointerMove={(event) => point(event.currentTarget, event.clientX)}
          onInput={({ currentTarget: { valueAsNumber } }) => {
            setDraggedMs(valueAsNumber)
            seek(valueAsNumber)
          }}
          onChange={() => setDraggedMs(null)}
          onPointerUp={() => setDraggedMs(null)}
        />
      </div>
      <span class="time-shown">{labTime}</span>
    </>
  )
}
