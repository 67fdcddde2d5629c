/** Fills the templates of a service file with the addresses, folders and settings of one run. */

import {
  type AssignedRole,
  assignRoles,
  type ByteTemplate,
  type CommandTemplate,
  type ServiceSpec,
} from '../../../modes/service/service-spec.ts'
import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { fillPlaceholders } from '../../../util/placeholders.ts'
import type { ActionCall } from '../../operator.ts'
import type { Command, ServerHost } from '../types.ts'
import { findServicePrograms } from './service-programs.ts'

export class ServiceTemplates {
  readonly roles: readonly AssignedRole[]
  /** The nodes that clients call. */
  readonly servers: readonly EndpointId[]
  readonly #folder: string
  readonly #host: ServerHost
  readonly #programs: ReadonlyMap<string, string>

  /** `folder` holds the service file, and is the working directory of every command. */
  constructor(spec: ServiceSpec, folder: string, host: ServerHost) {
    this.roles = assignRoles(spec, host.nodes)
    this.servers = this.roles.flatMap(({ ids, servesClients }) => (servesClients ? ids : []))
    this.#folder = folder
    this.#host = host
    this.#programs = findServicePrograms(spec, folder, host)
  }

  roleOf(id: EndpointId): AssignedRole {
    const role = this.roles.find(({ ids }) => ids.includes(id))
    assert(role !== undefined, 'every node of a service has a role')
    return role
  }

  /** Fills a template for the node `id`. In an entry of `peers` or `members`, `caller` is the node that receives the list. */
  text(template: string, id: EndpointId, caller = id): string {
    return fillPlaceholders(template, (name) => this.#valueOf(name, id, caller))
  }

  bytes(template: ByteTemplate, id: EndpointId): Buffer {
    return 'hex' in template ? Buffer.from(template.hex, 'hex') : Buffer.from(this.text(template.text, id))
  }

  nodeCommand(template: CommandTemplate, id: EndpointId, fill = (word: string) => this.text(word, id)): Command {
    const env = Object.fromEntries(Object.entries(this.roleOf(id).env).map(([name, value]) => [name, this.text(value, id)]))
    return this.#command(template, fill, env)
  }

  actionCommand(template: CommandTemplate, { node, other, number, key, leader }: ActionCall): Command {
    const lookUp = (name: string): string => {
      const [kind = '', detail = ''] = name.split('.')
      if (kind === 'number') return String(number)
      if (kind === 'key') return key
      const named = kind === 'other' ? other : kind === 'leader' ? leader : this.#host.nodes.find((id) => id === kind)
      assert(named !== null, 'the lab finds the leader for a command that names it')
      return named === undefined ? this.#valueOf(name, node, node) : this.#valueOf(detail, named, node)
    }
    return this.nodeCommand(template, node, (word) => fillPlaceholders(word, lookUp))
  }

  /** `own` has the client's folder, and its addresses of `servers`. The ports are those of the first role that clients call. */
  clientCommand(template: CommandTemplate, own: { readonly dir: string; readonly addresses: string }): Command {
    const [first = ''] = this.servers
    const lookUp = (name: string): string => (name === 'addresses' || name === 'dir' ? own[name] : this.#valueOf(name, first, first))
    return this.#command(template, (word) => fillPlaceholders(word, lookUp), {})
  }

  #command([program = '', ...args]: CommandTemplate, fill: (word: string) => string, env: Readonly<Record<string, string>>): Command {
    const argv = [this.#programs.get(program) ?? fill(program), ...args.map(fill)]
    return { argv, env: { SPLITBRAIN_PASSWORD: this.#host.password, ...env }, cwd: this.#folder }
  }

  #valueOf(name: string, id: EndpointId, caller: EndpointId): string {
    const [host, role] = [this.#host, this.roleOf(id)]
    const { clientPort } = role
    const [kind, detail = ''] = name.split('.')
    switch (kind) {
      case 'name':
        return id
      case 'index':
        return String(host.nodes.indexOf(id) + 1)
      case 'role':
        return role.name
      case 'nodes':
        return String(host.nodes.length)
      case 'password':
        return host.password
      case 'setting':
        return host.settings[detail] ?? ''
      case 'dir':
        return host.dirOf(id)
      case 'real':
        return host.real(id, clientPort).host
      case 'front':
        return host.front(id, clientPort).host
      case 'pair':
        return (id === caller ? host.real(id, clientPort) : host.pair(caller, id, clientPort)).host
      case 'peers':
      case 'members': {
        const listed = this.roles.find((other) => other.name === detail) ?? role
        const ids = listed.ids.filter((other) => kind === 'members' || other !== id)
        return ids.map((other) => this.text(listed[kind] ?? '', other, id)).join(listed.separators?.[kind] ?? ',')
      }
      default:
        // The run may use another number than the file gives, if some other program holds that port.
        return String(host.real(id, detail).port)
    }
  }
}
