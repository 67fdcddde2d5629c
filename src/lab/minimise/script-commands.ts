/** Writes a script as commands. It names nodes by role where the script asks for that, and leaves out clients that send nothing. */
import { initialNodeIds, isClient, isNode } from '../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import { formatDuration } from '../../util/units.ts'
import { hasLoad, type Line, type Script } from './script.ts'
import { ENDS, endpointsIn, faultsInForce, renamed, wordOf } from './steps.ts'

export interface Command {
  readonly text: string
  /** Whether any answer is right. A corrected system may refuse a request that the faulty one serves. */
  readonly mayFail: boolean
}

interface Cluster {
  readonly mode: Mode
  readonly settings: Settings
}

/** The undo of all faults of a kind, which needs no node's name. */
const UNDO_ALL: Readonly<Record<string, string>> = {
  restart: 'restart dead',
  wake: 'wake asleep',
  heal: 'heal',
  link: 'link clear',
  disk: 'disk all ok',
  clock: 'clock all ok',
}
const SEPARATOR = / (?:\||->) /

/** Returns null if a fault has lost all clients of one of its sides. */
export function commandsOf(script: Script, cluster: Cluster): Command[] | null {
  const nodes = initialNodeIds(cluster.mode, Number(cluster.settings.nodes), cluster.settings)
  const changesMembers = script.lines.some((line) => /^(?:join|leave|remove|grow|add g\d)/.test(line.text))
  const clientName = clientNames(script)
  const valueName = numbering('v')
  const texts = script.lines.map((line, at) => {
    if (line.kind === 'request') return requestText(line, clientName).replace(/\bl\d+\.\d+\.\d+/g, valueName)
    const text = line.kind === 'undo' ? undoText(line, script.lines.slice(0, at)) : line.text
    const withClients = line.kind === 'load' ? text : renamed(text, (id) => (isClient(id) ? clientName(id) : id))
    return changesMembers && !script.usesRoles ? withClients : withRest(withClients, nodes, line)
  })
  if (texts.some((text) => /^\w+ (?:\||->) |(?:\||->)(?:$| \S+=)/.test(text))) return null
  const named = script.usesRoles ? withRoles(texts, script.lines, cluster.mode, nodes) : texts.map((text) => [text])
  const waitOf = (ms: number): Command[] => (ms > 0 ? [{ text: `wait ${formatDuration(ms)}`, mayFail: false }] : [])
  const commands = script.lines.flatMap((line, at) => {
    const mayFail =
      line.kind === 'request' || (line.kind !== 'load' && !/^(?:let|always|set|recover)\b/.test(line.text) && isOperator(line))
    const [lets, text] = [named[at]?.slice(0, -1) ?? [], named[at]?.at(-1)]
    const own = { text: line.isBackground ? `${text} &` : `${text}`, mayFail }
    return [...(at === 0 ? [] : waitOf(line.pauseMs)), ...lets.map((one) => ({ text: one, mayFail: false })), own]
  })
  return [...commands, ...waitOf(script.tailMs)]
}

function isOperator(line: Line): boolean {
  return line.kind === 'action' || ['join', 'leave'].includes(wordOf(line))
}

function numbering(prefix: string): (word: string) => string {
  const names = new Map<string, string>()
  return (word) => names.get(word) ?? (names.set(word, `${prefix}${names.size + 1}`).get(word) as string)
}

/** The load's clients keep their ids while a load runs. Otherwise those with a request become c1, c2 and so on, and the others go. */
function clientNames(script: Script): (id: EndpointId) => string {
  const typed = script.lines.flatMap(({ kind, text }) => (kind === 'request' ? (text.match(/(?<= as=)c\d+/) ?? []) : []))
  const senders = [...new Set(script.lines.flatMap(({ client }) => client ?? []))]
  const free = Array.from({ length: senders.length + typed.length }, (_, at) => `c${at + 1}`).filter((id) => !typed.includes(id))
  const loadSize = Math.max(...script.lines.map(({ kind, text }) => (kind === 'load' ? Number(/clients=(\d+)/.exec(text)?.[1] ?? 3) : 0)))
  return (id) => {
    if (!id.startsWith('l')) return id === 'c0' || typed.includes(id) ? id : ''
    return hasLoad(script) ? (Number(id.slice(1)) <= loadSize ? id : '') : (free[senders.indexOf(id)] ?? '')
  }
}

function requestText({ text, client, via, timeoutMs }: Line, clientName: (id: EndpointId) => string): string {
  const options = [client && `as=${clientName(client)}`, via && `via=${via}`, timeoutMs && `timeout=${formatDuration(timeoutMs)}`]
  return [text, ...options.filter(Boolean)].join(' ')
}

function undoText(undo: Line, before: readonly Line[]): string {
  const ofKind = faultsInForce(before).filter((fault) => ENDS[wordOf(undo)]?.includes(wordOf(fault)))
  const isOfAll = ofKind.every((fault) => undo.undoes?.includes(fault.id) && endpointsIn(fault.text).every((id) => isUndone(undo, id)))
  const isAsleep = wordOf(undo) === 'restart' && ofKind.some((fault) => wordOf(fault) === 'sleep')
  return (isOfAll && !isAsleep && ofKind.length > 0 ? UNDO_ALL[wordOf(undo)] : undefined) ?? undo.text
}

function isUndone({ text }: Line, id: EndpointId): boolean {
  return endpointsIn(text).includes(id) || endpointsIn(text).length === 0
}

/** Writes `all` for a side with every node, and `rest` for the largest side of a command that places every node. */
function withRest(text: string, nodes: readonly EndpointId[], { kind }: Line): string {
  if (kind === 'load') return text
  const sides = text.split(SEPARATOR).map((side) => endpointsIn(side).filter(isNode))
  const largest = sides.reduce((most, side) => (side.length >= most.length ? side : most))
  const placesAll = nodes.every((id) => sides.flat().includes(id)) && sides.flat().every((id) => nodes.includes(id))
  const words = sides.map((side) => (side.length === nodes.length ? 'all' : side === largest && side.length > 1 ? 'rest' : null))
  if (!placesAll || (words.includes('all') && words.includes('rest'))) return text
  const separators = text.match(new RegExp(SEPARATOR, 'g')) ?? []
  const rewritten = text.split(SEPARATOR).map((side, at) => {
    const word = words[at]
    return word == null ? side : renamed(side, (id) => (id === sides[at]?.[0] ? word : isNode(id) ? '' : id))
  })
  return rewritten.map((side, at) => side + (separators[at] ?? '')).join('')
}

/**
 * Replaces the ids of nodes by their roles at their first mention. Nodes that always appear together form one set. A set that is
 * mentioned again gets a variable. Returns each command after the `let` commands that it needs.
 */
function withRoles(texts: readonly string[], lines: readonly Line[], mode: Mode, nodes: readonly EndpointId[]): string[][] {
  const { lead, follow, followAll } = leaderLabelsOf(mode)
  const findMentions = (id: EndpointId): string[] =>
    texts.flatMap((text, at) => {
      const sides = lines[at]?.kind === 'request' ? [/ via=\S+/.exec(text)?.[0] ?? ''] : text.split(SEPARATOR)
      return sides.flatMap((side, place) => (side.split(/[ =]/).includes(id) ? `${at}.${place}` : []))
    })
  const mentions = new Map(nodes.map((id) => [id, findMentions(id)]))
  const mentionsOf = (id: EndpointId): readonly string[] => mentions.get(id) ?? []
  const isFree = (name: string): boolean => !texts.some((text) => text.startsWith(`let ${name} `))
  const variables = { [lead]: ['old', 'next', 'third'].filter(isFree), [follow]: ['other', 'another'].filter(isFree) }
  const names = new Map<EndpointId, string>()
  return texts.map((text, at) => {
    const lets: string[] = []
    for (const id of nodes.filter((node) => mentionsOf(node)[0]?.startsWith(`${at}.`))) {
      if (names.has(id)) continue
      const leader = lines[at]?.leader
      const set = id === leader ? [id] : nodes.filter((node) => node !== leader && mentionsOf(node).join() === mentionsOf(id).join())
      const role = id === leader ? lead : set.length === 1 ? follow : `${followAll}(${set.length})`
      const variable = mentionsOf(id).length > 1 ? (variables[id === leader ? lead : follow]?.shift() ?? `node${id.slice(1)}`) : null
      if (variable !== null) lets.push(`let ${variable} = ${role}`)
      for (const member of set) names.set(member, member !== id ? '' : variable === null ? role : `$${variable}`)
    }
    const nameOf = (id: EndpointId): string => names.get(id) ?? id
    return [...lets, lines[at]?.kind === 'request' ? text.replace(/(?<= via=)\S+/, nameOf) : renamed(text, nameOf)]
  })
}
