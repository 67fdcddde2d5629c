/**
 * Remembers what the lab and its tools have written into the members' folders. An operator would have synced that long before a power
 * cut. Syncing it here would slow every start, so a power cut spares it instead.
 */
import type { Stats } from 'node:fs'
import { type DataFolder, listEntries } from '../../../cluster/data-files.ts'
import type { EndpointId } from '../../../protocol/machine.ts'

export class ProvisionedFiles {
  /** The length of each such file, by member and inode. A reused inode only makes a power cut lose less. */
  readonly #lengths = new Map<EndpointId, Map<number, number>>()
  /** The members whose folders a tool has changed since their last start. */
  readonly #changed = new Set<EndpointId>()
  /** The error of each member whose files could not be listed then. */
  readonly #errors = new Map<EndpointId, unknown>()

  addFile(id: EndpointId, { ino, size }: Stats): void {
    this.#lengths.set(id, (this.#lengths.get(id) ?? new Map<number, number>()).set(ino, size))
  }

  /** Notes that a tool may change any file of a member whose server is stopped. */
  markChanged(id: EndpointId): void {
    this.#changed.add(id)
  }

  /** Call before each start of the member's server, whose writes do not count. */
  async update(folder: DataFolder): Promise<void> {
    const { id } = folder
    if (!this.#changed.has(id)) return
    try {
      const entries = await listEntries(folder)
      this.#lengths.set(id, new Map(entries.map(({ stats }) => [stats.ino, stats.size])))
      this.#errors.delete(id)
    } catch (error) {
      this.#errors.set(id, error)
    }
    this.#changed.delete(id)
  }

  /** Returns the lengths that a power cut must spare, by inode. Rejects if they are not known. */
  async lengthsIn(folder: DataFolder): Promise<ReadonlyMap<number, number>> {
    // The power may be cut while a tool prepares the start.
    await this.update(folder)
    if (this.#errors.has(folder.id)) throw this.#errors.get(folder.id)
    return this.#lengths.get(folder.id) ?? new Map()
  }
}
