/** The power cut of real servers, which write their files without the lab. docs/modes/real-servers.md#power-cuts-of-real-servers has its limits. */
import { type DataFolder, FileFaultRefused } from '../../../cluster/data-files.ts'
import type { PowerCuts } from '../../../cluster/node-handle.ts'
import { messageOf } from '../../../util/error-message.ts'
import type { DataFolders } from '../data-folders.ts'
import { probeFileSystem } from './file-system-probe.ts'
import { dropUnsyncedData, type FileSystemTraits } from './unsynced-data.ts'

export class ServerPowerCuts implements PowerCuts {
  readonly #folders: DataFolders
  #probe: Promise<FileSystemTraits | string> | undefined

  constructor(folders: DataFolders) {
    this.#folders = folders
  }

  async whyImpossible(): Promise<string | null> {
    const found = await this.#probed()
    if (typeof found !== 'string') return null
    return `the file system of ${this.#folders.root} cannot show what is not synced: ${found}. Name a folder on ext4 with --folder`
  }

  async dropUnsynced(folder: DataFolder): Promise<number> {
    if (!this.#folders.members.includes(folder.id)) return 0
    try {
      const traits = await this.#probed()
      if (typeof traits === 'string') throw new Error(traits)
      return await dropUnsyncedData(folder, await this.#folders.provisioned.lengthsIn(folder), traits)
    } catch (error) {
      throw new FileFaultRefused(`${folder.id} was killed, but its unsynced data could not be dropped: ${messageOf(error)}`)
    }
  }

  #probed(): Promise<FileSystemTraits | string> {
    this.#probe ??= probeFileSystem(this.#folders.root)
    return this.#probe
  }
}
