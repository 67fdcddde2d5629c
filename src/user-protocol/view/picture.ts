/** Runs a protocol's `picture` on copies of its states and events, so that nothing that it does can reach a rule or a guarantee. */

import { isNode } from '../../protocol/endpoint-ids.ts'
import type { ModePicture, PicturedProcess } from '../../protocol/mode-picture.ts'
import type { EmittedEvent, Picture, World } from '../../protocol/public/types.ts'
import { runUserCallback } from '../../util/user-callbacks.ts'
import { parseData, stringifyData } from '../data-text.ts'
import { explainError, ProtocolMistake } from '../protocol-errors.ts'
import type { Program } from '../resolved-definition.ts'
import { roleOf } from '../resolved-definition.ts'
import type { ObservedProcess } from '../rules-and-workload.ts'
import { initialState } from '../run-handler.ts'
import { MAX_STATE_CHARS, type SampledState, type StateReport } from './inspected-machine.ts'
import { memoryOf } from './run-memory.ts'
import { stateQuery, worldOf } from './sampled-world.ts'

/** A picture gets only the newest events of each type, so that its cost does not grow with the run. */
const MAX_EVENTS = 100

export function createPicture(program: Program, draw: (world: World) => Picture): ModePicture {
  // A mistake that the guard reports, such as an endless loop, would hold up the lab at every sample.
  let lasting: Error | null = null
  return {
    queryFor: () => stateQuery('state'),
    draw(source) {
      if (lasting !== null) throw lasting
      const nodes = source.processes.filter(({ id }) => isNode(id))
      const processes = source.processes.flatMap((process) => observed(program, process) ?? [])
      const events = (type: string): readonly EmittedEvent[] => parseData(stringifyData(memoryOf(source).distinct(type).slice(-MAX_EVENTS)))
      const world = worldOf(program, { ...source, nodes: () => nodes }, processes, events)
      try {
        return runUserCallback(() => draw({ ...world, settings: { ...world.settings } }))
      } catch (error) {
        const explained = explainError(error, 'picture')
        if (error instanceof ProtocolMistake) lasting = explained
        throw explained
      }
    },
  }
}

/** A process that is down shows its last sampled disk, and its initial memory. */
function observed(program: Program, { id, state, report }: PicturedProcess): ObservedProcess | null {
  const role = roleOf(program, id)
  if (role === undefined) return null
  const json = (report as StateReport | null)?.json
  if (json === null) throw new Error(`the state of ${id} is over ${MAX_STATE_CHARS / 1e6} MB`)
  const sampled = json === undefined ? null : parseData<SampledState>(json)
  if (sampled !== null && (state === 'live' || state === 'asleep')) return { id, up: true, disk: sampled.disk, memory: sampled.memory }
  const { durable, memory } = initialState(role)
  return { id, up: false, disk: sampled?.disk ?? durable.disk, memory }
}
