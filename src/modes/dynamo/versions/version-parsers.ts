/** Validating parsers for the clocks, versions and copies in untrusted messages. Each returns undefined for malformed input. */
import { readCount, readFields, readList } from '../../../util/schema.ts'
import { readValue } from '../../shared/message-field-schemas.ts'
import { isNormalizedClock, normalizeContext } from './causal-context.ts'
import type { CausalContext, Dot, KeyCopy, ValueVersion, VectorClock } from './version-types.ts'

/**
 * Size limits meant only to reject garbage input. They are generous, because repairs can accumulate more siblings than clients may create.
 */
const MAX_ACTORS = 1_024
const MAX_DOTS = 8_192
const MAX_VERSIONS = 8_192

/** A shared immutable instance, since nearly every version has an empty clock. */
const EMPTY_CLOCK: VectorClock = {}

export function parseWriteId(raw: unknown): string | undefined {
  return typeof raw === 'string' && /^[a-z]\d{1,9}(\.\d{1,15}){1,3}$/.test(raw) ? raw : undefined
}

/** Parses an actor id such as `n4`, `n4.2` or `n4.2.1`. The pattern excludes property names like `__proto__`. */
export function parseActor(raw: unknown): string | undefined {
  return typeof raw === 'string' && /^[a-z]\d{1,9}(\.\d{1,9}){0,3}$/.test(raw) ? raw : undefined
}

function parseDot(raw: unknown): Dot | undefined {
  const fields = readFields(raw)
  const actor = parseActor(fields?.actor)
  const n = readCount(fields?.n)
  return actor === undefined || n === undefined || n === 0 ? undefined : { actor, n }
}

export function parseClock(raw: unknown): VectorClock | undefined {
  const fields = readFields(raw)
  if (fields === undefined) return undefined
  const names = Object.keys(fields)
  if (names.length > MAX_ACTORS) return undefined
  if (names.length === 0) return EMPTY_CLOCK
  const clock: Record<string, number> = {}
  for (const name of names) {
    const actor = parseActor(name)
    const n = readCount(fields[name])
    if (actor === undefined || n === undefined) return undefined
    if (n > 0) clock[actor] = n
  }
  return clock
}

/** Parses a causal context and normalises it, so that equal sets of events have equal digests. */
export function parseCausalContext(raw: unknown): CausalContext | undefined {
  const fields = readFields(raw)
  const clock = parseClock(fields?.clock)
  const dots = readList(fields?.dots, parseDot, MAX_DOTS)
  if (clock === undefined || dots === undefined) return undefined
  // Fast path: a context sent by a node is nearly always normalised already.
  return dots.length === 0 && isNormalizedClock(clock) ? { clock, dots } : normalizeContext(new Map(Object.entries(clock)), dots)
}

export function parseVersion(raw: unknown): ValueVersion | undefined {
  const fields = readFields(raw)
  if (fields === undefined) return undefined
  const dot = parseDot(fields.dot)
  const clock = parseClock(fields.clock)
  const op = parseWriteId(fields.op)
  const value = readValue(fields.value)
  const { wallMs } = fields
  if (dot === undefined || clock === undefined || op === undefined || value === undefined) return undefined
  return typeof wallMs === 'number' && Number.isFinite(wallMs) ? { dot, clock, value, op, wallMs } : undefined
}

export function parseCopy(raw: unknown): KeyCopy | undefined {
  const fields = readFields(raw)
  const seen = parseCausalContext(fields?.seen)
  const versions = readList(fields?.versions, parseVersion, MAX_VERSIONS)
  return seen === undefined || versions === undefined ? undefined : { seen, versions }
}
