/** Runs tasks whose input is in files, by handing all I/O and user code to the host process, outside the deterministic state machine. */
import type { HostTask } from '../../../../protocol/machine.ts'
import type { JobConfig, TaskAssignment } from '../messages.ts'
import type { TaskExecutor, TaskOutcome } from './worker.ts'

export interface HostTaskArgs {
  readonly run: { readonly terms: JobConfig; readonly order: TaskAssignment }
  readonly stop: { readonly id: number }
  readonly read: { readonly attempt: number; readonly piece: number; readonly at: number }
  readonly take: { readonly reduce: number; readonly map: number; readonly at: number; readonly bytes: Uint8Array }
  readonly forget: { readonly terms: JobConfig }
}

export interface PartitionChunk {
  readonly bytes: Uint8Array | null
  readonly size: number
}

export class HostTaskExecutor implements TaskExecutor {
  readonly #submit: (hostTask: HostTask) => void
  readonly #callbacks = new Map<number, (result: unknown) => void>()
  #lastId = 0

  constructor(submit: (hostTask: HostTask) => void) {
    this.#submit = submit
  }

  onHostTaskDone(id: number, result: unknown): void {
    const callback = this.#callbacks.get(id)
    this.#callbacks.delete(id)
    callback?.(result)
  }

  #startHostTask<W extends keyof HostTaskArgs>(
    what: W,
    about: HostTaskArgs[W],
    callback: (result: unknown) => void = () => undefined,
  ): number {
    const id = ++this.#lastId
    if (what !== 'stop' && what !== 'forget') this.#callbacks.set(id, callback)
    this.#submit({ id, what, about })
    return id
  }

  run(terms: JobConfig, order: TaskAssignment, done: (outcome: TaskOutcome) => void): () => void {
    const id = this.#startHostTask('run', { terms, order }, (result) => done(result as TaskOutcome))
    return () => {
      if (this.#callbacks.delete(id)) this.#startHostTask('stop', { id })
    }
  }

  readChunk(attempt: number, piece: number, at: number, onChunk: (bytes: Uint8Array | null, size: number) => void): void {
    this.#startHostTask('read', { attempt, piece, at }, (result) => {
      const { bytes, size } = result as PartitionChunk
      onChunk(bytes, size)
    })
  }

  storeChunk(reduce: number, map: number, at: number, bytes: Uint8Array, callback: (failure: string | null) => void): void {
    this.#startHostTask('take', { reduce, map, at, bytes }, (result) => callback(typeof result === 'string' ? result : null))
  }

  discardJob(terms: JobConfig): void {
    this.#callbacks.clear()
    this.#startHostTask('forget', { terms })
  }
}
