/** Applies the `--app…` options of the command line to the application that a file describes. */

import type { Settings } from '../protocol/mode.ts'
import { PASS_ENV, uniteNames } from '../protocol/program-environment.ts'
import { isRecord, parseJson } from '../util/json-path.ts'
import { AppSpecError, appSpecOf } from './app-spec.ts'

export interface AppOverride {
  readonly name: string
  readonly value: string
  /** Whether an option gave it. Such a value may add to the earlier one, whereas that of a file replaces it. */
  readonly isOption?: boolean
}

const NONE = 'none'

/** Returns the overrides with their whole values. `described` holds the settings before them. */
export function resolveOverrides(described: Settings, overrides: readonly AppOverride[]): AppOverride[] {
  const values = new Map<string, string>()
  for (const { name, value, isOption = false } of overrides)
    if (name === PASS_ENV) values.set(name, uniteNames(values.get(name), value))
    else values.set(name, isOption ? merge(name, values.get(name) ?? described[name] ?? NONE, value) : value)
  return [...values].map(([name, value]) => ({ name, value }))
}

function merge(name: string, earlier: string, value: string): string {
  if (earlier === NONE || value === NONE) return value
  if (name === 'app-env') return mergeVariables(earlier, value)
  return name === 'app-write' || name === 'app-read' ? mergeRequest(earlier, value) : value
}

function mergeVariables(earlier: string, added: string): string {
  const variablesOf = (text: string): object | undefined => appSpecOf({ app: 'true', 'app-env': text })?.env
  try {
    return JSON.stringify({ ...variablesOf(earlier), ...variablesOf(added) })
  } catch (error) {
    // The validation of the settings reports the mistake.
    if (error instanceof AppSpecError) return added
    throw error
  }
}

/** A value with its own request stands alone, since the body and the statements of another request need not fit it. */
function mergeRequest(earlier: string, value: string): string {
  const added = parseJson(value)
  if (!isRecord(added) || 'request' in added || 'command' in added) return value
  const parsed = parseJson(earlier)
  const fields = isRecord(parsed) ? parsed : { request: earlier }
  const headers = isRecord(fields.headers) && isRecord(added.headers) && { headers: { ...fields.headers, ...added.headers } }
  return JSON.stringify({ ...fields, ...added, ...headers })
}
