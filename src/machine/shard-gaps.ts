/** Whether the parts that several machines did (`--shard`) make up the whole work. */
import { parseShard, shardText } from './shard.ts'

export interface GivenParts {
  readonly file: string
  /** As in `2/5`; none where the result does not say. */
  readonly shards: readonly string[]
}

export interface Gaps {
  /** A line for each split that lacks parts: the result is not known. */
  readonly missing: readonly string[]
  /** What is odd, and loses nothing. */
  readonly notes: readonly string[]
}

const MOST_NAMED = 10

/** `work`: what was shared, such as `the labs`. Each split has to be whole by itself, since two splits may be of different work. */
export function gapsOf(work: string, given: readonly GivenParts[]): Gaps {
  const parts = given.flatMap(({ file, shards }) => shards.flatMap((text) => parseShard(text) ?? []).map((shard) => ({ file, ...shard })))
  const splits = [...new Set(parts.map(({ of }) => of))].sort((a, b) => a - b)
  const missing: string[] = []
  const notes: string[] = []
  if (splits.length > 1) {
    const named = parts.map((one) => `${one.file} is ${shardText(one)}`)
    notes.push(`the parts of ${work} come from different splits: ${listed(named)}. Give every machine the same number after the /`)
  }
  for (const of of splits) {
    const lacking: string[] = []
    for (let part = 1; part <= of; part++) {
      const name = shardText({ part, of })
      const files = parts.filter((one) => one.of === of && one.part === part).map(({ file }) => file)
      if (files.length === 0) lacking.push(name)
      if (files.length > 1)
        notes.push(`part ${name} of ${work} is given more than once: ${listed(files)}. If it is the same work, give only one`)
    }
    if (lacking.length === 0) continue
    const which = lacking.length === 1 ? `part ${listed(lacking)} of ${work} is` : `parts ${listed(lacking)} of ${work} are`
    missing.push(`${which} missing, so the result is not known. Run what is missing with --shard, and join all parts again`)
  }
  return { missing, notes }
}

function listed(names: readonly string[]): string {
  return names.slice(0, MOST_NAMED).join(', ') + (names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : '')
}
