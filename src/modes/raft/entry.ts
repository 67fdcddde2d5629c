/**
 * What stands in the `log` stream: hard states, entries, and what makes a snapshot count, in one order, so that a recovered term is
 * never behind an acknowledged entry. An entry is encoded once; the record's bytes are the bytes followers get. A later entry with an index
 * that is already there replaces it and all behind it: truncation needs no record of its own.
 */
import { decodeList, encode, encodeBriefly } from '../../machine/codec.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { type ClientCommand, fieldsOf, readCommand } from '../led/command.ts'
import { isCount } from '../led/shapes.ts'
import { Membership } from './membership.ts'
import { readNote, type SnapshotNote } from './snapshot.ts'

export type Command =
  /** Starts a leader's term (§8). */
  | { readonly kind: 'noop' }
  /** Who belongs to the cluster from here on. */
  | { readonly kind: 'members'; readonly membership: Membership }
  | ClientCommand

export interface DecodedEntry {
  readonly index: number
  readonly term: number
  readonly command: Command
  readonly bytes: Uint8Array
}

export type LogRecord =
  | { readonly kind: 'entry'; readonly entry: DecodedEntry }
  /**
   * `lostIn`: the life in which the node found its disk gone, and with it what it had promised; 0: it never did. `promiseUs`: the longest time for
   * which a promise to elect nobody but the leader may still hold.
   */
  | {
      readonly kind: 'hard'
      readonly term: number
      readonly vote: EndpointId | null
      readonly lostIn: number
      readonly promiseUs: number
    }
  /** A lost disk, from earlier versions, which did not say in which life. */
  | { readonly kind: 'lost' }
  | { readonly kind: 'snapshot'; readonly note: SnapshotNote }

export function encodeHard(term: number, vote: EndpointId | null, promiseUs = 0, lostIn = 0): Uint8Array {
  if (lostIn === 0 && promiseUs === 0) return encode(['hard', term, vote])
  return encode(['hard', term, vote, lostIn, promiseUs])
}

/** The log and the disk copy its bytes. */
export function encodeEntry(index: number, term: number, command: Command): DecodedEntry {
  return { index, term, command, bytes: encodeBriefly([index, term, command.kind, ...fields(command)]) }
}

function fields(command: Command): unknown[] {
  if (command.kind === 'noop') return []
  return command.kind === 'members' ? [...command.membership.data] : fieldsOf(command)
}

/** Null for bytes that are not a record of ours; the caller decides whether that is bad input or damage. */
export function decodeRecord(bytes: Uint8Array): LogRecord | null {
  const parts = decodeList(bytes)
  if (parts === null) return null
  if (parts[0] === 'lost') return { kind: 'lost' }
  if (parts[0] === 'hard') {
    const [, term, vote, lostIn = 0, promiseUs = 0] = parts
    const isWhole = [term, lostIn, promiseUs].every(isCount) && (vote === null || typeof vote === 'string')
    return isWhole ? ({ kind: 'hard', term, vote, lostIn, promiseUs } as LogRecord) : null
  }
  if (parts[0] === 'snapshot') {
    const note = readNote(parts.slice(1))
    return note === null ? null : { kind: 'snapshot', note }
  }
  const [index, term, kind] = parts
  if (!isCount(index) || index === 0 || !isCount(term) || term === 0) return null
  const command = decodeCommand(kind, parts.slice(3))
  return command === null ? null : { kind: 'entry', entry: { index, term, command, bytes } }
}

function decodeCommand(kind: unknown, rest: unknown[]): Command | null {
  if (kind === 'noop') return { kind }
  if (kind !== 'members') return readCommand(kind, rest)
  const membership = Membership.read(rest)
  return membership === null ? null : { kind, membership }
}
