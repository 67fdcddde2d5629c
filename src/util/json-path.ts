/** Paths into JSON: members, indexes and wildcards, as written in JSONPath (`$.a[*].b`), jq (`.a[].b`) and k6 (`a.#.b`). */

export interface JsonPath {
  readonly text: string
  /** A member's name or an index; null is a wildcard. */
  readonly steps: readonly (string | null)[]
}

const STEP = /\.?\[\*?\]|\.[*#]|\.?\[(\d+)\]|\.?\["([^"]*)"\]|\.?\['([^']*)'\]|\."([^"]*)"|\.([\p{L}\d_@-]+)/guy

/** Returns null if the text is no path. */
export function parseJsonPath(text: string): JsonPath | null {
  if (text === '.') return { text, steps: [] }
  const rest = /^[$.[]/.test(text) ? text.replace(/^\$/, '') : `.${text}`
  const matches = [...rest.matchAll(STEP)]
  if (matches.map(([step]) => step).join('') !== rest) return null
  return { text, steps: matches.map((match) => match.slice(1).find((name) => name !== undefined) ?? null) }
}

export function select(json: unknown, { steps }: Pick<JsonPath, 'steps'>): unknown[] {
  let values: unknown[] = json === undefined ? [] : [json]
  for (const step of steps) {
    values = values.flatMap(membersOf).flatMap(([name, member]) => (step === null || step === name ? [member] : []))
  }
  return values
}

export function membersOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : []
}

/** Returns undefined if the text is no JSON. */
export function parseJson(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ''), reviver)
  } catch {
    return undefined
  }
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Returns all strings in plain data, at any depth. */
export function textsIn(data: unknown): string[] {
  return typeof data === 'string' ? [data] : membersOf(data).flatMap(([, member]) => textsIn(member))
}
