/** Tells what became of a message, and which of the faults then in force can have caused that. */

import type { LinkEffect } from '../../network/fault-plan.ts'
import { endpointOf } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ZoneDistance } from '../../protocol/zones.ts'
import type { FaultPeriod, ProcessFault } from '../run/fault-periods.ts'
import type { RecordedMessage } from './recorded-messages.ts'

/** A message takes far less on a link without a fault, apart from the distance. */
export const SLOW_TRANSIT_NS = 10e6

const EFFECTS_BY_DROP: Readonly<Record<string, readonly LinkEffect[]>> = {
  cut: ['cut'],
  loss: ['loss'],
  rate: ['rate'],
  corrupt: ['corrupt'],
  'queue-full': ['hold', 'delay', 'rate'],
}
const SLOWING_EFFECTS: readonly LinkEffect[] = ['hold', 'delay', 'rate']

export interface Fate {
  /** `late`: it arrived after the request or the election had ended. `down` and `asleep` are states of its receiver. */
  readonly kind: 'arrived' | 'delayed' | 'late' | 'asleep' | 'down' | 'lost' | 'held'
  /** The faults of its link that have this effect: the command, and a short name such as `link delay`. */
  readonly causes: readonly { readonly text: string; readonly name: string }[]
  /** The distance that it has crossed, if it was not lost. */
  readonly distance?: ZoneDistance | undefined
}

export function fateOf({ from, to, fate, time, left, distance }: RecordedMessage, periods: readonly FaultPeriod[], endNs: number): Fate {
  const causesAmong = (effects: readonly LinkEffect[], untilNs: number): Fate['causes'] =>
    periods.flatMap(({ fault, fromNs, toNs }) => {
      if ('node' in fault || fromNs > untilNs || toNs < time) return []
      const effect = fault.effects.find((each) => effects.includes(each))
      if (effect === undefined || !fault.covers(endpointOf(from), endpointOf(to))) return []
      return [{ text: fault.text, name: fault.name === 'link' ? `link ${effect}` : fault.name }]
    })
  if (fate === 'unmapped') return { kind: 'down', causes: [] }
  if (fate === 'held') return { kind: 'held', causes: causesAmong(['hold'], Number.POSITIVE_INFINITY) }
  if (fate !== 'passed') {
    const effects = EFFECTS_BY_DROP[fate] ?? []
    const causes = causesAmong(effects, time)
    // A cut also drops the messages that are on the link when it begins.
    return { kind: 'lost', causes: causes.length > 0 ? causes : causesAmong(effects, endNs).slice(0, 1) }
  }
  const distanceNs = (distance?.ms ?? 0) * 1e6
  const isSlow = left - time - distanceNs >= SLOW_TRANSIT_NS
  const causes = isSlow ? causesAmong(SLOWING_EFFECTS, left) : []
  if (left > endNs && (isSlow || distance !== undefined || time > endNs)) return { kind: 'late', causes, distance }
  if (faultsOfNode(periods, to, left, left).some(({ kind }) => kind === 'asleep')) return { kind: 'asleep', causes }
  return { kind: isSlow ? 'delayed' : 'arrived', causes, distance }
}

/** Messages that one fault and one distance treated alike have the same key. */
export function keyOfFate({ kind, causes, distance }: Fate): string {
  return [kind, distance?.between, ...causes.map(({ text }) => text)].join('\n')
}

/** Returns the faults that a process had at some time in a span. */
export function faultsOfNode(periods: readonly FaultPeriod[], node: EndpointId, fromNs: number, toNs: number): ProcessFault[] {
  return periods.flatMap(({ fault, ...period }) =>
    'node' in fault && fault.node === node && period.fromNs <= toNs && period.toNs >= fromNs ? [fault] : [],
  )
}
