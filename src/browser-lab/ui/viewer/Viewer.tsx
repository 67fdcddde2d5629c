/** The picture of a recorded run, with its controls. It has no badge for the verdict, since the run was not judged at every moment. */
import type { JSX } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import type { PlayedRun, RunCursor } from '../../../report/recording/picture/played-run.ts'
import { IconButton } from '../IconButton.tsx'
import { savePicture } from '../picture/export/svg-export.ts'
import { Picture } from '../picture/Picture.tsx'
import { proofPicture } from './proof-picture.ts'
import { flightsAt, recordedFlights } from './recorded-flights.ts'
import { withRolesAt } from './roles-between-samples.ts'
import { RunIndex } from './run-index.ts'
import { usePlayback } from './use-playback.ts'

const SLOWEST = 1 / 10_000
const SPEEDS = [10, 1, 1 / 4, 1 / 20, 1 / 100, 1 / 1_000, SLOWEST]
/** A shorter run is played slowly at first. */
const MIN_PLAY_NS = 2e9
const SLIDER_STEPS = 1_000

function ignore(): void {}

export function Viewer({ run, cursor }: { readonly run: PlayedRun; readonly cursor: RunCursor }): JSX.Element {
  const { endNs, failures, isFromSearch } = run
  const box = useRef<HTMLDivElement>(null)
  const index = useMemo(() => new RunIndex(run), [run])
  const [speed, setSpeed] = useState(SPEEDS.find((each) => each <= 1 && endNs / each >= MIN_PLAY_NS) ?? SLOWEST)
  const flights = useMemo(() => recordedFlights(index.messages, index.sceneAt(0), speed, isFromSearch), [index, speed, isFromSearch])
  const { atNs, isPlaying, toggle } = usePlayback(run, cursor, speed)
  const scene = index.sceneAt(atNs)
  const proof = failures.find((failure) => failure.atNs === atNs && failure.proof !== undefined)?.proof
  const ofProof = useMemo(() => proof && proofPicture(withRolesAt(scene, atNs, run.events), proof), [scene, proof, atNs, run])
  const { previous, current, next } = index.stepsAround(atNs)
  const formatTime = (ns: number): string => `${(ns / 1e9).toFixed(isFromSearch ? 6 : 3)} s`
  return (
    <div class="viewer" data-at-ns={atNs}>
      <div class="viewer-picture" ref={box}>
        <Picture
          scene={ofProof?.scene ?? scene}
          ofProof={ofProof?.endpoints}
          moment={{ atMs: atNs / 1e6, endMs: endNs / 1e6, labNs: atNs, isHeld: !isPlaying, playbackSpeed: speed }}
          recordedFlights={flightsAt(flights, scene, atNs)}
          submit={ignore}
          hold={ignore}
        />
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll a long text */}
      <div class="viewer-event" role="status" aria-label="The latest event" aria-live={isPlaying ? 'off' : 'polite'} tabIndex={0}>
        <span class="muted">{formatTime(current?.atNs ?? 0)}</span>
        <p>{current?.text ?? 'The run starts.'}</p>
      </div>
      <div class="viewer-controls">
        <IconButton class="icon-only" icon="back" label="Previous event" onClick={() => cursor.moveTo(previous?.atNs ?? 0)} />
        <IconButton class="primary" icon={isPlaying ? 'pause' : 'play'} label={isPlaying ? 'Pause' : 'Play'} onClick={toggle} />
        <IconButton class="icon-only" icon="forward" label="Next event" onClick={() => cursor.moveTo(next?.atNs ?? endNs)} />
        <select aria-label="Speed" value={speed} onChange={({ currentTarget }) => setSpeed(Number(currentTarget.value))}>
          {SPEEDS.map((each) => (
            <option key={each} value={each}>{`${each < 1 ? `1/${Math.round(1 / each)}` : each}×`}</option>
          ))}
        </select>
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={formatTime(atNs)}
          max={SLIDER_STEPS}
          value={Math.round((atNs / endNs) * SLIDER_STEPS)}
          onInput={({ currentTarget }) => cursor.moveTo((currentTarget.valueAsNumber * endNs) / SLIDER_STEPS)}
        />
        <span>{formatTime(atNs)}</span>
        <IconButton class="icon-only" icon="picture" label="Save the picture" onClick={() => savePicture(box.current)} />
      </div>
      <div class="viewer-failures">
        {failures.map((failure) => (
          <button key={failure} type="button" aria-current={failure.atNs === atNs} onClick={() => cursor.moveTo(failure.atNs)}>
            {`Go to ${formatTime(failure.atNs)} · ${failure.text}`}
          </button>
        ))}
      </div>
    </div>
  )
}
