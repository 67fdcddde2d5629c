/** The picture of NFS mode: the blocks of one file in the clients' caches, in the server's memory and on its disk. */
import type { Id, Picture, PictureArrow, PictureItem, PictureNode, World } from 'splitbrain/protocol'
import { type CachedBlock, cachedBlocks } from './cached-blocks.ts'
import { client } from './client.ts'
import type { CachedFile } from './client-state.ts'
import { type Blocks, formatBlocks, SERVER } from './messages.ts'
import { contentsOf, handleOf, type ServerState, server } from './server.ts'

const MAX_WORD_CHARS = 10
const LOOKS = { dirty: { style: 'warn', tentative: true }, unstable: { tentative: true }, old: { style: 'bad' }, safe: {} } as const

interface ServedFile {
  readonly name: string
  readonly onDisk: Blocks
  readonly contents: Blocks
  readonly isUnstable: boolean
  readonly changes: number
  readonly copies: readonly { id: Id; cached: CachedFile; blocks: CachedBlock[] }[]
}

const clip = (word: string): string => (word.length > MAX_WORD_CHARS ? `${word.slice(0, MAX_WORD_CHARS - 1)}…` : word)

/** After `disk:`, the word `empty` alone would say that the file is lost. */
const contentsText = (blocks: Blocks): string => (blocks.length === 0 ? 'an empty file' : formatBlocks(blocks))

/** Returns the file to draw. One with stale or uncommitted blocks comes first, and then the one with the most changes. */
function shownFile(world: World, host: ServerState): ServedFile | undefined {
  const files = host.disk.inodes.flatMap((inode, number): ServedFile[] => {
    if (inode.name === null) return []
    const contents = contentsOf(host, number)
    const copies = world.all(client).flatMap(({ id, memory }) => {
      const cached = memory.files.find(({ handle }) => handle === handleOf(number, inode))
      return cached === undefined ? [] : [{ id, cached, blocks: cachedBlocks(cached, contents) }]
    })
    const isUnstable = Object.keys(host.memory.unstable[number] ?? {}).length > 0
    return [{ name: inode.name, onDisk: inode.blocks, contents, isUnstable, changes: host.memory.changes[number] ?? 0, copies }]
  })
  const urgency = ({ copies }: ServedFile): number => Number(copies.some(({ blocks }) => blocks.some(({ state }) => state !== 'safe')))
  return files.sort((a, b) => urgency(b) - urgency(a) || b.changes - a.changes)[0]
}

function clientNode(id: Id, file: ServedFile | undefined): PictureNode {
  if (file === undefined) return { holds: [], commands: { 'Create a file': `create notes as=${id}` } }
  const copy = file.copies.find((candidate) => candidate.id === id)
  const verbs = copy?.cached.isOpen ? ['Read', 'Close'] : ['Open']
  return {
    label: copy && `${clip(file.name)}, ${copy.cached.isOpen ? 'open' : 'closed'}`,
    holds: copy?.blocks.map(({ value, state }) => ({ text: clip(value ?? '-'), ...LOOKS[state] })) ?? [],
    commands: Object.fromEntries(verbs.map((verb) => [`${verb} ${file.name}`, `${verb.toLowerCase()} ${file.name} as=${id}`])),
  }
}

function serverNode(host: ServerState, file: ServedFile | undefined): PictureNode {
  const holds: PictureItem[] = file === undefined ? [] : [`disk: ${contentsText(file.onDisk)}`]
  if (file?.isUnstable) holds.push({ text: `memory: ${contentsText(file.contents)}`, tentative: true })
  const label = `${file === undefined ? 'no files' : `file "${clip(file.name)}"`}, verifier ${host.memory.verifier}`
  return { label, holds, commands: { 'List the files': 'ls' } }
}

function captionOf({ memory }: ServerState, file: ServedFile | undefined, [call]: readonly PictureArrow[]): string {
  const waiting = call && `${call.from} waits for the reply to its ${call.label} call.`
  if (call && memory.replayed > 0) return `${waiting} The reply cache has answered duplicates.`
  if (file === undefined) return waiting ?? 'The server has no files.'
  const name = clip(file.name)
  for (const { id, cached, blocks } of file.copies) {
    if (cached.pending.some(({ verifier }) => verifier !== null && verifier !== memory.verifier))
      return `The server has restarted and lost its memory. ${id} still has its uncommitted blocks.`
    const old = blocks.findIndex(({ state }) => state === 'old')
    if (old < 0) continue
    const [own, current] = [blocks[old]?.value, file.contents[old]].map((word) => (word ? `"${clip(word)}"` : 'nothing'))
    return `${id} still caches ${own} for the file ${name}, but the server has ${current}.`
  }
  if (waiting) return waiting
  if (file.isUnstable) return `Writes to the file ${name} are only in the server's memory until a commit.`
  return `The file ${name} is on the server's disk. Clients cache the blocks that they use.`
}

export function picture(world: World): Picture {
  const [host] = world.all(server)
  if (host === undefined) return { caption: 'The file server is starting.' }
  const file = shownFile(world, host)
  const clients = [...new Set(['c0', ...world.all(client).map(({ id }) => id)])]
  const arrows = world
    .all(client)
    .flatMap(({ id, memory: { call } }) => (call === null ? [] : [{ from: id, to: SERVER, label: call.request.procedure }]))
  return {
    caption: host.up ? captionOf(host, file, arrows) : "The file server is not running. Only its disk and the clients' caches hold data.",
    tiers: [
      { name: 'client caches', members: clients },
      { name: 'server', members: [SERVER] },
    ],
    arrows,
    nodes: { ...Object.fromEntries(clients.map((id) => [id, clientNode(id, file)])), [SERVER]: serverNode(host, file) },
  }
}
