/** Everything a server of primary mode knows, and the effects of the step under way. The rules stand in the files beside this one. */
import { type EndpointId, emptyOutput, type Output, type Send } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { Attempts } from '../led/attempts.ts'
import type { ClientCommand } from '../led/command.ts'
import type { NodeReply } from '../led/messages.ts'
import { Store, type StoreResult } from '../led/store.ts'
import { TurnedAwayClients } from '../led/turned-away.ts'
import type { NodeRoleOptions } from '../mode.ts'
import { type Bug, readBug } from './bugs.ts'
import type { Incoming, Whole, Writing } from './copies.ts'
import type { Duty } from './duty.ts'
import { ServerLog } from './log.ts'
import type { PeerMessage } from './messages.ts'
import { type Entry, encodeEntry, encodeMap } from './record.ts'
import { NO_MAP, type RoleMap, replicasAmong } from './role-map.ts'
import { type PrimaryOptions, readOptions } from './settings.ts'

export class ServerState {
  readonly id: EndpointId
  readonly bug: Bug
  readonly random: Random
  readonly store: Store
  /** The servers that are only there to be read. */
  readonly replicas: readonly EndpointId[]
  readonly log = new ServerLog()
  readonly attempts = new Attempts()
  readonly turnedAway = new TurnedAwayClients()
  readonly dropped = new Map<string, number>()
  options: PrimaryOptions

  nowUs = 0
  life = 1
  map: RoleMap = NO_MAP
  /** Its disk was lost, and the monitor has not taken note of that: it may lack what it once acknowledged. */
  lost = false
  /** What it does as the primary; null for everybody else. */
  duty: Duty | null = null
  /** The primary serves until then. */
  leaseUntilUs = Number.NEGATIVE_INFINITY
  nextPingUs = 0
  /** When it last heard from a primary that answers clients. */
  heardServingUs = Number.NEGATIVE_INFINITY
  /** The last entry for which it has told a client that its write is done. */
  answered = 0
  /** The last entry that clients may have been told of while it was last the primary: what it took over, and what was settled since. */
  promised = 0
  /** Reads that it has answered as the primary. */
  reads = 0
  /** Entries that it had to give up, since a newer primary does not have them; and how many of them it had answered. */
  discarded = 0
  discardedAnswered = 0

  /** Records of the `log` stream: handed out, and known to be on the disk. */
  position = 0
  durable = 0
  /** The number of the newest series of chunks there. */
  series = 0
  /** Bytes of entries since the store was last written as a whole, and how large it was then. */
  loggedBytes = 0
  wholeBytes = 0
  /** The newest copy of the whole store, and the one that is being written down. */
  whole: Whole | null = null
  writing: Writing | null = null
  /** What may go from the disk once this record is on it. */
  replaced: { readonly recordAt: number; readonly upTo: number } | null = null
  incoming: Incoming | null = null

  private output: Output = emptyOutput()
  private gated: Send[] = []

  constructor(given: NodeRoleOptions) {
    this.id = given.id
    this.bug = readBug(given.bug)
    this.random = given.random
    this.options = readOptions(given.settings)
    this.replicas = replicasAmong(given.members, this.options.replicas)
    this.store = new Store(this.options.sessions, given.bug)
  }

  send(to: EndpointId, message: PeerMessage | NodeReply): void {
    this.output.send.push({ to, message })
  }

  /** Leaves once everything stored so far, this step included, is on the disk. */
  sendDurably(to: EndpointId, message: PeerMessage): void {
    this.gated.push({ to, message })
  }

  emit(type: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.output.events.push({ type, ...fields })
  }

  drop(reason: string): void {
    this.dropped.set(reason, (this.dropped.get(reason) ?? 0) + 1)
  }

  storeRecord(bytes: Uint8Array): number {
    this.output.store.push({ stream: 'log', bytes })
    return ++this.position
  }

  /** Nothing up to this record is needed any more. */
  compact(upTo: number): void {
    if (upTo > 0) this.output.compact.push({ stream: 'log', upTo })
  }

  storeMap(): number {
    return this.storeRecord(encodeMap(this.map, this.lost))
  }

  /** A new entry of the primary's own. */
  appendOwn(command: ClientCommand): Entry {
    const entry = encodeEntry(this.log.last + 1, this.map.epoch, command)
    this.append(entry)
    return entry
  }

  append(entry: Entry): void {
    this.log.append(entry, this.storeRecord(entry.bytes))
    this.loggedBytes += entry.bytes.length
  }

  apply({ index, command }: Entry): StoreResult | null {
    return this.store.apply(index, this.bug === 'not-a-function' ? withTime(command, this.nowUs) : command).result
  }

  finish(deadlineUs: number): Output {
    for (const { to, message } of this.gated) {
      if (this.position <= this.durable || this.bug === 'reply-before-sync') this.output.send.push({ to, message })
      else this.output.sendAfter.push({ to, message, stream: 'log', upTo: this.position })
    }
    const done = this.output
    done.deadlineUs = deadlineUs
    this.output = emptyOutput()
    this.gated = []
    return done
  }
}

/** The `not-a-function` variant: what comes of the command depends on where and when it is applied. */
function withTime(command: ClientCommand, nowUs: number): ClientCommand {
  return command.kind === 'write' && command.f === 'append' ? { ...command, value: `${command.value} at ${nowUs} µs;` } : command
}
