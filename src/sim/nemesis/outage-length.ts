/** Measures how long the faults of a run kept a process or a link out of service. */
import type { FaultAction, RecordedAction } from './fault-actions.ts'

const BEGINS: readonly FaultAction['does'][] = ['kill', 'power-cut', 'sleep', 'cut', 'hold']

/** Returns the longest time for which a process was down or paused, or a link was cut, held or delayed. The faults ended at `endUs`. */
export function longestOutageUs(actions: readonly RecordedAction[], endUs: number): number {
  const active = new Map<string, { readonly sinceUs: number; readonly isLink: boolean; readonly isHeld: boolean }>()
  let longestUs = 0
  const end = (name: string, atUs: number): void => {
    longestUs = Math.max(longestUs, atUs - (active.get(name)?.sinceUs ?? atUs))
    active.delete(name)
  }
  for (const { atUs, action } of actions) {
    const { does } = action
    const name = 'node' in action ? action.node : 'from' in action ? `${action.from}>${action.to}` : ''
    if (BEGINS.includes(does) && !active.has(name)) active.set(name, { sinceUs: atUs, isLink: 'from' in action, isHeld: does === 'hold' })
    else if (does === 'restart' || does === 'wake' || does === 'mend') end(name, atUs)
    else if (does === 'slow-link') longestUs = Math.max(longestUs, Math.min(action.extraUs, endUs - atUs))
    else if (does === 'heal' || does === 'release')
      for (const [link, { isLink, isHeld }] of active) if (does === 'heal' ? isLink : isHeld) end(link, atUs)
  }
  for (const name of active.keys()) end(name, endUs)
  return longestUs
}
