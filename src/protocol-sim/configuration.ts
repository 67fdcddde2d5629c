/** Chooses the node count, the settings and the directed scenario of one seed, from the protocol's definition and the user's flags. */
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { Settings as TextSettings } from '../protocol/mode.ts'
import type { Configuration } from '../protocol/public/types.ts'
import { seededRandom } from '../protocol/random.ts'
import { defaultSettings } from '../sim/runner/scenario.ts'
import type { SimOverrides } from '../sim/simulation.ts'
import { callExplained, ProtocolMistake, suggest } from '../user-protocol/protocol-errors.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { kebabCase, toSettingText } from '../user-protocol/settings.ts'

/** Every seed that is a multiple of this number runs a directed scenario, if the protocol has any. */
const SCENARIO_PERIOD = 5
/** How often `configure` is asked for a configuration that fits the user's flags, before the defaults are taken. */
const MAX_DRAWS = 20
const MAX_NODES = 128

export interface SeedConfiguration {
  /** Undefined if neither the protocol nor the user chose the number of nodes. */
  readonly size: number | undefined
  readonly settings: TextSettings
  /** The name of the directed scenario that replaces the random faults. */
  readonly directed?: string
}

/** Throws ProtocolMistake if `configure` or a scenario gives an invalid configuration. */
export function configureSeed(mode: MachineMode, program: Program, seed: number, user: SimOverrides): SeedConfiguration {
  const { scenarios = {}, configure } = program.definition
  const conflictOf = ({ size = program.nodeCount, settings }: SeedConfiguration): string | null =>
    mode.validateSettings?.(settings, size) ?? null
  const resolve = (source: string, given: Configuration): SeedConfiguration => {
    const refuse = (problem: string | null): void => {
      if (problem !== null) throw new ProtocolMistake(`in ${source}: ${problem}`)
    }
    refuse(problemOf(program, given))
    const texts = Object.entries(program.settings).map(([name, spec]) => [
      kebabCase(name),
      toSettingText(spec, given.settings?.[name] ?? spec.default),
    ])
    const own = { size: given.nodes, settings: Object.fromEntries(texts) }
    refuse(conflictOf(own))
    return own
  }
  const override = ({ size, settings }: SeedConfiguration): SeedConfiguration => ({
    size: user.nodes ?? size,
    settings: { ...settings, ...user.settings },
  })
  const names = Object.keys(scenarios)
  const directed = user.scenario ?? (seed % SCENARIO_PERIOD === 0 ? names[Math.abs(seed / SCENARIO_PERIOD) % names.length] : undefined)
  if (directed !== undefined) {
    const own = resolve(`the scenario "${directed}"`, { nodes: program.nodeCount, ...scenarios[directed] })
    const chosen = override(own)
    // A scenario's steps assume its own configuration. If the user's flags change that, the seed gets random faults instead.
    if (user.scenario !== undefined || JSON.stringify(chosen) === JSON.stringify(own)) return { ...chosen, directed }
  }
  const random = seededRandom(`${seed}/configure`)
  for (let draw = 0; configure !== undefined && draw < MAX_DRAWS; draw++) {
    const chosen = override(resolve('configure', callExplained('in configure', configure, random)))
    if (conflictOf(chosen) === null) return chosen
  }
  return override({ size: undefined, settings: defaultSettings(mode) })
}

function problemOf({ settings: specs }: Program, given: Configuration): string | null {
  if (typeof given !== 'object' || given === null) return 'the result must be an object: { nodes, settings }'
  const { nodes = 1, settings = {} } = given
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > MAX_NODES)
    return `"nodes" must be a whole number from 1 to ${MAX_NODES}, not ${nodes}`
  for (const [name, value] of Object.entries(settings)) {
    const spec = Object.hasOwn(specs, name) ? specs[name] : undefined
    if (spec === undefined) return `there is no setting "${name}". ${suggest(name, Object.keys(specs), 'Add it to "settings" in define()')}`
    const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY, choices } = spec
    const isAllowed = typeof value === 'number' ? value >= min && value <= max : (choices?.includes(String(value)) ?? true)
    if (typeof value !== typeof spec.default || !isAllowed)
      return `the setting "${name}" cannot be ${JSON.stringify(value)}. Use a value that fits its type, min, max and choices in define()`
  }
  return null
}
