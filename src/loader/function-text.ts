/**
 * Hides inserted checks from the text of a function. Code may send that text to another node and run it there, or read names from it.
 */

const OPEN = ' /*<sb*/'
const CLOSE = '/*sb>*/'
const MARK = / \/\*<sb\*\/|\/\*sb>\*\//g

/** Encloses inserted code in comments, by which `withoutInsertions` finds it. The space keeps a preceding slash from starting a comment. */
export function marked(insertion: string): string {
  return insertion === '' ? '' : OPEN + insertion + CLOSE
}

/** Insertions may nest, and the text of an arrow function may end inside one. */
export function withoutInsertions(text: string): string {
  let result = ''
  let copied = 0
  let depth = 0
  for (const { 0: mark, index } of text.matchAll(MARK)) {
    if (depth === 0) result += text.slice(copied, index)
    depth = Math.max(0, depth + (mark === OPEN ? 1 : -1))
    copied = index + mark.length
  }
  return depth === 0 ? result + text.slice(copied) : result
}

const changed = new WeakSet<object>()

/** Makes `toString` of a context's functions leave out the insertions. A proxy keeps the text of `toString` itself native. */
export function hideInsertionsIn({ Function: { prototype } }: typeof globalThis): void {
  if (changed.has(prototype)) return
  changed.add(prototype)
  prototype.toString = new Proxy(prototype.toString, { apply: (target, self) => withoutInsertions(Reflect.apply(target, self, [])) })
}
