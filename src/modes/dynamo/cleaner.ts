/**
 * A stream grows at its end, and what was replaced stays where it was. So now and then all that is needed is stored again at the end, a
 * little at a time; once that is durable, what was there before may go.
 */

import { assert } from '../../machine/assert.ts'
import type { Stream } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { StoredRecord } from './house.ts'
import type { Kernel } from './kernel.ts'
import type { Place, Thing } from './needed.ts'
import { situations } from './situations.ts'

/** Old records may take so many times what the needed ones do, so that at most a third is written on top of what clients write. */
const OLD_PART = 3
/** Stored again at once, and the pause after it: 12 MB a second, more than clients write. */
const PIECE_BYTES = 64_000
const PAUSE_US = 5_000

interface Round {
  /** Up to here all is to go. */
  readonly upTo: number
  /** What all records took up to there. */
  readonly bytes: number
  readonly places: IterableIterator<Place>
}

export class Cleaner {
  readonly #kernel: Kernel
  readonly #again: (thing: Thing) => StoredRecord | null
  readonly #rounds: Record<Stream, Round | null> = { log: null, bulk: null }
  /** What the records took that are gone. */
  readonly #gone: Record<Stream, number> = { log: 0, bulk: 0 }

  /** `again`: the record of a thing as it is now; null if it is gone, and only its old record is there. */
  constructor(kernel: Kernel, again: (thing: Thing) => StoredRecord | null) {
    this.#kernel = kernel
    this.#again = again
  }

  /** To be called once a step. */
  look(): void {
    for (const stream of ['log', 'bulk'] as const) if (this.#rounds[stream] === null && this.#isDue(stream)) this.#begin(stream)
  }

  #isDue(stream: Stream): boolean {
    const { bytes, all } = this.#kernel.needed[stream]
    const old = all - this.#gone[stream] - bytes
    return old >= this.#kernel.options.cleanBytes && old >= OLD_PART * bytes
  }

  #begin(stream: Stream): void {
    const { needed } = this.#kernel
    const { last } = this.#kernel.written(stream)
    const round: Round = { upTo: last, bytes: needed[stream].all, places: needed[stream].places() }
    this.#rounds[stream] = round
    reached(situations.compactionStarted)
    // Old copies also tell which writes there were: that is written down before they go.
    if (stream === 'log') this.#storeAgain({ kind: 'made' })
    this.#goOn(stream, round)
  }

  #goOn(stream: Stream, round: Round): void {
    const { copies } = this.#kernel
    // What waits to be written is newer than what would be written here.
    copies.flush()
    for (let left = PIECE_BYTES; left > 0; ) {
      const next = round.places.next()
      if (next.done === true || next.value.position > round.upTo) {
        this.#end(stream, round)
        return
      }
      if (!this.#storeAgain(next.value.thing)) this.#kernel.needed[stream].forget(next.value.thing)
      left -= next.value.bytes
    }
    this.#kernel.after(PAUSE_US, () => this.#goOn(stream, round))
  }

  #storeAgain(thing: Thing): boolean {
    const record = this.#again(thing)
    if (record !== null) this.#kernel.storeAgain(record)
    return record !== null
  }

  #end(stream: Stream, { upTo, bytes }: Round): void {
    const kernel = this.#kernel
    const drop = (): void => {
      const oldest = kernel.needed[stream].places().next()
      assert(oldest.done === true || oldest.value.position > upTo, `nothing of the ${stream} goes that is needed`)
      this.#gone[stream] = bytes
      this.#rounds[stream] = null
      kernel.compact(stream, upTo)
      reached(situations.compactionDone)
      kernel.count('disk-cleanings')
    }
    if (kernel.bug === 'compact-too-early') drop()
    else kernel.whenDurable(kernel.written(stream).last, drop, stream)
  }
}
