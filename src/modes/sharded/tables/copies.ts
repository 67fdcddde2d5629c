/** The records of one row in the fragments that may have it: how they are read, and replaced by compare-and-set. */
import { fits, MAX_KEY_BYTES } from '../../limits.ts'
import { keyIn, rowKey } from './keys.ts'
import { type RowRecord, readRecord, revised } from './record.ts'
import type { Fragment } from './schema.ts'
import { type Answer, type Ask, askedOf, refused, type Scene, type Steps, silentWords } from './work.ts'

/** What one fragment had under the key of a row when it was read. */
export interface Copy extends RowRecord {
  readonly fragment: Fragment
  readonly key: string
  /** Exactly as stored; null for nothing. */
  readonly text: string | null
}

export function copyOf({ fragment, key }: Pick<Ask, 'fragment' | 'key'>, text: string | null): Copy {
  return { ...readRecord(text), fragment, key, text }
}

export function askRow({ table }: Scene, fragment: Fragment, key: string): Ask {
  return { fragment, f: 'get', key: rowKey(table, fragment, key), value: null }
}

export interface Reading {
  /** Of the fragments that answered. */
  readonly copies: readonly Copy[]
  /** The answer for a write that cannot do without the other fragments; null if all answered. */
  readonly silence: Answer | null
}

export function* readCopies(scene: Scene, fragments: readonly Fragment[], key: string): Steps<Reading> {
  const asks = fragments.map((fragment) => askRow(scene, fragment, key))
  const answers = yield asks
  const copies = asks.flatMap((ask, i) => (answers[i]?.outcome === 'ok' ? [copyOf(ask, answers[i]?.value ?? null)] : []))
  const silent = fragments.filter((_, i) => answers[i]?.outcome !== 'ok')
  if (silent.length === 0) return { copies, silence: null }
  const why = `${silentWords(scene, silent, answers)}, so nothing was changed (${askedOf(scene, fragments)})`
  return { copies, silence: refused('no-answer', why) }
}

/** Succeeds only if nobody else has written the record since it was read. */
export function replace(copy: Copy, changes: Parameters<typeof revised>[1]): Ask & { readonly value: readonly [string | null, string] } {
  return { fragment: copy.fragment, f: 'cas', key: copy.key, value: [copy.text, revised(copy, changes)] }
}

/** Rows are stored under composed keys (NFC). Earlier versions stored a key as it was typed, so one with accents may be there decomposed (NFD). */
export function spellingsOf({ table }: Scene, key: string): readonly string[] {
  const decomposed = keyIn('NFD', key)
  const isPossible = decomposed !== key && table.fragments.some((fragment) => fits(rowKey(table, fragment, decomposed), MAX_KEY_BYTES))
  return isPossible ? [key, decomposed] : [key]
}

/** The spelling of the key that a write must use, or its answer if a fragment is silent. Only a key with accents costs a read. */
export function* storedKey(scene: Scene, fragments: readonly Fragment[], key: string): Steps<string | Answer> {
  const [, decomposed] = spellingsOf(scene, key)
  if (decomposed === undefined) return key
  const { copies, silence } = yield* readCopies(scene, fragments, decomposed)
  return copies.some(({ text }) => text !== null) ? decomposed : (silence ?? key)
}
