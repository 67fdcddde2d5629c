/** The commands of a recorded run, each with its time and its nodes by name. */
import { isClient, isHelper, isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'

export interface Step {
  /** `action`: any other command that changes something, such as `promote` or `set`. */
  readonly kind: 'request' | 'fault' | 'undo' | 'action' | 'load'
  /** Unique in a run. */
  readonly id: number
  /** The command. That of a request lacks the options below. */
  readonly text: string
  readonly beginMs: number
  readonly endMs: number
  /** The node that led when the step began. */
  readonly leader: EndpointId | null
  readonly isByChaos?: boolean
  /** The ids of the faults that an `undo` ends. */
  readonly undoes?: readonly number[]
  readonly client?: EndpointId | undefined
  readonly via?: EndpointId | undefined
  readonly timeoutMs?: number | undefined
}

const ID = /(?<![^\s=])[a-z]\d+(?!\S)/g

export function isEndpoint(word: string): boolean {
  return /^[a-z]\d+$/.test(word) && (isNode(word) || isClient(word) || isHelper(word))
}

export function endpointsIn(text: string): EndpointId[] {
  return text.split(' ').filter(isEndpoint)
}

/** Replaces each id in a command. An empty name removes it. */
export function renamed(text: string, nameOf: (id: EndpointId) => string): string {
  return text.replace(ID, nameOf).replace(/ +/g, ' ').trim()
}

export function wordOf({ text }: Pick<Step, 'text'>): string {
  return text.split(' ', 1)[0] ?? ''
}

const STOPS = ['kill', 'sleep', 'powercut', 'wipe']
const BLOCKS = ['partition', 'isolate', 'cut', 'disconnect']

/** For each command that ends faults, the commands of those faults. */
export const ENDS: Readonly<Record<string, readonly string[]>> = {
  restart: STOPS,
  wake: ['sleep'],
  heal: BLOCKS,
  release: ['hold'],
  link: ['link'],
  disk: ['disk'],
  clock: ['clock'],
  honest: ['lie'],
  join: ['leave'],
  leave: ['join'],
}

export function stopsProcesses(step: Step): boolean {
  return STOPS.includes(wordOf(step))
}

/** Returns the faults in force that a command ends. */
export function faultsEndedBy(text: string, inForce: readonly Step[]): Step[] {
  const word = wordOf({ text })
  if (word === 'recover') return inForce.filter((fault) => !['join', 'leave'].includes(wordOf(fault)))
  if (word === 'undo') return inForce.slice(-1)
  const named = endpointsIn(text)
  const ofKind = inForce.filter((fault) => ENDS[word]?.includes(wordOf(fault)))
  const sidesOf = (command: string): string => command.replace(/^\S+| \S+=\S+/g, '')
  const exact = ofKind.filter((fault) => sidesOf(fault.text) === sidesOf(text))
  if (named.length === 0) return ofKind
  return exact.length > 0 ? exact : ofKind.filter((fault) => endpointsIn(fault.text).some((id) => named.includes(id)))
}

/** Returns the faults in force after a step. One that stopped several processes stays in force for those that an undo does not name. */
export function faultsAfter(inForce: readonly Step[], step: Step): readonly Step[] {
  if (step.kind === 'fault') return [...inForce, step]
  const named = endpointsIn(step.text)
  return inForce.flatMap((fault) => {
    if (step.undoes?.includes(fault.id) !== true) return fault
    const others = stopsProcesses(fault) && named.length > 0 ? endpointsIn(fault.text).filter((id) => !named.includes(id)) : []
    return others.length === 0 ? [] : { ...fault, text: [wordOf(fault), ...others].join(' ') }
  })
}

export function faultsInForce(steps: readonly Step[]): readonly Step[] {
  return steps.reduce(faultsAfter, [])
}
