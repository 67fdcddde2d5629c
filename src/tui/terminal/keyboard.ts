/** Feeds terminal input to the key parser, and resolves a lone ESC byte as the Escape key after a timeout. */
import { type Key, KeyParser } from './key-parser.ts'

/** An ESC byte with nothing after it for this long is the Escape key, not the start of a sequence. */
const ESCAPE_TIMEOUT_MS = 50

export class Keyboard {
  readonly #parser = new KeyParser()
  readonly #onKeys: (keys: readonly Key[]) => void
  #timer: NodeJS.Timeout | null = null

  constructor(onKeys: (keys: readonly Key[]) => void) {
    this.#onKeys = onKeys
  }

  feed(bytes: Uint8Array): void {
    this.stop()
    this.#onKeys(this.#parser.feed(bytes))
    if (this.#parser.hasPartialSequence) this.#timer = setTimeout(() => this.#onKeys(this.#parser.flush()), ESCAPE_TIMEOUT_MS)
  }

  stop(): void {
    clearTimeout(this.#timer ?? undefined)
  }
}
