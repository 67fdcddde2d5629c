/** Sends each controller command as a write to one group's Raft log, and retries it until the group replies. */
import type { EndpointId, Message, OperationResult } from '../../../protocol/machine.ts'
import type { Settings } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { AT_MOST_ONCE_SETTINGS } from '../../../protocol/rpc-semantics.ts'
import { MS, SECOND } from '../../../protocol/time.ts'
import { RaftClient } from '../../raft/client.ts'
import { EmbeddedClient } from '../../shared/client/embedded-client.ts'
import type { ShardCommand } from '../group/shard-state-machine.ts'

const COMMAND_TIMEOUT_US = 5 * SECOND
/** The pause before a shard in which a prepared transaction has a lock is told again to freeze. */
const LOCKED_RETRY_US = 20 * MS

export interface GroupCommandStep {
  readonly group: string
  readonly f: string
  readonly command: ShardCommand
  onDone(value: string | null): void
  /** Called instead of `onDone` if the group refuses: it has seen a newer map version, or has not applied the previous step. */
  anew(): void
}

interface GroupCommandSenderOptions {
  readonly id: EndpointId
  readonly groups: ReadonlyMap<string, readonly EndpointId[]>
  readonly settings: Settings
  readonly random: Random
  send(to: EndpointId, message: Message): void
}

export class GroupCommandSender {
  #groups: GroupCommandSenderOptions['groups']
  #clients: Map<string, EmbeddedClient>
  readonly #newClient: (nodes: readonly EndpointId[]) => EmbeddedClient
  readonly #send: GroupCommandSenderOptions['send']
  readonly #steps = new Map<number, GroupCommandStep>()
  #postponed: { readonly step: GroupCommandStep; readonly untilUs: number }[] = []
  readonly #lockedOut = new WeakSet<GroupCommandStep>()
  #operations = 0

  constructor({ id, groups, settings: given, random, send }: GroupCommandSenderOptions) {
    const settings = { ...given, ...AT_MOST_ONCE_SETTINGS }
    this.#newClient = (nodes) => new EmbeddedClient(new RaftClient({ id, nodes, settings, random }), 1)
    this.#groups = groups
    this.#clients = this.#newClients()
    this.#send = send
  }

  #newClients(): Map<string, EmbeddedClient> {
    return new Map([...this.#groups].map(([group, nodes]) => [group, this.#newClient(nodes)]))
  }

  addGroup(group: string, nodes: readonly EndpointId[]): void {
    if (this.#groups.has(group)) return
    this.#groups = new Map([...this.#groups, [group, nodes]])
    this.#clients.set(group, this.#newClient(nodes))
  }

  get deadlineUs(): number {
    return Math.min(...[...this.#clients.values()].map((client) => client.deadlineUs), ...this.#postponed.map(({ untilUs }) => untilUs))
  }

  /**
   * Forgets all queued commands and their callbacks, as another controller may have taken over meanwhile. A command that was already sent
   * may still take effect.
   */
  reset(): void {
    this.#steps.clear()
    this.#postponed = []
    if (this.#operations > 0) this.#clients = this.#newClients()
  }

  submit(step: GroupCommandStep): void {
    const id = ++this.#operations
    this.#steps.set(id, step)
    const value = JSON.stringify(step.command)
    this.#clients.get(step.group)?.invoke({ id, f: step.f, key: step.command.id, value, timeoutUs: COMMAND_TIMEOUT_US })
  }

  /** Whether the group's latest answer to the step was that a transaction holds a lock in the shard. */
  isLockedOut(step: GroupCommandStep): boolean {
    return this.#lockedOut.has(step)
  }

  receive(group: string, from: EndpointId, raw: unknown): void {
    this.#clients.get(group)?.receive(from, raw)
  }

  /** Steps the Raft clients of the groups. Returns true if a command has finished. */
  run(nowUs: number): boolean {
    let hasProgress = false
    while (this.#postponed[0] !== undefined && this.#postponed[0].untilUs <= nowUs) {
      this.submit(this.#postponed[0].step)
      this.#postponed.shift()
    }
    for (const client of this.#clients.values()) {
      const output = client.step(nowUs)
      for (const { to, message } of output?.send ?? []) this.#send(to, message as Message)
      for (const result of output?.results ?? []) {
        this.#onResult(result, nowUs)
        hasProgress = true
      }
    }
    return hasProgress
  }

  #onResult({ id, outcome, code, value = null }: OperationResult, nowUs: number): void {
    const step = this.#steps.get(id)
    this.#steps.delete(id)
    if (step === undefined) return
    if (code === 'locked') this.#lockedOut.add(step)
    else this.#lockedOut.delete(step)
    // `gone` means that the group has already handed over and dropped the shard, so the migration is nearly complete.
    if (outcome === 'ok' || code === 'gone') step.onDone(outcome === 'ok' ? value : null)
    else if (code === 'old-map' || code === 'not-frozen') step.anew()
    else if (code === 'locked') this.#postponed.push({ step, untilUs: nowUs + LOCKED_RETRY_US })
    else this.submit(step)
  }
}
