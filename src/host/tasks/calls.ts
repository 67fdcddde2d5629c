/** Calls a job's map and reduce, which may be async or generators, and checks what they return. */
import type { EncodedGroup } from '../../modes/mapreduce/functions.ts'
import { BadOutput, decodeValues, describe, encodeKey, encodeValue, preview, typeTag } from '../../modes/mapreduce/values.ts'
import { explain, whereDefined, whereThrown } from './locate.ts'
import type { UserFunctions } from './own-functions.ts'

/** Takes a pair. A promise means that map must wait, because the pairs are being written to disk. */
export type Emit = (key: string, value: unknown) => Promise<void> | undefined

/** An error that already names its place, and passes unchanged through the call of map during which it occurred. */
export class TaskFailure extends Error {}

const PAIRS = 'It must return a list of pairs, such as [[key, value]], or yield each pair'

/** Emits the pairs of one line. The result is a promise only if something has to be awaited: most lines need no turn of the event loop. */
export function mapLine(functions: UserFunctions, line: string, emit: Emit): Promise<void> | undefined {
  const returned = functions.map(line)
  return isThenable(returned)
    ? Promise.resolve(returned).then((pairs) => emitAll(functions, pairs, emit))
    : emitAll(functions, returned, emit)
}

function emitAll({ map }: UserFunctions, pairs: unknown, emit: Emit): Promise<void> | undefined {
  if (pairs === undefined && lacksReturn(map)) throw new BadOutput(`nothing, because it has no return. ${PAIRS}`)
  // A bare `return`, and `condition && pairs`, skip the line.
  if (!pairs) return undefined
  if (typeof pairs === 'object' && Symbol.iterator in pairs) {
    const iterator = (pairs as Iterable<unknown>)[Symbol.iterator]()
    for (let next = iterator.next(); next.done !== true; next = iterator.next()) {
      const pause = emitPair(next.value, emit)
      if (pause !== undefined) return pause.then(() => emitRest({ [Symbol.iterator]: () => iterator }, emit))
    }
    return undefined
  }
  if (typeof pairs === 'object' && Symbol.asyncIterator in pairs) return emitRest(pairs as AsyncIterable<unknown>, emit)
  throw new BadOutput(`${describe(pairs)}. ${PAIRS}`)
}

async function emitRest(pairs: Iterable<unknown> | AsyncIterable<unknown>, emit: Emit): Promise<void> {
  for await (const pair of pairs) await emitPair(pair, emit)
}

function emitPair(pair: unknown, emit: Emit): Promise<void> | undefined {
  if (!Array.isArray(pair) || pair.length !== 2) throw new BadOutput(`${describe(pair)} in place of a pair. ${PAIRS}`)
  return emit(encodeKey(pair[0]), pair[1])
}

/** A function with a block for its body and no `return` in it cannot make a pair for any line. */
function lacksReturn(map: UserFunctions['map']): boolean {
  const source = String(map)
  return source.endsWith('}') && !/\breturn\b|\[native code\]/.test(source)
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as { readonly then?: unknown } | null | undefined)?.then === 'function'
}

/** Reduces the values of one key, and encodes the result. Throws a TaskFailure. */
export async function reduceKey(
  functions: UserFunctions,
  key: string,
  values: unknown[],
  encode: (value: unknown) => string,
): Promise<string> {
  try {
    let result = functions.reduce(key, values)
    if (isThenable(result)) result = await result
    if (typeof result === 'object' && typeTag(result).endsWith('Generator')) result = await onlyItem(result as AsyncIterable<unknown>)
    if (result === undefined) throw new BadOutput('nothing. It must return a value for each key; use null for "no value"')
    return encode(result)
  } catch (error) {
    throw await failure(functions, 'reduce', error, `key ${preview(key)}`)
  }
}

async function onlyItem(generator: AsyncIterable<unknown>): Promise<unknown> {
  const items: unknown[] = []
  for await (const item of generator)
    if (items.push(item) > 1) throw new BadOutput('several values with yield. A key has one result: return a list')
  return items[0]
}

/**
 * The values of a key as one, for `combine=on`. The reduce task will reduce that value again, so doing this must not change it. `verify` tests that,
 * which exposes a reduce that counts its values or wraps them.
 */
export async function combineGroup(functions: UserFunctions, [key, values]: EncodedGroup, verify: boolean): Promise<EncodedGroup> {
  const once = await reduceKey(functions, key, decodeValues(values), encodeValue)
  const twice = verify ? await reduceKey(functions, key, decodeValues([once]), encodeValue) : once
  if (twice === once) return [key, [once]]
  const why = `${preview(twice)} for its own result ${preview(once)}, so it cannot be done in steps. Leave out combine=on`
  throw await failure(functions, 'reduce', new BadOutput(why), `key ${preview(key)}`)
}

/** Says what went wrong in a call, at which line of the user's code, and for which input. */
export async function failure(functions: UserFunctions, name: keyof UserFunctions, error: unknown, input: string): Promise<TaskFailure> {
  if (error instanceof TaskFailure) return error
  const isOutput = error instanceof BadOutput
  const place = (isOutput ? null : whereThrown(error)) ?? (await whereDefined(functions[name]))
  return new TaskFailure(explain(isOutput ? `${name} returned ${error.message}` : error, place, input))
}
