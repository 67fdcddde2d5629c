/** Commands of sharded mode: those that look at the map, and those that change it. */
import type { EndpointId } from '../../machine/contract.ts'
import { name as isName } from '../led/shapes.ts'
import type { ClusterCommandSpec, ClusterPort, ModeAnswer, ModeCommandSpec, Settings } from '../mode.ts'
import type { ControllerStatus } from './controller.ts'
import { controllerIds } from './controller-ids.ts'
import { isDirectory, placeOf } from './placement.ts'
import { whyNoMap } from './recovery.ts'
import { readOptions } from './settings.ts'
import { groupsOf, partAt, serversOf } from './shard-map.ts'
import { readController } from './view.ts'

/** Of several, the one that knows the newest map; null if none answers. */
async function newestMap(port: ClusterPort): Promise<ControllerStatus | null> {
  const answers = await Promise.all(controllerIds(port.settings).map((id) => port.inspect(id, { what: 'status' })))
  const known = answers.flatMap((answer) => readController(answer) ?? [])
  return known.reduce<ControllerStatus | null>((best, one) => (best === null || one.version > best.version ? one : best), null)
}

/** A directory has a part for each key. */
const MOST_RUNS = 32

/** `p0-p31 p40` */
function inRuns(parts: readonly string[]): string {
  const numbers = parts.map((id) => Number(id.slice(1))).sort((a, b) => a - b)
  const runs: [first: number, last: number][] = []
  for (const number of numbers) {
    const run = runs.at(-1)
    if (run?.[1] === number - 1) run[1] = number
    else runs.push([number, number])
  }
  const words = runs.map(([first, last]) => (first === last ? `p${first}` : `p${first}-p${last}`))
  const more = words.length - MOST_RUNS
  return more <= 0 ? words.join(' ') : `${words.slice(0, MOST_RUNS).join(' ')} and more`
}

function counted(count: number, word: string): string {
  return `${count} ${word}${count === 1 ? '' : 's'}`
}

const SILENT: ModeAnswer = { ok: false, code: 'no-controller', why: 'no controller answers, and only it knows the map' }

export const commands: readonly ModeCommandSpec[] = [
  {
    name: 'shards',
    usage: ['shards'],
    help: 'which group has which parts of the keys, and what moves now',
    examples: ['shards'],
    args: [],
    run: async (port) => {
      const status = await newestMap(port)
      if (status === null) return SILENT
      const { map, moving, waiting, waitsFor } = status
      if (waitsFor.length > 0) return { ok: false, code: 'no-map', why: whyNoMap(waitsFor) }
      const rows = map.groups.map((group) => {
        const parts = map.parts.filter((part) => part.group === group).map(({ id }) => id)
        return `${group}  ${String(parts.length).padStart(3)}  ${inRuns(parts)}`
      })
      const now = moving === null ? [] : [`moves  ${moving}${waiting === 0 ? '' : `, then ${waiting} more`}`]
      return {
        ok: true,
        lines: [`map ${map.version}: ${counted(map.parts.length, 'part')} in ${counted(map.groups.length, 'group')}`, ...rows, ...now],
      }
    },
  },
  {
    name: 'where',
    usage: ['where K'],
    help: 'the part and the group of a key',
    examples: ['where city'],
    args: [{ name: 'K', kind: 'key' }],
    run: async (port, { K }) => {
      const status = await newestMap(port)
      if (status === null) return SILENT
      const { placement } = readOptions(port.settings)
      if (status.waitsFor.length > 0) return { ok: false, code: 'no-map', why: whyNoMap(status.waitsFor) }
      const part = partAt(status.map, placeOf(String(K), placement))
      const why = isDirectory(placement)
        ? `the directory does not know ${K}: it gets a place when it is first written`
        : `no part has ${K} yet`
      return part === null ? { ok: false, code: 'no-part', why } : { ok: true, lines: [`${K} is in ${part.id}, which ${part.group} has`] }
    },
  },
]

/** Groups are numbered without gaps, so only the next one is started. A group that a killed lab left incomplete gets its missing servers. */
function missingServers(group: string, nodes: readonly EndpointId[], settings: Settings): readonly EndpointId[] {
  const { replicas } = readOptions(settings)
  const groups = [...groupsOf(nodes, replicas).keys()]
  const isPossible = groups.includes(group) || group === `g${groups.length + 1}`
  return isPossible ? serversOf(group, replicas).filter((id) => !nodes.includes(id)) : []
}

/** The controller ignores a message with an empty or overlong word as junk, so its client would wait for the timeout. */
function whyUnsendable({ usage, words: wanted = [] }: ClusterCommandSpec, words: readonly string[]): string | null {
  const at = words.findIndex((word) => !isName(word))
  if (at === -1) return null
  return `${usage[0]} needs ${wanted[at]}, not ${words[at] === '' ? 'an empty text' : 'a text of more than 128 characters'}`
}

const ORDERS: readonly ClusterCommandSpec[] = [
  {
    name: 'move',
    words: ['a part like p7', 'a group like g2'],
    usage: ['move P G'],
    help: 'gives a part of the keys to another group, while clients go on',
    examples: ['move p7 g2'],
    done: (part, group) => `${group} has ${part}`,
  },
  {
    name: 'grow',
    alias: { command: 'add', like: /^g[1-9]\d*$/ },
    words: ['a group like g3'],
    usage: ['grow G'],
    help: 'a group that has no keys yet gets its share; the servers of a new group are started',
    examples: ['grow g3'],
    newServers: missingServers,
    done: (group) => `${group} has its share`,
  },
  {
    name: 'drain',
    words: ['a group like g1'],
    usage: ['drain G'],
    help: 'a group gives all its keys to the others',
    examples: ['drain g1'],
    done: (group) => `${group} has no keys any more`,
  },
  {
    name: 'split',
    words: ['a part like p7', 'the first key or place of the new part'],
    usage: ['split P AT'],
    help: 'cuts a part in two, so that one half can move',
    examples: ['split p10 k3'],
    done: (part, at) => `${part} ends before ${at}`,
  },
  {
    name: 'merge',
    words: ['a part like p7', 'the part beside it'],
    usage: ['merge P Q'],
    help: 'two parts that lie side by side in one group become one',
    examples: ['merge p7 p8'],
    done: (one, other) => `${one} and ${other} are one part`,
  },
]

export const clusterCommands: readonly ClusterCommandSpec[] = ORDERS.map((spec) => ({
  ...spec,
  refuse: (words) => whyUnsendable(spec, words),
}))
