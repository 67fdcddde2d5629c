/** Runs the commands that a service file has under `actions`, `leave` and `join`. */
import { subjectsOf } from '../../../modes/service/action-traits.ts'
import type { ActionSpec } from '../../../modes/service/service-spec.ts'
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { AFTER_START, type Operator } from '../../operator.ts'
import type { ServerHost } from '../types.ts'
import type { ServiceTemplates } from './service-templates.ts'

/** `provision` fills an empty data folder. */
export function serviceOperator(host: ServerHost, templates: ServiceTemplates, provision: (id: EndpointId) => Promise<void>): Operator {
  const specOf = (name: string, id: EndpointId): ActionSpec | undefined => {
    const { actions, memberChanges } = templates.roleOf(id)
    return new Map(Object.entries({ ...actions, ...memberChanges, [AFTER_START]: memberChanges?.join.afterStart })).get(name)
  }
  return {
    absent: new Map(),
    nodesWith: (name) => host.nodes.filter((id) => specOf(name, id) !== undefined),
    peersOf: (id) => templates.roleOf(id).ids.filter((peer) => peer !== id),
    needsServer: (change, id) => templates.roleOf(id).memberChanges?.[change].needsServer === true,
    needsLeader: ({ name, node }) => subjectsOf(specOf(name, node)?.command ?? []).includes('leader'),
    async run(request, signal) {
      const spec = specOf(request.name, request.node)
      assert(spec !== undefined, 'the lab runs an action only at a node that has it')
      const command = templates.actionCommand(spec.command, request)
      const options = { isQuery: true, operatorClient: request.client, timeoutMs: spec.withinMs, signal }
      const { code, output } = await host.run(request.node, command, options)
      return { code, output: host.secrets.mask(output) }
    },
    async reset(id) {
      await host.wipe(id)
      await provision(id)
    },
  }
}
