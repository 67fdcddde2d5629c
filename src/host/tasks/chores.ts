/**
 * What a worker wants done with files. Pieces are read and written here, a little at a time; the functions of the job run in a child process, so that the node
 * hears and answers meanwhile. What the worker makes is in a folder of its own, which no later life of it uses.
 */
import { mkdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Chore } from '../../machine/contract.ts'
import type { ChoreWork, ReadAnswer } from '../../modes/mapreduce/by-host.ts'
import { type Folders, pieceFile, sweep, takenFile } from './files.ts'
import { TaskRunner } from './task-runner.ts'

/** So much of a piece goes in one message: a receiver has room for it at once. */
const CHUNK_BYTES = 61_440

type Task = ChoreWork['run'] & { readonly id: number }

export class Chores {
  readonly #folders: Folders
  readonly #done: (id: number, answer: unknown) => void
  readonly #runner = new TaskRunner()
  readonly #tasks: Task[] = []

  /** `dataDir`: of the node. What a job makes is deleted when it is over, and so stands apart from what a node keeps. */
  constructor(dataDir: string, id: string, done: (id: number, answer: unknown) => void) {
    const all = join(dirname(dirname(dataDir)), 'tasks')
    this.#folders = { own: join(all, id), shared: join(all, 'shared') }
    this.#done = done
    rmSync(this.#folders.own, { recursive: true, force: true })
  }

  begin({ id, what, about }: Chore): void {
    switch (what as keyof ChoreWork) {
      case 'run':
        this.#tasks.push({ id, ...(about as ChoreWork['run']) })
        if (this.#tasks.length === 1) this.#next()
        break
      case 'stop':
        this.#stop((about as ChoreWork['stop']).id)
        break
      case 'read':
        void this.#read(about as ChoreWork['read']).then((answer) => this.#done(id, answer))
        break
      case 'take':
        void this.#take(about as ChoreWork['take']).then(
          () => this.#done(id, null),
          (error: Error) => this.#done(id, `a piece cannot be kept: ${error.message}`),
        )
        break
      case 'forget':
        this.#runner.stop()
        this.#tasks.length = 0
        sweep(this.#folders, (about as ChoreWork['forget']).terms)
    }
  }

  // -- functions

  #next(): void {
    const [task] = this.#tasks
    if (task === undefined) return
    this.#runner.run({ terms: task.terms, order: task.order, folders: this.#folders }, (outcome) => {
      this.#tasks.shift()
      // The next task starts first, because `done` may queue another one.
      this.#next()
      this.#done(task.id, outcome)
    })
  }

  #stop(id: number): void {
    const at = this.#tasks.findIndex((task) => task.id === id)
    if (at < 0) return
    this.#tasks.splice(at, 1)
    if (at > 0) return
    this.#runner.stop()
    this.#next()
  }

  // -- pieces

  /** A piece that is not there was lost with an earlier life, or with the disk. */
  async #read({ attempt, piece, at }: ChoreWork['read']): Promise<ReadAnswer> {
    const file = await open(pieceFile(this.#folders, attempt, piece)).catch(() => null)
    if (file === null) return { bytes: null, size: 0 }
    try {
      const { size } = await file.stat()
      const bytes = new Uint8Array(Math.max(0, Math.min(CHUNK_BYTES, size - at)))
      const { bytesRead } = await file.read(bytes, 0, bytes.length, at)
      return { bytes: bytes.subarray(0, bytesRead), size }
    } finally {
      await file.close()
    }
  }

  async #take({ reduce, map, at, bytes }: ChoreWork['take']): Promise<void> {
    mkdirSync(this.#folders.own, { recursive: true })
    const file = await open(takenFile(this.#folders, reduce, map), at === 0 ? 'w' : 'r+')
    try {
      await file.write(bytes, 0, bytes.length, at)
    } finally {
      await file.close()
    }
  }
}
