/** Reads the keys of a service file that shape the rounds of `splitbrain chaos`: `survives`, `failover-time`, `recovery-time` and `chaos`. */
import {
  FAILOVER_TIME_MS,
  FAULT_KINDS,
  type FaultKind,
  parseRoundRate,
  ROUND_LIMITS,
  type RoundChoices,
} from '../../protocol/mode-chaos.ts'
import { formatDuration, parseDuration } from '../../util/units.ts'
import type { Field } from '../../util/yaml-reader.ts'
import { OPTIONAL_FAULTS, type ServiceChaos } from './service-spec.ts'
import { optionalKeys, readInteger, readWords } from './value-reader.ts'

const CHAOS_KEYS = ['faults', 'rate', 'clients', 'keys', 'length', 'damaged-files']
const RECOVERY_TIME_MS = { min: 100, max: 3_600_000 } as const

export function readSurvives(field: Field): FaultKind[] {
  return readWords(field, OPTIONAL_FAULTS) as FaultKind[]
}

export function readFailoverTime(field: Field): number {
  return readDuration(field, FAILOVER_TIME_MS.min, FAILOVER_TIME_MS.max)
}

export function readRecoveryTime(field: Field): number {
  return readDuration(field, RECOVERY_TIME_MS.min, RECOVERY_TIME_MS.max)
}

export function readChaos(field: Field): ServiceChaos {
  const optional = optionalKeys(field.map('keys such as { faults: [partition, kill], rate: 500/s }', CHAOS_KEYS))
  const choices: RoundChoices = {
    faults: optional('faults', readFaults) ?? undefined,
    rate: optional('rate', readRate) ?? undefined,
    clients: optional('clients', (count) => readInteger(count, 1, ROUND_LIMITS.maxClients)) ?? undefined,
    keys: optional('keys', (count) => readInteger(count, 1, ROUND_LIMITS.maxKeys)) ?? undefined,
    lengthMs: optional('length', (length) => readDuration(length, ROUND_LIMITS.minLengthMs, ROUND_LIMITS.maxLengthMs)) ?? undefined,
  }
  return { choices, damagedFiles: optional('damaged-files', readPattern) ?? undefined }
}

function readFaults(field: Field): FaultKind[] {
  const kinds = readWords(field, FAULT_KINDS) as FaultKind[]
  return kinds.length > 0 ? kinds : field.fail(`${field.label} needs a kind of fault, such as partition`)
}

function readRate(field: Field): number {
  const expected = `a rate of at least ${ROUND_LIMITS.minRate}/s, or max`
  return parseRoundRate(field.text(expected)) ?? field.fail(`${field.label} takes ${expected}`)
}

function readDuration(field: Field, minMs: number, maxMs: number): number {
  const expected = `a duration from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`
  const ms = parseDuration(field.text(expected)) ?? 0
  return ms >= minMs && ms <= maxMs ? ms : field.fail(`${field.label} takes ${expected}`)
}

function readPattern(field: Field): string {
  const expected = 'a pattern of files in the data folder, such as "*.wal"'
  const pattern = field.text(expected)
  const isInside = pattern !== '' && !pattern.startsWith('/') && !pattern.split('/').includes('..')
  return isInside ? pattern : field.fail(`${field.label} takes ${expected}`)
}
