/** What the screen and the prompt show: the view, the command `chunks`, the subjects of `expect`, the status line and the event texts. */
import type { Definition, EmittedEvent, Line, Span, SubjectSpec, World } from 'splitbrain/protocol'
import { type ChunkState, chunkStates, type Holder, handlesOf, isDuplicate, lastChunk, masterOf } from './inspection.ts'
import { config, MASTER, plural } from './messages.ts'
import { chunkName } from './metadata.ts'
import { formatSlots } from './operations.ts'

const VIEW_CHUNKS = 16
const QUERY_CHUNKS = 64
/** The columns left for a replica's slots on a screen of 76 columns. */
const SLOT_COLUMNS = 54

function roleOf({ chunk, primary }: ChunkState, { id, up, version }: Holder): Span {
  if (version < chunk.version) return { text: 'stale', style: 'bad' }
  if (!up) return { text: 'down', style: 'dim' }
  return id === primary ? { text: 'primary', style: 'strong' } : { text: '', style: 'good' }
}

/** One line for each replica of a chunk, with its slots. Duplicates and holes are coloured. A line too long keeps its last slots. */
function replicaLines(state: ChunkState): Line[] {
  return state.holders.map((holder) => {
    const { id, version, slots } = holder
    const role = roleOf(state, holder)
    const spans = slots.map((slot, at): string | Span => {
      const text = ` ${formatSlots([slot])}`
      return slot === null || isDuplicate(slots, at) ? { text, style: 'warn' } : text
    })
    let skipped = 0
    while (formatSlots(slots.slice(skipped)).length > SLOT_COLUMNS) skipped++
    const label = ` ${id.padEnd(3)} ${`v${version}`.padEnd(4)}`
    return [label, { ...role, text: role.text.padEnd(8) }, skipped > 0 ? ' …' : '', ...spans.slice(skipped)]
  })
}

/** One line for a chunk: its version, and the chunkservers that have a replica. */
function chunkLine(state: ChunkState, wanted: number): Line {
  const { chunk, holders, current } = state
  const count: Span = {
    text: `${current.length}/${wanted}`,
    style: current.length === 0 ? 'bad' : current.length < wanted ? 'warn' : 'good',
  }
  const replicas = holders.map((holder): Span => {
    const { text, style } = roleOf(state, holder)
    return { text: `  ${holder.id}${text === '' ? '' : ` (${text})`}`, style }
  })
  return [`${chunkName(chunk).padEnd(10)} ${`v${chunk.version}`.padEnd(4)}`, count, ...replicas]
}

export function view(world: World): Line[] {
  const states = chunkStates(world)
  const shown = states.find(({ handle }) => handle === masterOf(world)?.memory.newest) ?? states.at(-1)
  if (shown === undefined) return ['No file yet. Create one: append log a']
  const { replicas } = config(world)
  const urgency = ({ current, stale }: ChunkState): number => Math.min(current.length, replicas) - (stale.length > 0 ? 0.5 : 0)
  const others = states.filter((state) => state !== shown).reverse()
  others.sort((a, b) => urgency(a) - urgency(b))
  return [
    chunkLine(shown, replicas),
    ...replicaLines(shown),
    ...others.slice(0, VIEW_CHUNKS).map((state) => chunkLine(state, replicas)),
    ...(others.length > VIEW_CHUNKS ? [`and ${plural(others.length - VIEW_CHUNKS, 'more chunk')}`] : []),
  ]
}

export const queries: NonNullable<Definition['queries']> = {
  chunks: {
    help: "lists a file's chunks with their versions and replicas, and the slots of the last chunk",
    args: { file: 'text' },
    examples: ['chunks log'],
    run(world, { file }) {
      const states = chunkStates(world, handlesOf(world, file).slice(-QUERY_CHUNKS))
      const last = states.at(-1)
      if (last === undefined) return { error: `there is no file ${file}. The first append creates it` }
      return [...states.map((state) => chunkLine(state, config(world).replicas)), ...replicaLines(last)]
    },
  },
}

function ofLastChunk(help: string, read: (state: ChunkState) => ReturnType<SubjectSpec['read']>): SubjectSpec {
  return {
    help,
    args: ['FILE'],
    read(world, file = '') {
      const state = lastChunk(world, file)
      return state === undefined ? null : read(state)
    },
  }
}

/** A subject that counts the holes, or the records with their duplicates, in one chunkserver's replicas of a file. */
function slotCount(help: string, countsHoles: boolean): SubjectSpec {
  return {
    help,
    args: ['FILE', 'S'],
    read(world, file = '', server = '') {
      const states = chunkStates(world, handlesOf(world, file))
      const slots = states.flatMap(({ holders }) => holders.find(({ id }) => id === server)?.slots ?? [])
      return states.length > 0 && world.nodes.includes(server) ? slots.filter((slot) => (slot === null) === countsHoles).length : null
    },
  }
}

const secondaries = ({ current, primary }: ChunkState) => current.filter((id) => id !== primary)

function whyNoReplica(world: World, file = ''): string {
  if (lastChunk(world, file) === undefined) return `there is no file ${file}. Type: append ${file} a`
  return `no running chunkserver has that role for the file. To see the replicas, type: chunks ${file}`
}

function whyNoPrimary(world: World, file = ''): string {
  if (lastChunk(world, file) === undefined) return whyNoReplica(world, file)
  if (!masterOf(world)?.up) return `the master, which knows the leases, is down. Type: restart ${MASTER}`
  const seconds = config(world).lease / 1000
  return `there is no primary, because the lease has expired. Type "append ${file} b" to start a lease of ${seconds} s, or use secondary(${file})`
}

/** A subject that selects chunkservers of a file's last chunk. */
function selector(help: string, read: (state: ChunkState) => ReturnType<SubjectSpec['read']>, whyNone = whyNoReplica): SubjectSpec {
  return { ...ofLastChunk(help, read), selects: true, whyNone }
}

export const subjects: NonNullable<Definition['subjects']> = {
  primary: selector("the holder of the lease on a file's last chunk", ({ primary }) => primary, whyNoPrimary),
  secondary: selector("a current replica of a file's last chunk that is not the primary", (state) => secondaries(state)[0] ?? null),
  holders: selector("the current replicas of a file's last chunk", ({ current }) => current),
  version: ofLastChunk("the current version of a file's last chunk", ({ chunk }) => chunk.version),
  replicas: {
    help: 'how many current replicas the least replicated chunk of the file has on running chunkservers',
    args: ['FILE'],
    read(world, file = '') {
      const counts = chunkStates(world, handlesOf(world, file)).map(({ current }) => current.length)
      return counts.length === 0 ? null : counts.reduce((a, b) => Math.min(a, b))
    },
  },
  stale: {
    help: 'the stale replicas on chunkservers that are up',
    read: (world) => chunkStates(world).flatMap(({ stale }) => stale).length,
  },
  stored: slotCount('how many records of a file a chunkserver stores, including duplicates', false),
  holes: slotCount("the holes in a chunkserver's replicas of a file", true),
}

export const summary: NonNullable<Definition['summary']> = (rows) => {
  const master = rows.find(({ id }) => id === MASTER)
  if (!master?.up || master.row.role === undefined) return {}
  if (master.row.role === 'recovering') return { degraded: 'the master waits for reports and old leases' }
  const count = (column: string): number => Number(master.row[column])
  const facts = { chunks: count('chunks'), short: count('short'), missing: count('missing'), cloning: count('cloning') }
  return facts.short === 0 ? { facts } : { facts, degraded: `${plural(facts.short, 'chunk')} with too few replicas` }
}

export function describe(event: EmittedEvent): string | null {
  const { from, chunk, server, version } = event
  switch (event.type) {
    case 'granted':
      return `${event.primary} gets the lease on chunk ${chunk}, with version ${version}`
    case 'retried':
      return `${from} got no answer, so it appends "${event.record}" to the file ${event.file} again`
    case 'hole':
      return `${from} missed a write, and leaves a hole at slot ${event.slot}`
    case 'write-refused':
      return `${from} refuses a write from ${event.primary}, whose lease for version ${version} is over`
    case 'declared-dead':
      return `the master hears no heartbeat from ${server}, and counts its replicas as absent`
    case 'cloned':
      return `chunk ${chunk} had ${plural(Number(event.had), 'replica')}, and is cloned to ${server}`
    case 'dropped':
      return `${server} drops its stale replica of chunk ${chunk}: version ${version}, not ${event.current}`
    case 'recovered':
      return `the master grants leases again, after reports from ${plural(Number(event.chunkservers), 'chunkserver')}`
    default:
      return null
  }
}
