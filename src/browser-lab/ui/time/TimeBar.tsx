/** The controls for time: pause, step, speed, and the slider. */
import './time.css'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { IconButton } from '../IconButton.tsx'
import { hasRun, isChallenge, isInPast, speedOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { Slider } from './Slider.tsx'
import { speedMenu } from './speed-menu.ts'
import { isPlaying, playOrPause, stepForward, WATCHING_SPEED } from './time-controls.ts'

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
  const { chosen, choices } = speedMenu(movingSpeed.current, playbackSpeed)
  const choose = (index: number): void => {
    const choice = choices[index]
    if (choice !== undefined) client.send(choice.message)
  }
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
        value={chosen}
        disabled={!canMove}
        onChange={({ currentTarget }) => choose(currentTarget.selectedIndex)}
      >
        {choices.map(({ speed }) => (
          <option key={speed} value={speed}>{`Speed ${speed}`}</option>
        ))}
      </select>
      <Slider />
    </section>
  )
}
