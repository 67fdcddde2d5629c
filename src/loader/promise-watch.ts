/** Notices a user's function that leaves work for later, with `await` or `then`. No engine would run that work at the same moment. */
import { inspect } from 'node:util'
import { ProtocolMistake } from '../user-protocol/protocol-errors.ts'

const ADVICE =
  'Remove async, await and .then(): send a message or set a timer, and continue in its handler. To keep async code, use p.objectRole'

interface Created {
  readonly promise: Promise<unknown>
  /** The error to report. It is made when the promise is, so that its stack has the user's line. */
  readonly mistake: Error
  readonly isContinuation: boolean
}

/** The promises that the running call has created; null between calls. */
let created: Created[] | null = null
let isHooked = false

/** Runs a call, and throws ProtocolMistake if it waited for a promise or left a rejected one. */
export function refusingPromises<T>(call: () => T): T {
  // The hook slows down all promises of the thread, so it is installed only for a protocol that may use them.
  if (!isHooked) process.getBuiltinModule('node:v8').promiseHooks.onInit(notePromise)
  isHooked = true
  const outer = created
  const own: Created[] = []
  created = own
  try {
    const result = call()
    const late = own.find(({ isContinuation }) => isContinuation) ?? own.find(({ promise }) => isRejected(promise))
    if (late !== undefined) throw late.mistake
    return result
  } finally {
    created = null
    // The late work still runs, and usually fails. Without a handler for that rejection, Node would end the process.
    for (const { promise } of own) promise.catch(() => undefined)
    created = outer
  }
}

function notePromise(promise: Promise<unknown>, parent: Promise<unknown> | undefined): void {
  if (created === null) return
  const isContinuation = parent !== undefined
  const problem = isContinuation
    ? 'this code waits for a promise, so the rest would run after the handler has returned'
    : 'this async function or promise has an unhandled rejection'
  created.push({ promise, isContinuation, mistake: new ProtocolMistake(`${problem}. ${ADVICE}`) })
}

/** JavaScript has no synchronous way to read a promise's state, but Node's `inspect` prints it. */
function isRejected(promise: Promise<unknown>): boolean {
  return /^[^{]*\{\s*<rejected>/.test(inspect(promise, { depth: 0 }))
}
