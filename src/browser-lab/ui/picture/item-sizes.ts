/** Reads the sizes with which the items of a process form a table. */
import type { PictureItem } from '../../../protocol/public/types.ts'

export function sizeOf(item: PictureItem): number {
  return typeof item === 'string' ? 0 : (item.size ?? 0)
}

export function isTable(items: readonly PictureItem[]): boolean {
  return items.length > 0 && items.every((item) => sizeOf(item) > 0)
}
