/** Turns a user's protocol into a `Mode`, the interface through which the lab runs the built-in modes too. */
import type { Mode, NodeMachineOptions } from '../../protocol/mode.ts'
import { RoleMachine } from './machine.ts'
import { ProtocolMistake } from './mistake.ts'
import { type Program, roleOf } from './program.ts'

interface CustomMode extends Mode {
  readonly program?: Program
}

/** Returns undefined for a built-in mode. */
export function programOf(mode: CustomMode): Program | undefined {
  return mode.program
}

export function toMode(program: Program): CustomMode {
  const settings = Object.fromEntries(Object.entries(program.settings).map(([name, spec]) => [name, spec.default]))
  const create = ({ id, members, bug, random }: NodeMachineOptions): RoleMachine => {
    const role = roleOf(program, id)
    if (role === undefined) throw new ProtocolMistake(`${id} has no role. Add it to roles, or write n for every node`)
    return new RoleMachine({ program, role, id, nodes: members, settings, bug, random })
  }
  return {
    program,
    name: program.name,
    settings: [],
    presets: {},
    defaultNodeCount: program.nodeCount,
    bugs: Object.entries(program.bugs).map(([name, breaks]) => ({ name, breaks, caughtBy: 'sim or explore' })),
    operations: Object.keys(program.operations),
    createNode: create,
    createClient: (options) => create({ bug: 'none', ...options, members: options.nodes }),
    helperKinds: [...new Set(program.helpers.map((id) => id.charAt(0)))].map((letter) => ({ letter, name: 'helper', hasDisk: true })),
    helpers: () => program.helpers,
    createHelper: (options) => create({ ...options, members: options.nodes }),
    predictHealth: () => ({ state: 'healthy', uncertain: true, spare: 0, why: 'the protocol makes no prediction' }),
    subjects: [],
    summarize: () => ({ leader: null, term: null, concern: { kind: 'none' } }),
    describeEvent: (node, { type }) => `${node} ${type}`,
    finalChecks: program.checks,
  }
}
