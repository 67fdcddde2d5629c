/**
 * What a worker wants done with files. Pieces are read and written here, a little at a time; the functions of the job run in a thread, so that the node
 * hears and answers meanwhile. What the worker makes is in a folder of its own, which no later life of it uses.
 */
import { mkdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'
import type { Chore } from '../../machine/contract.ts'
import type { ChoreWork, ReadAnswer } from '../../modes/mapreduce/by-host.ts'
import type { Outcome } from '../../modes/mapreduce/worker.ts'
import { bundlePath } from '../bundles.ts'
import { type Folders, pieceFile, sweep, takenFile } from './files.ts'

/** So much of a piece goes in one message: a receiver has room for it at once. */
const CHUNK_BYTES = 61_440
/** What the functions of a job may use. With the node itself that stays below 512 MB. */
const MAX_OLD_MB = 320
const MAX_YOUNG_MB = 32

type Task = ChoreWork['run'] & { readonly id: number }

export class Chores {
  readonly #folders: Folders
  readonly #done: (id: number, answer: unknown) => void
  #thread: Worker | null = null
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
        this.#end()
        this.#tasks.length = 0
        sweep(this.#folders, (about as ChoreWork['forget']).terms)
    }
  }

  // -- functions

  #next(): void {
    const [task] = this.#tasks
    if (task === undefined) return
    this.#thread ??= this.#start()
    this.#thread.postMessage({ terms: task.terms, order: task.order, folders: this.#folders })
  }

  #start(): Worker {
    const resourceLimits = { maxOldGenerationSizeMb: MAX_OLD_MB, maxYoungGenerationSizeMb: MAX_YOUNG_MB }
    // A node is told to be sparing with young objects, of which functions make millions: the flag counts for what is started after it.
    setFlagsFromString('--max-semi-space-size=16')
    const thread = new Worker(bundlePath('tasks.js'), { resourceLimits })
    thread.on('message', (outcome: Outcome) => this.#ended(thread, outcome))
    thread.on('error', (error: Error & { code?: string }) => {
      if (thread !== this.#thread) return
      const isFull = error.code === 'ERR_WORKER_OUT_OF_MEMORY'
      const failure = isFull ? `the functions need more than ${MAX_OLD_MB} MB of memory` : `the functions ended with ${error.message}`
      this.#thread = null
      this.#ended(null, { output: null, failure })
    })
    thread.on('exit', () => {
      if (thread !== this.#thread) return
      this.#thread = null
      this.#ended(null, { output: null, failure: 'the functions called process.exit(): return from them, or throw an error' })
    })
    return thread
  }

  /** A thread that was stopped may still have had something to say. */
  #ended(thread: Worker | null, outcome: Outcome): void {
    if (thread !== this.#thread) return
    const task = this.#tasks.shift()
    if (task !== undefined) this.#done(task.id, outcome)
    this.#next()
  }

  /** Functions do not listen while they work: to stop them is to end their thread. */
  #stop(id: number): void {
    const at = this.#tasks.findIndex((task) => task.id === id)
    if (at < 0) return
    this.#tasks.splice(at, 1)
    if (at > 0) return
    this.#end()
    this.#next()
  }

  #end(): void {
    void this.#thread?.terminate()
    this.#thread = null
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
