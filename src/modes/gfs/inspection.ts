/** Reads the true state of the chunks from the disks of all processes, for the screen and the checks. No process has this knowledge. */
import type { Id, Observed, World } from 'splitbrain/protocol'
import { chunkserver, type Replica } from './chunkserver.ts'
import { master } from './master.ts'
import type { Handle, Slot } from './messages.ts'
import type { Chunk, masterState } from './metadata.ts'

export type Holder = Replica & { id: Id; up: boolean }

/** `holders` are all chunkservers with a replica. `current` and `stale` are those among them that are up. */
export type ChunkState = { handle: Handle; chunk: Chunk; primary: Id | null; holders: Holder[]; current: Id[]; stale: Id[] }

export function masterOf(world: World): Observed<typeof masterState> | undefined {
  return world.all(master)[0]
}

export function handlesOf(world: World, file: string): readonly Handle[] {
  const files = masterOf(world)?.disk.files ?? {}
  return (Object.hasOwn(files, file) && files[file]) || []
}

/** Returns the state of these chunks (default: all). A chunk that never had a lease holds no records, and is left out. */
export function chunkStates(world: World, handles?: readonly Handle[]): ChunkState[] {
  const [metadata, servers] = [masterOf(world), world.all(chunkserver)]
  if (metadata === undefined) return []
  return (handles ?? Object.keys(metadata.disk.chunks)).flatMap((handle) => {
    const chunk = metadata.disk.chunks[handle]
    if (chunk === undefined || chunk.version === 0) return []
    const holders = servers.flatMap(({ id, up, disk }) => {
      const replica = disk.replicas[handle]
      return replica === undefined ? [] : [{ ...replica, id, up }]
    })
    const live = holders.filter(({ up }) => up)
    const current = live.filter(({ version }) => version >= chunk.version).map(({ id }) => id)
    const stale = live.filter(({ version }) => version < chunk.version).map(({ id }) => id)
    return [{ handle, chunk, primary: metadata.memory.leases[handle]?.primary ?? null, holders, current, stale }]
  })
}

/** Whether a slot repeats the record of an earlier one. */
export function isDuplicate(slots: readonly Slot[], at: number): boolean {
  return slots.slice(0, at).some((earlier) => earlier !== null && earlier[0] === slots[at]?.[0])
}

/** Returns the chunk that takes a file's appends. */
export function lastChunk(world: World, file: string): ChunkState | undefined {
  return chunkStates(world, handlesOf(world, file).slice(-2)).at(-1)
}
