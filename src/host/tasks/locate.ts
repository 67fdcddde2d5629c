/** Finds the place in the user's code, as `file:line`, that an error message should name. */
import { dirname, isAbsolute } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'
import { shownPath } from './user-files.ts'

const OWN_FOLDER = dirname(fileURLToPath(import.meta.url))
/** `at name (file:///a/b.ts:2:7)`, `at /a/b.js:2:7`, or the `file:///a/b.ts:2` above the stack of a failed import */
const FRAME = /^(?: +at (?:async )?(?:[^(/]* \()?)?((?:file:\/\/)?\/.*?):(\d+)(?::\d+\)?)?$/gm

function place(script: string, line: number): string | null {
  const path = script.startsWith('file:') ? fileURLToPath(script) : script
  return isAbsolute(path) && dirname(path) !== OWN_FOLDER && !path.includes('/node_modules/') ? `${shownPath(path)}:${line}` : null
}

/** The innermost frame of the user's own. Null if there is none, or what was thrown has no stack. */
export function whereThrown(error: unknown): string | null {
  const frames = error instanceof Error ? [...String(error.stack).matchAll(FRAME)] : []
  return frames.map(([, script = '', line]) => place(script, Number(line))).find((found) => found !== null) ?? null
}

interface Location {
  readonly scriptId: string
  readonly lineNumber: number
}

/** Where a function begins. Only V8's inspector knows that; the session is inside this thread and opens no port. */
export async function whereDefined(target: unknown): Promise<string | null> {
  if (!process.features.inspector) return null
  const { Session } = await import('node:inspector/promises')
  const session = new Session()
  const scripts = new Map<string, string>()
  session.connect()
  try {
    session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params.url))
    await session.post('Debugger.enable')
    Reflect.set(globalThis, 'splitbrainLocated', target)
    const { objectId = '' } = (await session.post('Runtime.evaluate', { expression: 'splitbrainLocated' })).result
    const { internalProperties = [] } = await session.post('Runtime.getProperties', { objectId })
    const location = internalProperties.find(({ name }) => name === '[[FunctionLocation]]')?.value?.value as Location | undefined
    return location === undefined ? null : place(scripts.get(location.scriptId) ?? '', location.lineNumber + 1)
  } finally {
    Reflect.deleteProperty(globalThis, 'splitbrainLocated')
    session.disconnect()
  }
}

/** A failure is kept in the coordinator's table, which has room for a short text only. */
const MAX_MESSAGE_CHARACTERS = 600

/** The message of whatever the user's code threw, which may be null or a plain object, followed by the places that are known. */
export function explain(thrown: unknown, ...places: readonly (string | null)[]): string {
  const isError = thrown instanceof Error
  const full = isError ? String(thrown.message) || thrown.name : typeof thrown === 'string' ? thrown : `${inspect(thrown)} was thrown`
  const message = (full.length > MAX_MESSAGE_CHARACTERS ? `${full.slice(0, MAX_MESSAGE_CHARACTERS)}…` : full).replace(/\s*\n\s*/g, ' ')
  const known = places.filter((one) => one !== null)
  return known.length === 0 ? message : `${message} (${known.join(', ')})`
}
