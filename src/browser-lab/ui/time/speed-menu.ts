/** The menu of speeds. Each entry names the speed at which the user sees the lab's time pass. */
import { formatSpeed } from '../../../util/lab-time.ts'
import type { ToWorker } from '../../messages.ts'
import { speedCommand } from './time-controls.ts'

const SPEEDS = [1, 1 / 5, 1 / 20, 1 / 100]
const PLAYBACK_SPEEDS = [1, 1 / 3, 1 / 20]

export interface SpeedMenu {
  readonly chosen: string
  readonly choices: readonly { readonly speed: string; readonly message: ToWorker }[]
}

/** `playbackSpeed` is set for stored moments. They are slowed down further without a command, which would change the run. */
export function speedMenu(labSpeed: number, playbackSpeed: number | undefined): SpeedMenu {
  if (playbackSpeed !== undefined)
    return {
      chosen: formatSpeed(labSpeed * playbackSpeed),
      choices: PLAYBACK_SPEEDS.map((speed) => ({ speed: formatSpeed(labSpeed * speed), message: { type: 'playback-speed', speed } })),
    }
  // A command may have set any speed.
  const speeds = [...new Set([...SPEEDS, labSpeed])].sort((a, b) => b - a)
  return { chosen: formatSpeed(labSpeed), choices: speeds.map((speed) => ({ speed: formatSpeed(speed), message: speedCommand(speed) })) }
}
