/** Interns the inputs of the fast engine, so that equal inputs share their memoised calls. */

import { HashIndex } from '../../user-protocol/interned/hash-index.ts'
import type { ValueTable } from '../../user-protocol/interned/value-table.ts'
import type { Composite } from '../../user-protocol/interned/values.ts'
import { mixHash } from '../../util/mix-hash.ts'
import type { Input } from './types.ts'

export class InputTable {
  size = 0
  readonly #table: ValueTable
  readonly #inputs = new HashIndex<Input>()
  /** The newest content for each name. The next one usually equals it in most parts. */
  readonly #newest = new Map<string, Composite>()

  constructor(table: ValueTable) {
    this.#table = table
  }

  internContent(name: string, data: object): Composite {
    const like = this.#newest.get(name)
    const content = this.#table.intern(data, like)
    if (content !== like) this.#newest.set(name, content)
    return content
  }

  intern(kind: Input['kind'], name: string, content: Composite, from: number, to: number): Input {
    const inputs = this.#inputs
    const hash = mixHash(mixHash(content.id, from), to)
    for (let known = inputs.first(hash); known !== undefined; known = inputs.next(hash))
      if (known.content === content && known.from === from && known.to === to) return known
    const nameHash = mixHash(this.#table.hashOf(kind), this.#table.hashOf(name))
    const input = { kind, from, to, name, nameHash, content, firstCall: undefined }
    inputs.add(hash, input)
    this.size++
    return input
  }
}
