/** Reads the templates of a service file, and checks that each uses only the placeholders that have a value where it stands. */
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import { placeholdersIn } from '../../util/placeholders.ts'
import { excerpt, type Field, spellingHint } from '../../util/yaml-reader.ts'
import { type CommandTemplate, MAX_SERVICE_NODES } from './service-spec.ts'

/** The placeholders that a template may use, and the reasons why it may not use certain others. */
export interface Scope {
  readonly names: readonly string[]
  /** Further placeholders, which would make the list in an error too long. */
  readonly unlisted?: readonly string[]
  readonly refusals: ReadonlyMap<string, string>
}

export type Scopes = Readonly<Record<'node' | 'action' | 'entry' | 'client', Scope>>

export interface Vocabulary {
  readonly portNames: readonly string[]
  readonly settingNames: readonly string[]
  /** Whether the file has the key `roles`. */
  readonly hasRoles: boolean
  /** Whether some role has a leader probe. */
  readonly hasLeaders: boolean
  /** For each list, such as `peers` or `members.router`, whether the file has its template. */
  readonly lists: ReadonlyMap<string, boolean>
}

/** Returns the placeholders of a node's own templates, of an action, of an entry of `peers` or `members`, and of the client's command. */
export function scopesOf({ portNames, settingNames, hasRoles, hasLeaders, lists }: Vocabulary): Scopes {
  const everywhere = ['nodes', 'password', ...portNames.map((name) => `port.${name}`), ...settingNames.map((name) => `setting.${name}`)]
  const identity = ['name', 'index', 'front', ...(hasRoles ? ['role'] : [])]
  const refuse = (names: readonly string[], why: (name: string) => string): [string, string][] => names.map((name) => [name, why(name)])
  const listsThat = (exist: boolean): string[] => [...lists.keys()].filter((name) => lists.get(name) === exist)
  const whyNoList = (name: string): string => {
    const [key, role] = name.split('.')
    const example = role === undefined ? `{port.${portNames.at(-1)}}` : '{port.NAME}'
    return `${role === undefined ? 'the file' : `the role ${role}`} has no key ${key}. Add one, as in ${key}: "{front}:${example}"`
  }
  const factsOf = (subject: string): string[] => ['name', 'index', 'real', 'front', 'dir'].map((fact) => `${subject}.${fact}`)
  const ofLeader = factsOf('leader')
  const ofActions = ['number', 'key', ...factsOf('other'), ...factsOf('n1')]
  const ofLaterNodes = nodeIds(MAX_SERVICE_NODES).slice(1).flatMap(factsOf)
  const node: Scope = {
    names: [...identity, 'real', 'dir', ...everywhere, ...listsThat(true)],
    refusals: new Map([
      ['pair', 'this placeholder is the address of another node. Use it only under the key "peers" or "members"'],
      ['addresses', 'this placeholder works only in the client command. Use {members}'],
      ...refuse(listsThat(false), whyNoList),
      ...refuse(
        [...ofActions, ...ofLeader, ...ofLaterNodes],
        () => 'this placeholder works only under the keys "actions", "leave" and "join"',
      ),
    ]),
  }
  return {
    node,
    action: {
      names: [...node.names, ...ofActions, ...(hasLeaders ? ofLeader : [])],
      unlisted: ofLaterNodes,
      refusals: new Map([...node.refusals, ...refuse(ofLeader, () => 'the lab cannot tell which node leads. Add the key "leader"')]),
    },
    entry: {
      names: [...identity, 'pair', ...everywhere],
      refusals: new Map([['real', 'nodes would connect to each other directly, so no network fault would affect them. Use {front}']]),
    },
    client: {
      names: [...everywhere, 'addresses', 'dir'],
      refusals: new Map(
        refuse(
          [...identity, 'real', 'pair', ...lists.keys()],
          () => 'a client belongs to no node. Each request names a node and its address, and {addresses} lists them all',
        ),
      ),
    },
  }
}

export function readTemplate(field: Field, { names, unlisted = [], refusals }: Scope, expected: string): string {
  const template = field.text(expected)
  const unknown = placeholdersIn(template).find(({ name }) => !names.includes(name) && !unlisted.includes(name))
  if (unknown === undefined) return template
  const [name, refusal] = [excerpt(unknown.name), refusals.get(unknown.name)]
  const hint = spellingHint(name, names, (known) => `{${known}}`)
  return field.fail(
    refusal === undefined
      ? `unknown placeholder {${name}} in ${field.label} (for the text itself, write {{${name}}}). ${hint}`
      : `{${name}} cannot be used in ${field.label}: ${refusal}`,
    field.lineOfOffset(unknown.offset),
  )
}

export function readCommand(field: Field, scope: Scope): CommandTemplate {
  const asList = (line: string): never => {
    const words = line.trim().split(/\s+/)
    const shown = words.slice(0, 4).map((word) => (/^[\w./=-]+$/.test(word) ? excerpt(word) : JSON.stringify(excerpt(word))))
    const list = `[${shown.join(', ')}${words.length > shown.length ? ', …' : ''}]`
    return field.fail(`${field.label} runs without a shell, so it takes a list with one item for each word: ${list}`)
  }
  if (field.isText) asList(field.text('a list'))
  const words = field
    .list('a program and its arguments, such as [my-server, --name, "{name}"]')
    .map((item) => readTemplate(item, scope, 'a list of texts. Put an item with a colon or a bracket in quotes'))
  const [program = ''] = words
  if (program.trim() === '') field.fail(`${field.label} must begin with the name of a program`)
  // A path may contain spaces, so only a bare name followed by a space, or a space followed by a flag, shows that commas are missing.
  if (/^[^\s/]+\s|\s--?\w/.test(program)) asList(words.join(' '))
  return words
}

export function readEnvironment(field: Field, scope: Scope): Record<string, string> {
  const entries = [...field.map('variables with their values, such as { LOG_LEVEL: debug }')].map(([name, value]) => {
    if (!/^[A-Za-z_][\w.-]*$/.test(name)) value.fail(`${excerpt(name)} cannot be the name of a variable. Write NAME: value`)
    return [name, readTemplate(value, scope, 'a text')]
  })
  return Object.fromEntries(entries)
}

export function readFiles(field: Field, scope: Scope): Record<string, string> {
  const entries = [...field.map('file names with their text, such as { server.conf: "bind {real}" }')].map(([path, value]) => {
    if (/[{}]/.test(path) || path.split('/').some((part) => ['', '.', '..'].includes(part)))
      value.fail(`${excerpt(path)} must be a plain path inside the data folder of the node, such as server.conf or conf/server.conf`)
    return [path, readTemplate(value, scope, 'the text of the file. Write | and then the lines, indented')]
  })
  return Object.fromEntries(entries)
}
