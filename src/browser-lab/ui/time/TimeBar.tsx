/** The controls for time: pause, step, speed, and the slider. */
import './time.css'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { formatSpeed } from '../../../util/lab-time.ts'
import { IconButton } from '../IconButton.tsx'
import { hasRun, isInPast, speedOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { Slider } from './Slider.tsx'
import { isPlaying, playOrPause, speedCommand, stepForward, WATCHING_SPEED } from './time-controls.ts'

const SPEEDS = [1, 1 / 5, 1 / 20, 1 / 100]

export function TimeBar(): JSX.Element {
  const client = useClient()
  const { speed, plays, isPast, isLive, isEnabled } = useLab((state) => ({
    speed: state.scene === null ? null : speedOf(state),
    plays: isPlaying(state),
    isPast: isInPast(state),
    isLive: state.phase.name === 'running',
    isEnabled: hasRun(state),
  }))
  // In stopped time, the menu shows the speed at which Play goes on.
  const movingSpeed = useRef(WATCHING_SPEED)
  if (speed !== null && speed > 0) movingSpeed.current = speed
  const canMove = isLive || (isEnabled && isPast)
  return (
    <section class="time-bar" aria-label="Time controls">
      <IconButton
        icon="back"
        label="Step back"
        class="icon-only"
        disabled={!isEnabled}
        onClick={() => client.send({ type: 'skip', direction: -1 })}
      />
      <IconButton
        icon={plays ? 'pause' : 'play'}
        label={plays ? 'Pause' : 'Play'}
        class={plays ? 'play-button' : 'play-button primary'}
        disabled={!canMove}
        onClick={() => client.send(playOrPause(client.state, movingSpeed.current))}
      />
      <IconButton icon="forward" label="Step" disabled={!canMove} onClick={() => client.send(stepForward(client.state))} />
      <select
        aria-label="Speed"
        value={formatSpeed(movingSpeed.current)}
        disabled={!isLive || isPast}
        onChange={({ currentTarget }) => client.send(speedCommand(speedsWith(movingSpeed.current)[currentTarget.selectedIndex] ?? 1))}
      >
        {speedsWith(movingSpeed.current).map((each) => (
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
