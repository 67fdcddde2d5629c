/**
 * Does a MapReduce worker's I/O outside its state machine. Map output is read and written here in chunks; map and reduce run in a child
 * process, so that the node stays responsive. A worker's local files are deleted when it restarts.
 */
import { mkdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { HostTask } from '../../../protocol/machine.ts'
import type { HostTaskArgs, PartitionChunk } from '../mapreduce/worker/file-job-executor.ts'
import { deleteJobFiles, fetchedPartitionFile, type JobFolders, mapOutputFile } from './intermediate-file-paths.ts'
import { TaskRunner } from './task-runner.ts'

/** Maximum bytes of map output in one message, small enough for the receiver to buffer. */
const CHUNK_BYTES = 61_440

type QueuedTask = HostTaskArgs['run'] & { readonly id: number }

export class HostTaskHandler {
  readonly #folders: JobFolders
  readonly #onDone: (id: number, answer: unknown) => void
  readonly #runner = new TaskRunner()
  readonly #tasks: QueuedTask[] = []

  /** `dataDir` is the node's data directory. Job files are temporary, so they are stored outside it. */
  constructor(dataDir: string, id: string, done: (id: number, answer: unknown) => void) {
    const tasksDir = join(dirname(dirname(dataDir)), 'tasks')
    this.#folders = { own: join(tasksDir, id), shared: join(tasksDir, 'shared') }
    this.#onDone = done
    rmSync(this.#folders.own, { recursive: true, force: true })
  }

  begin({ id, what, about }: HostTask): void {
    switch (what as keyof HostTaskArgs) {
      case 'run':
        this.#tasks.push({ id, ...(about as HostTaskArgs['run']) })
        if (this.#tasks.length === 1) this.#runNext()
        break
      case 'stop':
        this.#stop((about as HostTaskArgs['stop']).id)
        break
      case 'read':
        void this.#readPartition(about as HostTaskArgs['read']).then((answer) => this.#onDone(id, answer))
        break
      case 'take':
        void this.#storeChunk(about as HostTaskArgs['take']).then(
          () => this.#onDone(id, null),
          (error: Error) => this.#onDone(id, `the worker cannot store intermediate data: ${error.message}`),
        )
        break
      case 'forget':
        this.#runner.stop()
        this.#tasks.length = 0
        deleteJobFiles(this.#folders, (about as HostTaskArgs['forget']).terms)
    }
  }

  #runNext(): void {
    const [task] = this.#tasks
    if (task === undefined) return
    this.#runner.run({ terms: task.terms, order: task.order, folders: this.#folders }, (outcome) => {
      this.#tasks.shift()
      // Start the next task before reporting this one's outcome, because the callback may itself queue a task.
      this.#runNext()
      this.#onDone(task.id, outcome)
    })
  }

  #stop(id: number): void {
    const at = this.#tasks.findIndex((task) => task.id === id)
    if (at < 0) return
    this.#tasks.splice(at, 1)
    if (at > 0) return
    this.#runner.stop()
    this.#runNext()
  }

  /** Reads a chunk of map output. Returns null bytes if the file was lost in a restart or a disk wipe. */
  async #readPartition({ attempt, piece, at }: HostTaskArgs['read']): Promise<PartitionChunk> {
    await using file = await open(mapOutputFile(this.#folders, attempt, piece)).catch(() => null)
    if (file === null) return { bytes: null, size: 0 }
    const { size } = await file.stat()
    const bytes = new Uint8Array(Math.max(0, Math.min(CHUNK_BYTES, size - at)))
    const { bytesRead } = await file.read(bytes, 0, bytes.length, at)
    return { bytes: bytes.subarray(0, bytesRead), size }
  }

  async #storeChunk({ reduce, map, at, bytes }: HostTaskArgs['take']): Promise<void> {
    mkdirSync(this.#folders.own, { recursive: true })
    await using file = await open(fetchedPartitionFile(this.#folders, reduce, map), at === 0 ? 'w' : 'r+')
    await file.write(bytes, 0, bytes.length, at)
  }
}
