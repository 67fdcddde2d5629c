/** The power cut of real servers, which write their files without the lab. docs/reference/power-cut.md has its limits. */
import { type DataFolder, FileFaultRefused } from '../../../cluster/data-files.ts'
import type { PowerCuts } from '../../../cluster/node-handle.ts'
import { messageOf } from '../../../util/error-message.ts'
import type { DataFolders } from '../data-folders.ts'
import { probeFileSystem } from './file-system-probe.ts'
import { dropUnsyncedData } from './unsynced-data.ts'

export class ServerPowerCuts implements PowerCuts {
  readonly #folders: DataFolders
  #flaw: Promise<string | null> | undefined

  constructor(folders: DataFolders) {
    this.#folders = folders
  }

  async whyImpossible(): Promise<string | null> {
    const { root } = this.#folders
    this.#flaw ??= probeFileSystem(root)
    const flaw = await this.#flaw
    return flaw === null ? null : `the file system of ${root} cannot show what is not synced: ${flaw}. Name a folder on ext4 with --folder`
  }

  async dropUnsynced(folder: DataFolder): Promise<number> {
    if (!this.#folders.members.includes(folder.id)) return 0
    try {
      return await dropUnsyncedData(folder, await this.#folders.provisioned.lengthsIn(folder))
    } catch (error) {
      throw new FileFaultRefused(`${folder.id} was killed, but its unsynced data could not be dropped: ${messageOf(error)}`)
    }
  }
}
