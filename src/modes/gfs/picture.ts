/** The picture of GFS mode, after the paper's Figure 1: the master above the chunkservers with their replicas, and one chunk's records. */
import type { Id, Picture, PictureArrow, PictureItem, PictureNode, PicturePanel, World } from 'splitbrain/protocol'
import { client } from './client.ts'
import { type ChunkState, chunkStates, type Holder, isDuplicate, masterOf } from './inspection.ts'
import { config, MASTER, plural } from './messages.ts'
import { chunkName } from './metadata.ts'

const MAX_CHUNKS = 16
/** With more chunks than this, all of one file, a replica shows only the chunk's number. */
const MAX_NAMED_CHUNKS = 3
const MAX_SLOTS = 8

/** Returns the running chunkservers whose current replica of a chunk is a clone. */
function clonesOf(world: World, { chunk, current }: ChunkState): Id[] {
  const events = world.events('cloned').filter((event) => event.chunk === chunkName(chunk))
  return current.filter((id) => events.some(({ server }) => server === id))
}

function replicaItems(world: World, states: readonly ChunkState[]): { id: Id; item: PictureItem }[] {
  const isBrief = states.length > MAX_NAMED_CHUNKS && new Set(states.map(({ chunk }) => chunk.file)).size === 1
  return states.slice(-MAX_CHUNKS).flatMap((state) => {
    const { chunk, holders } = state
    const clones = clonesOf(world, state)
    const text = isBrief ? `#${chunk.index}` : chunkName(chunk)
    return holders.map(({ id, up, version }): { id: Id; item: PictureItem } => {
      if (version < chunk.version) return { id, item: { text, style: 'bad' } }
      if (!up) return { id, item: { text, style: 'dim', tentative: true } }
      return { id, item: { text, colour: states.indexOf(state), style: clones.includes(id) ? 'good' : undefined } }
    })
  })
}

function roleOf({ chunk, primary }: ChunkState, { id, version }: Holder): string {
  if (version < chunk.version) return 'stale'
  return primary === null ? '' : id === primary ? 'primary' : 'secondary'
}

function slotPanel(state: ChunkState): PicturePanel {
  const length = Math.max(1, ...state.holders.map(({ slots }) => slots.length))
  const first = Math.max(0, length - MAX_SLOTS)
  return {
    title: `Records of chunk ${chunkName(state.chunk)}, version ${state.chunk.version}`,
    columns: Array.from({ length: length - first }, (_, at) => String(first + at)),
    rows: state.holders.map((holder) => {
      const items = holder.slots.map((slot, at): PictureItem => {
        if (slot === null) return { text: 'hole', tentative: true }
        return isDuplicate(holder.slots, at) ? { text: slot[1], style: 'warn' } : slot[1]
      })
      const note = holder.version === state.chunk.version ? undefined : `version ${holder.version}`
      return { label: holder.id, items: items.slice(first), note }
    }),
  }
}

function arrowsOf(world: World, states: readonly ChunkState[], newest: ChunkState | undefined): PictureArrow[] {
  const { clones = {}, leases = {} } = masterOf(world)?.memory ?? {}
  const cloning = states.flatMap(({ handle, chunk }): PictureArrow[] => {
    const clone = clones[handle]
    return clone === undefined ? [] : [{ from: MASTER, to: clone.target, label: `clone ${chunkName(chunk)}`, style: 'strong' }]
  })
  const lease = newest && leases[newest.handle]
  if (lease === undefined) return cloning
  const { primary, replicas } = lease
  const writes = replicas.filter((id) => id !== primary).map((to) => ({ from: primary, to }))
  return [...cloning, { from: MASTER, to: primary, label: 'lease', style: 'dim' }, ...writes]
}

/** Clients ask the master for locations, and send their records straight to the primary. */
function linksOf(world: World, primary: Id | null): Picture['links'] {
  const clients = [...new Set(['c0', 'load', ...world.all(client).map(({ id }) => id)])]
  const toPrimary = primary === null ? [] : clients.map((id) => [id, primary] as const)
  return [...[...clients, ...world.nodes].map((id) => [id, MASTER] as const), ...toPrimary]
}

function captionOf(world: World, states: readonly ChunkState[], newest: ChunkState | undefined): string {
  const master = masterOf(world)
  const wanted = plural(config(world).replicas, 'replica')
  if (!master?.up) return 'The master is not running. Only clients that know where the chunks are can read.'
  if (master.memory.recovering) return 'The master waits for the chunkservers to report their chunks, and for old leases to end.'
  if (newest === undefined) return `There is no file yet. Each chunk of a file will get ${wanted}.`
  const stale = states.find((state) => state.stale.length > 0)
  if (stale) return `${stale.stale[0]} missed version ${stale.chunk.version} of chunk ${chunkName(stale.chunk)}, so its replica is stale.`
  const short = states.filter(({ current }) => current.length < config(world).replicas).length
  const repair = Object.keys(master.memory.clones).length > 0 ? ' The master has ordered a clone.' : ''
  if (short > 0) return `${plural(short, 'chunk')} ${short === 1 ? 'has' : 'have'} fewer than ${wanted} left.${repair}`
  const holed = newest.holders.find(({ slots }) => slots.includes(null))
  const repeated = newest.holders.find(({ slots }) => slots.some((_, at) => isDuplicate(slots, at)))
  if (repeated) return `An append was retried: the chunk has a duplicate on ${repeated.id}${holed ? `, and a hole on ${holed.id}` : ''}.`
  if (holed) return `${holed.id} missed an append, so its replica of the chunk has a hole.`
  if (world.events('cloned').length > 0) return `Clones (✓) have replaced the lost replicas. Each chunk has ${wanted} again.`
  if (newest.primary !== null) return `${newest.primary} has the lease on chunk ${chunkName(newest.chunk)}, and orders the appends to it.`
  return `Each chunk has ${wanted}. The master stores only metadata.`
}

export function picture(world: World): Picture {
  const states = chunkStates(world)
  const newest = states.find(({ handle }) => handle === masterOf(world)?.memory.newest) ?? states.at(-1)
  const file = newest?.chunk.file ?? 'log'
  const items = replicaItems(world, states)
  const chunkserverNode = (id: Id): PictureNode => {
    const holder = newest?.holders.find((candidate) => candidate.id === id)
    return {
      label: newest && holder ? roleOf(newest, holder) : '',
      holds: items.filter((held) => held.id === id).map(({ item }) => item),
      commands: holder && { [`Read ${file} from here`]: `read ${file} raw via=${id}` },
    }
  }
  const masterNode: PictureNode = {
    label: states.length > MAX_CHUNKS ? `master, last ${MAX_CHUNKS} of ${states.length}` : `master, ${plural(states.length, 'chunk')}`,
    commands: { [`Append to ${file}`]: `append ${file} x`, ...(newest && { [`List the chunks of ${file}`]: `chunks ${file}` }) },
  }
  return {
    caption: captionOf(world, states, newest),
    tiers: [
      { name: '', members: [MASTER] },
      { name: 'chunkservers', members: world.nodes },
    ],
    links: linksOf(world, newest?.primary ?? null),
    arrows: arrowsOf(world, states, newest),
    nodes: { [MASTER]: masterNode, ...Object.fromEntries(world.nodes.map((id) => [id, chunkserverNode(id)])) },
    panels: [newest === undefined ? { title: 'No records yet', rows: [] } : slotPanel(newest)],
  }
}
