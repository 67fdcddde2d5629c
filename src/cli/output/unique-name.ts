import { parse } from 'node:path'

export function uniqueFileName(page: string, taken: ReadonlySet<string>): string {
  const { name, ext } = parse(page)
  for (let count = 1; ; count++) {
    const free = `${name}${count === 1 ? '' : `-${count}`}${ext}`
    if (!taken.has(free)) return free
  }
}
