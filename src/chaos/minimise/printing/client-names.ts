/** Names the clients and the values of a script as a person would. */

import { withNames } from '../../../language/command-parts.ts'
import { endpointOf, isClient, isUserClient } from '../../../protocol/endpoint-ids.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { type ZoneLayout, zoneInLayout } from '../../../protocol/zones.ts'
import { replaceUniqueValues } from '../../../workload/load/unique-values.ts'
import { hasLoad, mapSteps, type Script, startsLoad, stepsWithRole } from '../script.ts'

const DEFAULT_CLIENT = 'c0'
const DEFAULT_LOAD_CLIENTS = 3

/** The load's clients keep their ids while a load runs. Otherwise those with a request become c1, c2 and so on, each in its zone. Idle clients go. */
export function withClientNames(script: Script, mode: Mode, layout: ZoneLayout | null): Script {
  const requests = stepsWithRole(script, 'request')
  const senders = [...new Set(requests.map(({ command }) => command.options.as ?? DEFAULT_CLIENT))]
  const newNames = new Map<string, string>()
  for (const id of senders.filter((sender) => !isUserClient(sender))) {
    const zone = requests.find(({ command }) => command.options.as === id)?.zone
    newNames.set(id, firstFreeClient([...senders, ...newNames.values()], layout, zone))
  }
  const reused = [...newNames.values()]
  const loadSizes = script.steps
    .filter(startsLoad)
    .map(({ command }) => command.options.clients ?? mode.load?.clients ?? DEFAULT_LOAD_CLIENTS)
  const loadSize = Math.max(0, ...loadSizes.map(Number))
  // An action, such as `exec`, may use any of the user's clients.
  const hasActions = stepsWithRole(script, 'action').length > 0
  const nameOf = (id: string): string | null => {
    if (!isClient(id)) return id
    if (isUserClient(id)) return id === DEFAULT_CLIENT || senders.includes(id) || (hasActions && !reused.includes(id)) ? id : null
    if (hasLoad(script)) return Number(endpointOf(id).slice(1)) <= loadSize ? id : null
    return newNames.get(id) ?? null
  }
  return mapSteps(script, ({ command }) => ({ command: withNames(command, nameOf) }))
}

function firstFreeClient(taken: readonly string[], layout: ZoneLayout | null, zone: string | undefined): string {
  for (let number = 1; ; number++) {
    const id = `c${number}`
    const isInZone = layout === null || zone === undefined || zoneInLayout(layout, id) === zone
    if (isInZone && !taken.includes(id)) return id
  }
}

/** Replaces the values that the load wrote by v1, v2 and so on. What the user typed stays. */
export function withValueNames(script: Script): Script {
  const names = new Map<string, string>()
  const nameOf = (value: string): string => {
    if (!names.has(value)) names.set(value, `v${names.size + 1}`)
    return names.get(value) ?? value
  }
  return mapSteps(script, ({ command, isOfLoad }) =>
    isOfLoad === true ? { command: { ...command, words: command.words.map((word) => replaceUniqueValues(word, nameOf)) } } : {},
  )
}
