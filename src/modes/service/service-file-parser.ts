/** Parses and validates a service file. docs/guides/service-file.md describes the format. */

import { readApp } from '../../application/app-yaml.ts'
import { hasOnlyNames, PASS_ENV, PASS_ENV_USAGE, uniteNames } from '../../protocol/program-environment.ts'
import { excerpt, type Field, readYaml, spellingHint } from '../../util/yaml-reader.ts'
import { readChaos, readFailoverTime, readRecoveryTime, readSurvives } from './chaos-reader.ts'
import { readClientOffer } from './client-operations.ts'
import { readHttpWorkload } from './http-workload-reader.ts'
import { NODE_KEYS, readNodes } from './role-reader.ts'
import { hasOneLeader, type ServiceNodes, type ServiceSpec } from './service-spec.ts'
import { readCommand } from './template-reader.ts'
import { NAME, NAME_RULE, optionalKeys } from './value-reader.ts'

export const SERVICE_KEYS = [
  ...['name', ...NODE_KEYS, 'roles', 'client-role', 'settings', PASS_ENV, 'app', 'version'],
  ...['client', 'operations', 'check', 'final-reads', 'write', 'read', 'survives', 'failover-time', 'recovery-time', 'chaos', 'fatal'],
]
const MAX_SETTINGS = 8
const MAX_FATAL_PATTERNS = 32
/** The settings of every service, and the keys of a lab's front matter. */
const TAKEN_SETTINGS = [
  ...['mode', 'nodes', 'seed', 'sync', 'preset', 'bug', 'bug-on', 'bin', 'keep-data', 'recovery-time', 'out-of-service', 'app'],
  ...['title', 'tags', 'limit', 'checks', 'language', 'latencies', 'zones', 'zone-delay', 'load-rate', PASS_ENV],
]

export interface ServiceNaming {
  /** The service's name if the file gives none. */
  readonly defaultName: string
  /** The names of the built-in modes, which a service cannot take. */
  readonly reservedNames: readonly string[]
}

/** Parses the text of a service file. Throws YamlFileError at the first mistake. */
export function parseServiceFile(text: string, naming: ServiceNaming): ServiceSpec {
  const root = readYaml(text)
  const fields = root.map('lines like ports: { client: 7001 } and start: [my-server, --listen, "{real}:{port.client}"]', SERVICE_KEYS)
  const optional = optionalKeys(fields)
  const settings = optional('settings', readSettings) ?? {}
  const { main, scopes, roles } = readNodes(root, fields, Object.keys(settings))
  const nodes = { ...main, ...(roles !== null && { roles }) }
  const client = optional('client', (field) => readCommand(field, scopes.client))
  const version = optional('version', (field) => readCommand(field, scopes.node))
  const { operations, checks } = readClientOffer(fields)
  const http = readHttpWorkload(fields)
  const survives = optional('survives', readSurvives)
  const failoverMs = optional('failover-time', readFailoverTime)
  const recoveryMs = optional('recovery-time', readRecoveryTime)
  const chaos = optional('chaos', readChaos)
  const fatal = optional('fatal', readFatalPatterns)
  const passEnv = optional(PASS_ENV, readPassedNames)
  return {
    name: optional('name', (field) => readName(field, naming)) ?? nameFromFile(naming),
    ...nodes,
    settings,
    ...(passEnv !== null && { passEnv }),
    finalReads: optional('final-reads', (field) => readFinalReads(field, nodes)) ?? 'all',
    ...(version !== null && { version }),
    client,
    operations: client === null ? [] : operations,
    checks: http === undefined ? checks : [],
    ...(http !== undefined && { http }),
    ...(survives !== null && { survives }),
    ...(failoverMs !== null && { failoverMs }),
    ...(recoveryMs !== null && { recoveryMs }),
    ...(chaos !== null && { chaos }),
    ...(fatal !== null && { fatal }),
    ...(fields.has('app') && { app: optional('app', readApp) ?? {} }),
  }
}

function readPassedNames(field: Field): string {
  const expected = 'the names of environment variables, such as [API_KEY, LICENCE]'
  const items = field.isList ? field.list(expected) : [field]
  for (const item of items) if (!hasOnlyNames(item.text(expected))) item.fail(PASS_ENV_USAGE)
  return uniteNames(...items.map((item) => item.text(expected)))
}

function readFatalPatterns(field: Field): string[] {
  const expected = `up to ${MAX_FATAL_PATTERNS} texts that a line of a log must not have, such as ["CRITICAL", "lost * entries"]`
  const items = field.isList ? field.list(expected) : [field]
  if (items.length > MAX_FATAL_PATTERNS) field.fail(`${field.label} takes ${expected}`)
  return items.map((item) => {
    const pattern = item.text(expected)
    if (!/[^\s*]/.test(pattern) || pattern.includes('\n')) item.fail(`${field.label} takes ${expected}`)
    // As a plain text, such a pattern would never match, and every lab would pass.
    if (/^\^|\.\*|\\[bdsw.]|\w\|\w|\(\?i\)/.test(pattern))
      item.fail(`${excerpt(pattern)} looks like a regular expression. Write each alternative as a plain text, with * for any characters`)
    return pattern
  })
}

function readName(field: Field, { reservedNames }: ServiceNaming): string {
  const name = field.text(NAME_RULE)
  if (!NAME.test(name)) field.fail(`the key "name" takes ${NAME_RULE}`)
  if (reservedNames.includes(name)) field.fail(`${name} is the name of a built-in mode. Choose another, such as my-${name}`)
  return name
}

function nameFromFile({ defaultName, reservedNames }: ServiceNaming): string {
  const name = defaultName.replace(/[^\w-]+/g, '-').slice(0, 29)
  return NAME.test(name) && !reservedNames.includes(name) ? name : `my-${name}`
}

function readFinalReads(field: Field, nodes: ServiceNodes): 'all' | 'leader' {
  const word = field.text('all or leader').toLowerCase()
  if (word === 'all') return word
  if (word !== 'leader')
    return field.fail(`${field.label} has the unknown value ${excerpt(word)}. ${spellingHint(word, ['all', 'leader'])}`)
  if (nodes.leader === null)
    field.fail(
      'final-reads is set to "leader", but the nodes that clients call have no leader probe. Add the key "leader", or set final-reads to all',
    )
  return hasOneLeader(nodes)
    ? word
    : field.fail('final-reads is set to "leader", but the service has several leaders. Set final-reads to all')
}

/** Reads the service's own settings. Each is a choice, so that a lab file or a flag cannot put arbitrary text into a command. */
function readSettings(field: Field): Record<string, string[]> {
  const expected = `1 to ${MAX_SETTINGS} names, each with its values, the default first: { write-concern: [majority, 1] }`
  const fields = field.map(expected)
  if (fields.size === 0 || fields.size > MAX_SETTINGS) field.fail(`the key "settings" takes ${expected}`)
  const entries = [...fields].map(([name, values]) => {
    if (!/^[a-z][a-z\d-]{0,31}$/.test(name))
      values.fail(`${excerpt(name)} cannot be the name of a setting. Use lower-case letters, digits and -`)
    if (TAKEN_SETTINGS.includes(name)) values.fail(`the lab has its own setting or flag ${name}. Choose another name, such as my-${name}`)
    const choices = values.list('a list of values, the default first, such as [majority, 1]').map((item) => {
      const value = item.text('a list of words')
      if (/^[a-z\d][a-z\d._-]{0,31}$/.test(value)) return value
      return item.fail(`${excerpt(value)} cannot be a value of ${name}. Use lower-case letters, digits, -, _ and .`)
    })
    return [name, [...new Set(choices)]]
  })
  return Object.fromEntries(entries)
}
