/** `node:assert` for a context. Node compares prototypes, and its own objects and promises belong to another context. */
import type Assert from 'node:assert'
import { replacing } from './replacing.ts'

/** Returns a version of a function for which the built-in classes of both contexts are the same. */
export type Comparing = <Compare extends CallableFunction>(compare: Compare) => Compare

type Attempt = Promise<unknown> | (() => Promise<unknown>)

const COMPARISONS = ['deepEqual', 'notDeepEqual', 'deepStrictEqual', 'notDeepStrictEqual', 'partialDeepStrictEqual']

function promiseOf(attempt: Attempt): Promise<unknown> {
  const promise = typeof attempt === 'function' ? attempt() : attempt
  if (typeof promise?.then === 'function') return promise
  const code = typeof attempt === 'function' ? 'ERR_INVALID_RETURN_VALUE' : 'ERR_INVALID_ARG_TYPE'
  throw Object.assign(new TypeError('Expected a promise, or a function that returns one'), { code })
}

/** Waits for the attempt, and returns a function that throws what it was rejected with, if anything. */
async function replayOf(attempt: Attempt): Promise<() => void> {
  const promise = promiseOf(attempt)
  try {
    await promise
    return () => {}
  } catch (error) {
    return () => {
      throw error
    }
  }
}

function membersOf(assert: typeof Assert, comparing: Comparing): Record<string, unknown> {
  const awaiting =
    (check: CallableFunction) =>
    async (attempt: Attempt, ...expected: unknown[]): Promise<void> =>
      check(await replayOf(attempt), ...expected)
  return {
    ...Object.fromEntries(COMPARISONS.filter((name) => name in assert).map((name) => [name, comparing(Reflect.get(assert, name))])),
    rejects: awaiting(assert.throws),
    doesNotReject: awaiting(assert.doesNotThrow),
  }
}

export function createAssertions(assert: typeof Assert, comparing: Comparing) {
  const strict = replacing(assert.strict, membersOf(assert.strict, comparing))
  return { assert: replacing(assert, { ...membersOf(assert, comparing), strict }), 'assert/strict': strict }
}
