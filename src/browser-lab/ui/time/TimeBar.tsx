/** The controls for time: pause, step, speed, and the slider. */
import './time.css'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { formatSpeed } from '../../../util/lab-time.ts'
import { IconButton } from '../IconButton.tsx'
import { hasRun, isChallenge, isInPast, speedOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { Slider } from './Slider.tsx'
import { isPlaying, playOrPause, speedCommand, stepForward, WATCHING_SPEED } from './time-controls.ts'

const SPEEDS = [1, 1 / 5, 1 / 20, 1 / 100]
const PLAYBACK_SPEEDS = [1, 1 / 3, 1 / 20]

export function TimeBar(): JSX.Element {
  const client = useClient()
  const { speed, playbackSpeed, plays, canStep, isPast, isLive, isEnabled } = useLab((state) => ({
    speed: state.scene === null ? null : speedOf(state),
    playbackSpeed: isInPast(state) || state.lesson !== null ? state.moment?.playbackSpeed : undefined,
    plays: isPlaying(state),
    canStep: stepForward(state) !== null,
    isPast: isInPast(state),
    isLive: state.phase.name === 'running',
    isEnabled: hasRun(state),
  }))
  // In a challenge, time passes only with a move.
  const hasPlay = !useLab(isChallenge)
  // In stopped time, the menu shows the speed at which Play goes on.
  const movingSpeed = useRef(WATCHING_SPEED)
  if (speed !== null && speed > 0) movingSpeed.current = speed
  const canMove = isLive || (isEnabled && isPast)
  // Stored moments are played more slowly without a command, which would change the run.
  const speeds = playbackSpeed === undefined ? speedsWith(movingSpeed.current) : PLAYBACK_SPEEDS
  const setSpeed = (to = 1): void => client.send(playbackSpeed === undefined ? speedCommand(to) : { type: 'playback-speed', speed: to })
  const step = (): void => {
    const message = stepForward(client.state)
    if (message !== null) client.send(message)
  }
  return (
    <section class="time-bar" aria-label="Time controls">
      <IconButton
        icon="back"
        label="Step back"
        class="icon-only"
        disabled={!isEnabled}
        onClick={() => client.send({ type: 'skip', direction: -1 })}
      />
      {hasPlay && (
        <IconButton
          icon={plays ? 'pause' : 'play'}
          label={plays ? 'Pause' : 'Play'}
          class={plays || client.state.lesson !== null ? 'play-button' : 'play-button primary'}
          disabled={!canMove}
          onClick={() => client.send(playOrPause(client.state, movingSpeed.current))}
        />
      )}
      <IconButton icon="forward" label="Step" disabled={!canMove || !canStep} onClick={step} />
      <select
        aria-label="Speed"
        hidden={!hasPlay}
        value={formatSpeed(playbackSpeed ?? movingSpeed.current)}
        disabled={!canMove}
        onChange={({ currentTarget }) => setSpeed(speeds[currentTarget.selectedIndex])}
      >
        {speeds.map((each) => (
          <option key={each} value={formatSpeed(each)}>{`Speed ${formatSpeed(each)}`}</option>
        ))}
      </select>
      <Slider />
    </section>
  )
}

/** A command may have set any speed. */
function speedsWith(speed: number): readonly number[] {
  return [...new Set([...SPEEDS, speed])].sort((a, b) => b - a)
}
