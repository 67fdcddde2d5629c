/** Splits work among CI machines (`--shard`): every machine gets the same list and takes its own slice. */

export interface CiSlice {
  /** The slice's number, from 1. */
  readonly part: number
  readonly of: number
}

/** Formats a slice as it is typed and recorded: `2/5`. */
export function formatCiSlice({ part, of }: CiSlice): string {
  return `${part}/${of}`
}

export function parseCiSlice(text: string): CiSlice | null {
  const [, part = '', of = ''] = /^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []
  return Number(part) < 1 || Number(part) > Number(of) ? null : { part: Number(part), of: Number(of) }
}

/** Returns the slice's share of an inclusive range, or null if that share is empty. */
export function ciSliceOfRange([from, to]: readonly [number, number], { part, of }: CiSlice): readonly [number, number] | null {
  const count = to - from + 1
  const [first, next] = [part - 1, part].map((parts) => from + Math.floor((count * parts) / of)) as [number, number]
  return first < next ? [first, next - 1] : null
}

/** Returns this CI machine's items: every n-th one. Neighbouring labs take similar time, so this balances the machines. */
export function ciSliceOf<T>(all: readonly T[], slice: CiSlice | undefined): readonly T[] {
  return slice === undefined ? all : all.filter((_, at) => at % slice.of === slice.part - 1)
}
