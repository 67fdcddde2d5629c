/** Tells which faults are in force, and which of them a command ends. The lab writes that into its events, and `minimise` relies on it. */

import { type CommandParts, commandParts, endpointsOf } from '../../language/command-parts.ts'
import { commandsThatEnd } from '../../language/commands/command-table.ts'

export interface ActiveFault {
  readonly id: number
  readonly command: CommandParts
}

const MEMBERSHIP_CHANGES = ['join', 'leave']
const ONE_TIME_DISK_FAULTS = ['flip', 'truncate', 'restore']
/** Bounds the memory of a session in which `every` injects faults for hours. */
const MAX_ACTIVE_FAULTS = 1000

/** For each repair, its form that ends all of its faults, and so needs no node's name. */
export const REPAIRS_OF_ALL: Readonly<Record<string, CommandParts>> = {
  restart: commandParts('restart', { sides: [['dead']] }),
  wake: commandParts('wake', { sides: [['asleep']] }),
  heal: commandParts('heal'),
  link: commandParts('link', { words: ['clear'] }),
  disk: commandParts('disk', { sides: [['all']], words: ['ok'] }),
  clock: commandParts('clock', { sides: [['all']], words: ['ok'] }),
}

export function isEndedBy(fault: string, repair: string): boolean {
  return commandsThatEnd(fault).includes(repair)
}

export function stopsProcesses({ name }: Pick<CommandParts, 'name'>): boolean {
  return isEndedBy(name, 'restart')
}

export function cutsLinks({ name }: CommandParts): boolean {
  return isEndedBy(name, 'heal')
}

export function resumesProcesses({ name }: CommandParts): boolean {
  return name === 'restart' || name === 'wake'
}

export function changesMembership({ name }: CommandParts): boolean {
  return MEMBERSHIP_CHANGES.includes(name)
}

/** Whether a fault stays in force until something ends it. A `restart` of a running node does not. */
export function isLasting({ name, words: [word = ''], options }: CommandParts): boolean {
  if (name === 'disconnect') return options.as !== 'close'
  if (name === 'disk') return !ONE_TIME_DISK_FAULTS.includes(word)
  return commandsThatEnd(name).length > 0
}

/** Returns the ids of the faults that a command ends: those with the same sides, or else those that share an endpoint with it. */
export function faultsEndedBy(repair: CommandParts, active: readonly ActiveFault[]): number[] {
  const idsOf = (faults: readonly ActiveFault[]): number[] => faults.map(({ id }) => id)
  if (repair.name === 'recover') return idsOf(active.filter(({ command }) => !changesMembership(command)))
  if (repair.name === 'undo') return idsOf(active.slice(-1))
  const ofKind = active.filter(({ command }) => isEndedBy(command.name, repair.name))
  const named = endpointsOf(repair)
  if (named.length === 0 || named.includes('all')) return idsOf(ofKind)
  const exact = ofKind.filter(({ command }) => JSON.stringify(command.sides) === JSON.stringify(repair.sides))
  const overlapping = ofKind.filter(({ command }) => endpointsOf(command).some((id) => named.includes(id)))
  return idsOf(exact.length > 0 ? exact : overlapping)
}

/** Returns the faults in force after a repair. One that stopped several processes stays in force for those that the repair does not name. */
export function faultsLeft(active: readonly ActiveFault[], repair: CommandParts, ends: readonly number[]): ActiveFault[] {
  const named = endpointsOf(repair)
  return active.flatMap((fault) => {
    if (!ends.includes(fault.id)) return fault
    if (!stopsProcesses(fault.command) || named.length === 0) return []
    const stopped = endpointsOf(fault.command).filter((id) => !named.includes(id))
    return stopped.length === 0 ? [] : { id: fault.id, command: { ...fault.command, sides: [stopped] } }
  })
}

/** The fields that the events `fault` and `undone` have beside their command. */
export type FaultFields = Pick<CommandParts, 'sides'> & { readonly nodes: readonly string[] } & (
    | { readonly faultId: number }
    | { readonly ends: readonly number[] }
  )

export class FaultPairing {
  #active: readonly ActiveFault[] = []
  #count = 0

  /** Notes a command that has taken effect, and whose sides are resolved. */
  record(change: 'fault' | 'undone', command: CommandParts): FaultFields {
    const endpoints = { sides: command.sides, nodes: [...new Set(endpointsOf(command))] }
    if (change === 'undone') {
      const ends = faultsEndedBy(command, this.#active)
      this.#active = faultsLeft(this.#active, command, ends)
      return { ...endpoints, ends }
    }
    const id = ++this.#count
    if (isLasting(command)) this.#active = [...this.#active, { id, command }].slice(-MAX_ACTIVE_FAULTS)
    return { ...endpoints, faultId: id }
  }
}
