/** A part of the work, for one of several machines: every machine gets the same list, and takes each n-th of it. */

export interface Shard {
  /** From 1. */
  readonly part: number
  readonly of: number
}

/** `2/5`, as it is typed and as results record it. */
export function shardText({ part, of }: Shard): string {
  return `${part}/${of}`
}

/** Null for what is no part. */
export function parseShard(text: string): Shard | null {
  const [, part = '', of = ''] = /^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []
  return Number(part) < 1 || Number(part) > Number(of) ? null : { part: Number(part), of: Number(of) }
}

/** A part of the numbers from `from` to `to`, both included; null where none is left for it. */
export function shardOfRange([from, to]: readonly [number, number], { part, of }: Shard): readonly [number, number] | null {
  const count = to - from + 1
  const [first, next] = [part - 1, part].map((parts) => from + Math.floor((count * parts) / of)) as [number, number]
  return first < next ? [first, next - 1] : null
}

/** Neighbours go to different machines: labs of one folder take about as long as each other. */
export function shardOf<T>(all: readonly T[], shard: Shard | undefined): readonly T[] {
  return shard === undefined ? all : all.filter((_, at) => at % shard.of === shard.part - 1)
}
