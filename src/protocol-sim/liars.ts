/** The simulator's Byzantine faults: chooses the nodes that may lie in a seed, and when and how they do. */
import type { EndpointId } from '../protocol/machine.ts'
import { seededRandom } from '../protocol/random.ts'
import type { ScriptedFault } from '../sim/nemesis/scripted-fault.ts'
import type { Scenario } from '../sim/runner/scenario.ts'
import { callExplained, ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'

/** Only the chosen nodes ever lie, since a protocol's bound on faulty nodes covers the whole run. Throws ProtocolMistake. */
export function drawLiars(
  { definition: { faults, lies = {} } }: Program,
  { seed, nodes }: Scenario,
  random = seededRandom(`${seed}/liars`),
): readonly EndpointId[] {
  if (faults?.liars === undefined || Object.keys(lies).length === 0) return []
  const max = callExplained('in faults.liars', faults.liars, nodes.length)
  if (!Number.isInteger(max) || max < 0 || max > nodes.length)
    throw new ProtocolMistake(`faults.liars returned ${max} for ${nodes.length} nodes. Return a whole number from 0 to ${nodes.length}`)
  // Favour the maximum, where quorums have no slack, and the first nodes, which most protocols make their first leaders.
  const count = random.chance(0.6) ? max : random.between(0, max)
  return (random.chance(0.3) ? nodes : random.shuffle(nodes)).slice(0, count)
}

export function drawLiarFaults(program: Program, scenario: Scenario): ScriptedFault[] {
  const names = Object.keys(program.definition.lies ?? {})
  const random = seededRandom(`${scenario.seed}/liars`)
  return drawLiars(program, scenario, random).map((id) => ({
    weight: random.between(1, 2),
    atStart: random.chance(0.7),
    play: (script) => {
      script.describe(`${id} is faulty`)
      script.injector.apply({ does: 'lie', node: id, how: script.random.pick(script.world.now() === 0 ? names : [...names, null]) })
    },
  }))
}
