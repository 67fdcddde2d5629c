/** Reads the keys of a service file that say what an operator does: `actions`, `leave` and `join`. */
import { NO_ACTIONS } from '../../protocol/mode-chaos.ts'
import { excerpt, type Field } from '../../util/yaml-reader.ts'
import type { ActionSpec, MemberChangeSpec, RoleSpec } from './service-spec.ts'
import { readCommand, type Scope } from './template-reader.ts'
import { optionalKeys, readWithin } from './value-reader.ts'

const MAX_ACTIONS = 16
const DEFAULT_WITHIN_MS = 30_000
const EXPECTED = 'a command, or { run: [./admin.sh, "{real}"], within: 1m }'
const RECOVERS = 'true, false, or a duration with its unit, such as 2m, of at most 10m'

export function readOperator(fields: ReadonlyMap<string, Field>, scope: Scope): Pick<RoleSpec, 'actions' | 'memberChanges'> {
  const optional = optionalKeys(fields)
  const actions = optional('actions', (field) => readActions(field, scope))
  const leave = optional('leave', (field) => readMemberChange(field, scope, []))
  const join = optional('join', (field) => readJoin(field, scope))
  if (join === null) fields.get('leave')?.fail('a node that has left must be able to return. Add the key "join"')
  if (leave === null) fields.get('join')?.fail('only a node that has left can join. Add the key "leave"')
  return { ...(actions && { actions }), ...(leave && join && { memberChanges: { leave, join } }) }
}

function readActions(field: Field, scope: Scope): Record<string, ActionSpec> {
  const expected = `1 to ${MAX_ACTIONS} names, each with its command, such as { compact: [./compact.sh, "{real}"] }`
  const fields = field.map(expected)
  if (fields.size === 0 || fields.size > MAX_ACTIONS) field.fail(`${field.label} takes ${expected}`)
  const entries = [...fields].map(([name, action]) => {
    if (name === 'leave' || name === 'join') action.fail(`${name} is a key of its own. Write it beside "actions"`)
    if (!/^[a-z][a-z\d-]{0,31}$/.test(name) || name === NO_ACTIONS)
      action.fail(`${excerpt(name)} cannot be the name of an action. Choose another, of lower-case letters, digits and -`)
    return [name, readNamedAction(action, scope)]
  })
  return Object.fromEntries(entries)
}

function readNamedAction(field: Field, scope: Scope): ActionSpec {
  const action = readAction(field, scope, ['overlap', 'recovers'])
  if (!field.hasKeys) return action
  const optional = optionalKeys(field.map(EXPECTED))
  const overlaps = optional(
    'overlap',
    (overlap) => booleanOf(overlap, 'true or false') ?? overlap.fail(`${overlap.label} takes true or false`),
  )
  const recovers = optional('recovers', (value) => booleanOf(value, RECOVERS) ?? readWithin(value, RECOVERS))
  return { ...action, ...(overlaps !== null && { overlaps }), ...(recovers !== null && { recovers }) }
}

/** Returns null for any other text than true or false. */
function booleanOf(field: Field, expected: string): boolean | null {
  const word = field.text(expected).toLowerCase()
  return word === 'true' || word === 'false' ? word === 'true' : null
}

export function readAction(field: Field, scope: Scope, furtherKeys: readonly string[]): ActionSpec {
  if (!field.hasKeys) return { command: readCommand(field, scope), withinMs: DEFAULT_WITHIN_MS }
  const optional = optionalKeys(field.map(EXPECTED, ['run', 'within', ...furtherKeys]))
  return {
    command: optional('run', (run) => readCommand(run, scope)) ?? field.fail(`${field.label} takes ${EXPECTED}`),
    withinMs: optional('within', readWithin) ?? DEFAULT_WITHIN_MS,
  }
}

function readJoin(field: Field, scope: Scope): MemberChangeSpec {
  const join = readMemberChange(field, scope, ['after-start'])
  const second = field.hasKeys ? field.map(EXPECTED).get('after-start') : undefined
  if (second === undefined) return join
  if (join.needsServer) second.fail('with after-start, the command of "run" comes before the start. Remove "while: running"')
  return { ...join, afterStart: { command: readCommand(second, scope), withinMs: join.withinMs } }
}

function readMemberChange(field: Field, scope: Scope, furtherKeys: readonly string[]): MemberChangeSpec {
  const action = readAction(field, scope, ['while', ...furtherKeys])
  const state = field.hasKeys ? field.map(EXPECTED).get('while') : undefined
  const word = state?.text('running or stopped').toLowerCase()
  if (word !== 'running' && word !== 'stopped') state?.fail(`${state.label} takes running or stopped`)
  return { ...action, needsServer: word === 'running' }
}
