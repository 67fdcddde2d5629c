/**
 * The Lua scripts for the operations that no single Redis command performs as `KvStore` does. Redis runs a script atomically. Each script
 * returns a status (`ok`, `conflict`, `not-a-number` or `too-large`) and a value.
 *
 * The first line `#!lua` declares that a script may write. A server that takes no writes then refuses the script before it runs, so a
 * replica never answers `conflict` from its stale copy.
 */
import { MAX_VALUE_BYTES } from '../../../protocol/size-limits.ts'
import { DECIMAL_PLACES, MAX_DECIMAL_CHARS } from '../../../util/decimal.ts'

/** Takes the expected and the new value, each encoded by `encodeOptional`. */
export const CAS_SCRIPT = `#!lua
local before = redis.call('GET', KEYS[1])
if ARGV[1] ~= (before and '=' .. before or '') then return {'conflict', before} end
if ARGV[2] == '' then redis.call('DEL', KEYS[1]) else redis.call('SET', KEYS[1], ARGV[2]:sub(2)) end
return {'ok', false}`

/** Encodes an argument of CAS_SCRIPT so that an absent value differs from the empty text. */
export function encodeOptional(value: string | null): string {
  return value === null ? '' : `=${value}`
}

/** APPEND alone returns only the new length, and has no limit on the value's size. */
export const APPEND_SCRIPT = `#!lua
if redis.call('STRLEN', KEYS[1]) + #ARGV[1] > ${MAX_VALUE_BYTES} then return {'too-large', false} end
redis.call('APPEND', KEYS[1], ARGV[1])
return {'ok', redis.call('GET', KEYS[1])}`

/** Adds digit by digit, with the results of `computeDecimal`. INCRBY takes only 64-bit integers, and INCRBYFLOAT is not exact. */
export const ADD_SCRIPT = `#!lua
local function parse(text)
  local sign, whole, fraction = text:match('^([+-]?)(%d+)%.(%d+)$')
  if not sign then sign, whole, fraction = text:match('^([+-]?)(%d+)(%d*)$') end
  return sign and #text <= ${MAX_DECIMAL_CHARS} and {negative = sign == '-', whole = whole, fraction = fraction}
end
local a, b = parse(redis.call('GET', KEYS[1]) or '0'), parse(ARGV[1])
if not (a and b) then return {'not-a-number', false} end

local width = math.max(#a.whole, #b.whole) + 1
local places = math.max(#a.fraction, #b.fraction, ${DECIMAL_PLACES + 1})
for _, n in ipairs({a, b}) do n.digits = ('0'):rep(width - #n.whole) .. n.whole .. n.fraction .. ('0'):rep(places - #n.fraction) end
if a.digits < b.digits then a, b = b, a end

-- Adding 5 in the first place that is cut off rounds half up.
local lastKept = width + ${DECIMAL_PLACES}
local direction, carry, sum = a.negative == b.negative and 1 or -1, 0, {}
for i = width + places, 1, -1 do
  local digit = a.digits:sub(i, i) + direction * b.digits:sub(i, i) + carry + (i == lastKept + 1 and 5 or 0)
  sum[i], carry = digit % 10, math.floor(digit / 10)
end

local whole = table.concat(sum, '', 1, width):match('^0*(%d+)$')
local fraction = table.concat(sum, '', width + 1, lastKept):match('^(%d-)0*$')
local after = fraction == '' and whole or whole .. '.' .. fraction
if a.negative and after ~= '0' then after = '-' .. after end
if #after > ${MAX_DECIMAL_CHARS} then return {'too-large', false} end
redis.call('SET', KEYS[1], after)
return {'ok', after}`

/** A write that is replicated like any other, but leaves no key for an application to find. */
export const PROBE_SCRIPT = `
redis.call('SET', KEYS[1], '')
redis.call('DEL', KEYS[1])
return {'ok', false}`
