/** Error hints for mode names that users may try: synonyms of existing modes, and modes that do not exist yet. */

export const MODE_NAME_HINTS: Readonly<Record<string, string>> = {
  'primary-backup': 'is called primary here: write mode=primary',
  sharding: 'is called sharded here: write mode=sharded',
  mapreduce: 'comes in a later version',
}

/** Returns the hint for a name, or undefined if the table has none. */
export function lookUpNameHint(table: Readonly<Record<string, string>>, word: string): string | undefined {
  return Object.hasOwn(table, word) ? `${word} ${table[word]}` : undefined
}
