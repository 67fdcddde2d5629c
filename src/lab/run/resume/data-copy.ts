/** Copies an earlier run's data for `--resume`. The copy is made in a staging folder, so that an interruption leaves no partial run. */
import { randomBytes } from 'node:crypto'
import { constants, copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { makeLabDataFolder } from '../../../util/io/lab-data-folder.ts'
import { ownerMark, ownerStateOf } from '../../../util/io/process-identity.ts'

const PREFIX = 'copy-'
/** The file that identifies the process making the copy. It exists only in the staging folder. */
const OWNER_FILE = 'owner'
/** A node's lock file, which is not copied. */
const LOCK_FILE = 'lock'

export class DataCopy {
  readonly #folder: string
  readonly #atExit = (): void => this.discard()

  /** Copies `data/` and `history.jsonl` to a staging folder under `base`. On failure, cleans up and rejects with EnvironmentFailure. */
  static async of(from: string, base: string): Promise<DataCopy> {
    const stagingRoot = join(base, '.splitbrain')
    const copy = new DataCopy(join(stagingRoot, `${PREFIX}${randomBytes(4).toString('hex')}`))
    try {
      makeLabDataFolder(base)
      removeOrphans(stagingRoot)
      await copy.#copyFiles(from)
      return copy
    } catch (cause) {
      copy.discard()
      throw new EnvironmentFailure(`cannot copy the data of ${from}: ${systemReasonOf(cause)}`, cause)
    }
  }

  private constructor(folder: string) {
    this.#folder = folder
    process.on('exit', this.#atExit)
  }

  /** Moves the copy into a run folder that has no data yet. */
  moveTo(run: string): void {
    renameSync(join(this.#folder, 'data'), join(run, 'data'))
    const history = join(this.#folder, 'history.jsonl')
    if (existsSync(history)) renameSync(history, earlierHistoryPath(run))
    this.discard()
  }

  discard(): void {
    process.off('exit', this.#atExit)
    rmSync(this.#folder, { recursive: true, force: true })
  }

  /** Copies the run's files, yielding to the event loop after each so that the copy can be interrupted. */
  async #copyFiles(from: string): Promise<void> {
    mkdirSync(this.#folder)
    writeFileSync(join(this.#folder, OWNER_FILE), ownerMark())
    for (const path of filesOf(from)) {
      mkdirSync(dirname(join(this.#folder, path)), { recursive: true })
      if (!path.endsWith('/')) copyFileSync(join(from, path), join(this.#folder, path), constants.COPYFILE_FICLONE)
      else mkdirSync(join(this.#folder, path), { recursive: true })
      await nextTurn()
    }
  }
}

/** The path of the earlier run's history, which is kept until it has been checked for lost writes. */
export function earlierHistoryPath(run: string): string {
  return join(run, 'earlier.jsonl')
}

/** Lists the paths to copy. Folders are listed too, with a trailing slash, so that the empty folder of a wiped node is also copied. */
function filesOf(run: string): string[] {
  const ids = readdirSync(join(run, 'data'))
  const files = ids.flatMap((id) => {
    const names = readdirSync(join(run, 'data', id)).filter((name) => name !== LOCK_FILE && !name.startsWith(`${LOCK_FILE}.`))
    return [`data/${id}/`, ...names.map((name) => `data/${id}/${name}`)]
  })
  return existsSync(join(run, 'history.jsonl')) ? ['data/', ...files, 'history.jsonl'] : ['data/', ...files]
}

/** Removes staging folders of labs that were killed while copying. */
function removeOrphans(stagingRoot: string): void {
  for (const name of readdirSync(stagingRoot).filter((entry) => entry.startsWith(PREFIX))) {
    const folder = join(stagingRoot, name)
    const owner = ownerOf(folder)
    if (owner !== null && ownerStateOf(owner) === 'gone') rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns the identity of the process that is filling a staging folder, or null if its owner file is not written yet. */
function ownerOf(folder: string): string | null {
  try {
    return readFileSync(join(folder, OWNER_FILE), 'utf8')
  } catch {
    return null
  }
}
