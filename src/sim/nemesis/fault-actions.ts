/** Fault actions as plain data, so that a run's faults can be listed in its report. */
import { unreachable } from '../../protocol/assert.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { MS } from '../../protocol/time.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import type { NetworkProfile } from '../world/network.ts'
import type { World } from '../world/world.ts'
import { formatLinks, type Link } from './links.ts'

export type FaultAction =
  | { readonly does: 'kill' | 'power-cut' | 'wipe' | 'restart' | 'sleep' | 'wake'; readonly node: EndpointId }
  | { readonly does: 'cut' | 'mend' | 'hold'; readonly from: EndpointId; readonly to: EndpointId }
  | { readonly does: 'slow-link'; readonly from: EndpointId; readonly to: EndpointId; readonly extraUs: number }
  | { readonly does: 'release' }
  | { readonly does: 'heal' }
  | { readonly does: 'lie'; readonly node: EndpointId; readonly how: string | null }
  | { readonly does: 'network'; readonly profile: NetworkProfile }
  | { readonly does: 'slow-disk'; readonly node: EndpointId; readonly extraUs: number }
  | { readonly does: 'clock'; readonly node: EndpointId; readonly rate: number; readonly jumpMs: number }
  | { readonly does: 'set'; readonly node: EndpointId; readonly name: string; readonly value: string }

/** A fault action, tagged with the number of its fault. A fault's actions include its undo. */
export interface RecordedAction {
  readonly atUs: number
  readonly fault: number
  readonly action: FaultAction
}

/** The states in which a process can take an action. */
const REQUIRED_STATES: Readonly<Partial<Record<FaultAction['does'], readonly SimEndpoint['state'][]>>> = {
  kill: ['up', 'asleep'],
  'power-cut': ['up', 'asleep'],
  wipe: ['down'],
  sleep: ['up'],
  wake: ['asleep'],
  set: ['up'],
}

/** Whether the action makes sense now. In an edited schedule, a node that was to be killed may be down already, or may not exist. */
export function isApplicable(world: World, action: FaultAction): boolean {
  if (!('node' in action)) return true
  const node = world.process(action.node)
  return node !== undefined && (REQUIRED_STATES[action.does]?.includes(node.state) ?? true)
}

export function applyFaultAction(world: World, action: FaultAction): void {
  const { network } = world
  const node = world.process('node' in action ? action.node : '') as SimEndpoint
  if (action.does === 'cut') network.cut(action.from, action.to)
  else if (action.does === 'mend') network.join(action.from, action.to)
  else if (action.does === 'hold') network.hold(action.from, action.to)
  else if (action.does === 'slow-link') network.slow(action.from, action.to, action.extraUs)
  else if (action.does === 'release') world.releaseHeld()
  else if (action.does === 'heal') world.healNetwork()
  else if (action.does === 'network') network.setProfile(action.profile)
  else if (action.does === 'kill' || action.does === 'power-cut') world.crash(node, action.does === 'power-cut')
  else if (action.does === 'wipe') world.wipe(node)
  else if (action.does === 'restart') world.restart(node)
  else if (action.does === 'sleep') world.pause(node)
  else if (action.does === 'wake') world.resume(node)
  else if (action.does === 'slow-disk') world.slowDisk(node.id, action.extraUs)
  else if (action.does === 'clock') world.skewClock(node, action.rate, action.jumpMs)
  else if (action.does === 'lie') world.lie(node, action.how)
  else if (action.does === 'set') world.set(node, action.name, action.value)
  else unreachable(action.does)
}

/** Formats fault actions as trace lines, one per kind of link action. Omits actions that the simulated cluster logs itself. */
export function describeFaultActions(actions: readonly FaultAction[]): readonly string[] {
  const links = (does: FaultAction['does']): readonly Link[] =>
    actions.flatMap((action) => (action.does === does && 'from' in action ? [[action.from, action.to] as const] : []))
  const linkRows = (['cut', 'mend', 'hold'] as const)
    .filter((does) => links(does).length > 0)
    .map((does) => `${does} ${formatLinks(links(does))}`)
  const extraUs = actions.find((action) => action.does === 'slow-link')?.extraUs
  const delay = extraUs === 0 ? 'no more' : `${Math.round((extraUs ?? 0) / MS)} ms of`
  const slowRows = extraUs === undefined ? [] : [`${delay} delay on ${formatLinks(links('slow-link'))}`]
  return [...linkRows, ...slowRows, ...actions.map(describeAction).filter((line) => line !== null)]
}

function describeAction(action: FaultAction): string | null {
  switch (action.does) {
    case 'kill':
    case 'sleep':
    case 'wipe':
      return `${action.does} ${action.node}`
    case 'release':
      return 'release what was held'
    case 'heal':
      return 'heal the network'
    case 'network':
      return `network: loss ${action.profile.loss}, doubled ${action.profile.duplicate}, up to ${action.profile.jitterUs / MS} ms late`
    case 'slow-disk':
      return action.extraUs === 0
        ? `the disk of ${action.node} is quick again`
        : `each sync of ${action.node} takes ${action.extraUs / MS} ms more`
    case 'clock':
      return `the clock of ${action.node} runs at x${action.rate}${action.jumpMs === 0 ? '' : ` and jumps by ${action.jumpMs} ms`}`
    case 'set':
      return `set ${action.name}=${action.value} on ${action.node}`
    default:
      return null
  }
}
