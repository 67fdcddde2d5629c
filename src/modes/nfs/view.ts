/** What NFS mode shows: each file on the server's disk, in its memory and in the clients' caches, and the subjects of `expect`. */
import type { Line, Span, SubjectSpec, World } from 'splitbrain/protocol'
import { cachedBlocks } from './cached-blocks.ts'
import { client } from './client.ts'
import { type CachedFile, type ClientState, isDirty } from './client-state.ts'
import { type Blocks, formatBlocks } from './messages.ts'
import { contentsOf, handleOf, server } from './server.ts'

const MAX_FILES_SHOWN = 4
const MAX_CLIENTS_SHOWN = 4
const MAX_BLOCKS_SHOWN = 5
const CELL_WIDTH = 8
const LABEL_WIDTH = 20

type Marked = Pick<Span, 'style'> & { readonly mark: string }
const MARKS = {
  dirty: { mark: '*', style: 'bad' },
  unstable: { mark: '~', style: 'warn' },
  old: { mark: '!', style: 'bad' },
  safe: { mark: '', style: 'good' },
} as const

function blockLine(label: string, blocks: Readonly<Blocks>, markOf: (block: number) => Marked): Line {
  const cells = blocks.slice(0, MAX_BLOCKS_SHOWN).map((value, block): Span => {
    const { mark, style } = markOf(block)
    const word = value !== null && value.length > CELL_WIDTH - 1 ? `${value.slice(0, CELL_WIDTH - 2)}…` : (value ?? '-')
    return { text: `${word}${mark}`.padEnd(CELL_WIDTH + 1), style }
  })
  const rest = blocks.length === 0 ? 'empty' : blocks.length > MAX_BLOCKS_SHOWN ? `+${blocks.length - MAX_BLOCKS_SHOWN} more` : ''
  return [`  ${label}`.padEnd(LABEL_WIDTH), ...cells, { text: rest, style: 'dim' }]
}

function cacheLine(id: string, file: CachedFile, onServer: Blocks): Line {
  const { isOpen, blocks, pending } = file
  const label = `${id} cache, ${isOpen ? 'open' : 'closed'}`
  if (blocks === null && pending.length === 0) return [`  ${label}`.padEnd(LABEL_WIDTH), { text: 'no blocks', style: 'dim' }]
  const cached = cachedBlocks(file, onServer)
  const values = cached.map(({ value }) => value)
  return blockLine(label, values, (block) => MARKS[cached[block]?.state ?? 'safe'])
}

export function view(world: World): Line[] {
  const [host] = world.all(server)
  if (host === undefined) return []
  const files = host.disk.inodes.flatMap((inode, number) => (inode.name === null ? [] : [{ inode, number }]))
  if (files.length === 0) return [host.up ? 'The server has no files. Type: create notes' : 'The server is down.']
  const changesOf = (number: number): number => host.memory.changes[number] ?? 0
  const busiest = files.sort((a, b) => changesOf(b.number) - changesOf(a.number)).slice(0, MAX_FILES_SHOWN)
  const lines = busiest.flatMap(({ inode, number }, position): Line[] => {
    const handle = handleOf(number, inode)
    const contents = contentsOf(host, number)
    const unstable = host.memory.unstable[number] ?? {}
    const caches = world.all(client).flatMap(({ id, memory }) => {
      const file = memory.files.find((cached) => cached.handle === handle)
      return file === undefined ? [] : [cacheLine(id, file, contents)]
    })
    const legend = position === 0 ? '   * not sent  ~ not committed  ! out of date' : ''
    return [
      [
        { text: String(inode.name), style: 'strong' },
        { text: `, handle ${handle}${legend}`, style: 'dim' },
      ],
      blockLine('server disk', inode.blocks, () => MARKS.safe),
      host.up
        ? blockLine('server memory', contents, (block) => (block in unstable ? MARKS.unstable : MARKS.safe))
        : ['  server memory'.padEnd(LABEL_WIDTH), { text: 'lost: the server is down', style: 'bad' }],
      ...caches.slice(0, MAX_CLIENTS_SHOWN),
    ]
  })
  return files.length > busiest.length ? [...lines, `and ${files.length - busiest.length} more files`] : lines
}

function ofClient(help: string, count: (memory: ClientState['memory']) => number): SubjectSpec {
  const read = (world: World, id: string): number | null => {
    const found = world.all(client).find((process) => process.id === id)
    return found === undefined ? null : count(found.memory)
  }
  return { help, args: ['CLIENT'], read }
}

const pendingOf = ({ files }: ClientState['memory']) => files.flatMap(({ pending }) => pending)
const liveServer = (world: World) => world.all(server).find(({ up }) => up)

export const subjects: Record<string, SubjectSpec> = {
  dirty: ofClient('written blocks that the server has not yet acknowledged', (memory) => pendingOf(memory).filter(isDirty).length),
  kept: ofClient('written blocks that the client keeps until they are committed', (memory) => pendingOf(memory).length),
  resent: ofClient('blocks that the client sent again because the server had restarted', ({ resent }) => resent),
  calls: ofClient('calls that the client has made, not counting retransmissions', ({ xids }) => xids),
  verifier: {
    help: "the server's write verifier: a number that changes with each restart",
    read: (world) => liveServer(world)?.memory.verifier ?? null,
  },
  replayed: {
    help: 'duplicate requests that the server answered from its reply cache',
    read: (world) => liveServer(world)?.memory.replayed ?? null,
  },
  'on-disk': {
    help: "the file's blocks on the server's disk",
    args: ['FILE'],
    read(world, name) {
      const inode = liveServer(world)?.disk.inodes.find((candidate) => candidate.name === name)
      return inode === undefined ? null : formatBlocks(inode.blocks)
    },
  },
}
