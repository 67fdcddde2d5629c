/**
 * What stands in a server's `log` stream, one record after the other: entries, role maps, and the store as a whole, in chunks. Entries are
 * encoded once: the record's bytes are those that the others get. The monitor has records of its own, role maps with who is whole.
 */
import { decodeList, encode } from '../../machine/codec.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { type ClientCommand, fieldsOf, readCommand } from '../led/command.ts'
import { isCount, node } from '../led/shapes.ts'
import { type Began, MOST_EPOCHS } from './epochs.ts'
import { isRoleMap, type RoleMap } from './role-map.ts'

export interface Entry {
  readonly index: number
  readonly epoch: number
  readonly command: ClientCommand
  readonly bytes: Uint8Array
}

/** What a store came to up to an entry. Two copies of which this is equal are the same. */
export interface About {
  readonly index: number
  /** Of the log up to there. */
  readonly epochs: readonly Began[]
  readonly digest: string
  readonly chunks: number
  readonly bytes: number
  /** Over all chunks. */
  readonly hash: string
}

export type ServerRecord =
  | { readonly kind: 'entry'; readonly entry: Entry }
  /** `lost`: the server has lost its disk, and nobody has taken note of that yet. */
  | { readonly kind: 'map'; readonly map: RoleMap; readonly lost: boolean }
  | { readonly kind: 'chunk'; readonly series: number; readonly bytes: Uint8Array }
  /** The primary has told clients that their writes up to this entry are done, though no backup needed to have them. */
  | { readonly kind: 'answered'; readonly index: number }
  /** From here on the chunks of this series count. `foreign`: they came from a primary, and no entry before this record counts. */
  | { readonly kind: 'state'; readonly series: number; readonly about: About; readonly foreign: boolean }

export function encodeEntry(index: number, epoch: number, command: ClientCommand): Entry {
  return { index, epoch, command, bytes: encode([index, epoch, command.kind, ...fieldsOf(command)]) }
}

export function encodeMap(map: RoleMap, lost: boolean): Uint8Array {
  return encode(['map', map, lost])
}

export function encodeAnswered(index: number): Uint8Array {
  return encode(['answered', index])
}

export function encodeChunk(series: number, bytes: Uint8Array): Uint8Array {
  return encode(['chunk', series, bytes])
}

export function encodeState(series: number, about: About, foreign: boolean): Uint8Array {
  return encode(['state', series, about, foreign])
}

/** Null for bytes that are no entry. */
export function decodeEntry(bytes: Uint8Array): Entry | null {
  const parts = decodeList(bytes)
  return parts === null ? null : entryOf(parts, bytes)
}

function entryOf([index, epoch, kind, ...fields]: readonly unknown[], bytes: Uint8Array): Entry | null {
  if (!isCount(index) || index === 0 || !isCount(epoch) || epoch === 0) return null
  const command = readCommand(kind, fields)
  return command === null ? null : { index, epoch, command, bytes }
}

/** Null for bytes that are not a record of ours. */
export function decodeRecord(bytes: Uint8Array): ServerRecord | null {
  const parts = decodeList(bytes)
  if (parts === null) return null
  const [name, first, second, third] = parts
  if (name === 'map') return isRoleMap(first) ? { kind: 'map', map: first, lost: second === true } : null
  if (name === 'answered') return isCount(first) ? { kind: 'answered', index: first } : null
  if (name === 'chunk') return isCount(first) && second instanceof Uint8Array ? { kind: 'chunk', series: first, bytes: second } : null
  if (name === 'state')
    return isCount(first) && isAbout(second) ? { kind: 'state', series: first, about: second, foreign: third === true } : null
  const entry = entryOf(parts, bytes)
  return entry === null ? null : { kind: 'entry', entry }
}

export function isAbout(value: unknown): value is About {
  if (typeof value !== 'object' || value === null) return false
  const { index, epochs, digest, chunks, bytes, hash } = value as Partial<Record<keyof About, unknown>>
  const began = (one: unknown): boolean => Array.isArray(one) && one.length === 2 && one.every(isCount)
  return (
    [index, chunks, bytes].every(isCount) &&
    [digest, hash].every((text) => typeof text === 'string' && text.length === 16) &&
    Array.isArray(epochs) &&
    epochs.length <= MOST_EPOCHS &&
    epochs.every(began)
  )
}

/** What the monitor keeps, as text. `whole`: those that have every write that was ever answered. */
export interface Appointment {
  readonly map: RoleMap
  readonly whole: readonly EndpointId[]
  /** No lease that may be running is longer than this. Records of earlier versions lack it. */
  readonly leaseUs?: number
}

export function writeAppointment({ map, whole, leaseUs }: Appointment): string {
  return JSON.stringify([map, whole, leaseUs])
}

/** Null for anything else. */
export function readAppointment(text: string | null): Appointment | null {
  const [map, whole, leaseUs] = text === null ? [] : (JSON.parse(text) as unknown[])
  if (!isRoleMap(map) || !Array.isArray(whole) || !whole.every(node)) return null
  return isCount(leaseUs) ? { map, whole, leaseUs } : { map, whole }
}
