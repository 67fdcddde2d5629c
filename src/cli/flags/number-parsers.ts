/** Parsers for numeric flag values. Each throws commander's InvalidArgumentError for a bad value. */
import { InvalidArgumentError } from 'commander'
import { MAX_NODES } from '../../language/setting-parser.ts'
import { ciSliceFromEnvironment } from '../../util/ci-environment.ts'
import { type CiSlice, parseCiSlice } from '../../util/ci-slice.ts'
import { MAX_SEED, MIN_SEED, parseSeed, parseSeedRange } from '../../util/seed-range.ts'

export function integerParser(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`expected a whole number from ${min} to ${max}.`)
    }
    return value
  }
}

export const parseNodeCount = integerParser(1, MAX_NODES)
export const parseJobCount = integerParser(1, 64)
export const parseRepeatCount = integerParser(1, 1_000_000)
export const parseSeedCount = integerParser(1, 20)

export function parseCiSliceFlag(text: string): CiSlice {
  const [isAuto, total] = /^auto(?:\/([1-9]\d{0,3}))?$/.exec(text) ?? []
  const slice = isAuto ? ciSliceFromEnvironment(process.env, total === undefined ? undefined : Number(total)) : parseCiSlice(text)
  if (slice === null)
    throw new InvalidArgumentError('expected a shard such as 2/5 (the second of five), or auto to read it from the CI system.')
  if (typeof slice === 'string') throw new InvalidArgumentError(slice)
  return slice
}

/** Validates a seed but keeps it as text, because the lab parses it like any other setting. */
export function parseSeedFlag(text: string): string {
  if (parseSeed(text) === null) throw new InvalidArgumentError(`expected a whole number from ${MIN_SEED} to ${MAX_SEED}.`)
  return text
}

export function parsePatienceFlag(text: string): number {
  const value = Number(text)
  if (!/^\d+(\.\d+)?$/.test(text) || value < 1 || value > 100) throw new InvalidArgumentError('expected a number from 1 to 100.')
  return value
}

export function parseSeedRangeFlag(text: string): string {
  if (text.split('..').some((end) => end !== '' && parseSeed(end) === null))
    throw new InvalidArgumentError(`a seed is a whole number from ${MIN_SEED} to ${MAX_SEED}, in plain digits. A range is A..B.`)
  if (parseSeedRange(text) === null)
    throw new InvalidArgumentError('expected a range of seeds with the smaller number first, such as 1..100.')
  return text
}
