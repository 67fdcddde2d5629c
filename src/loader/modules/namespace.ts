/** The objects through which one module sees the exports of another. */
import type { ImportKind } from '../compiled-protocol.ts'

export type Namespace = Record<string, unknown>

/** Marks the copy of a namespace that Node's own `import()` gave. Its `default` is the default export for every importer. */
export const IMPORTED_BY_NODE = Symbol('imported by Node')

/** `empty` is a new object of the context in which the modules run. */
export function toNamespace(empty: object): Namespace {
  return Object.defineProperty(Object.setPrototypeOf(empty, null), Symbol.toStringTag, { value: 'Module' })
}

export function defineBinding(namespace: Namespace, name: string, get: () => unknown): void {
  Object.defineProperty(namespace, name, { get, enumerable: true, configurable: true })
}

/** For a binding that cannot change any more. Reading a value is much faster than calling a getter. */
export function defineConstant(namespace: Namespace, name: string, value: unknown): void {
  Object.defineProperty(namespace, name, { value, writable: false, enumerable: true, configurable: true })
}

export function forwardBinding(namespace: Namespace, name: string, source: Namespace, sourceName: string): void {
  const found = Object.getOwnPropertyDescriptor(source, sourceName)
  // The source may be a proxy that replaces some members, so the descriptor's own value is not used.
  if (found !== undefined && 'value' in found) defineConstant(namespace, name, source[sourceName])
  else defineBinding(namespace, name, () => source[sourceName])
}

export interface CommonJsView {
  readonly kind: ImportKind
  /** The wanted names, or null for all. */
  readonly names: readonly string[] | null
  /** Whether the importer would be compiled to CommonJS, and so sees later assignments and honours `__esModule`. */
  readonly honoursEsModuleMark: boolean
}

/** Fills the namespace with which an ES module sees a value of `module.exports`. */
export function viewCommonJs(namespace: Namespace, exported: unknown, { kind, names, honoursEsModuleMark }: CommonJsView): void {
  const members: Namespace = Object(exported)
  const isWhole = names === null && typeof exported !== 'string'
  const wanted = isWhole ? Object.keys(members) : (names ?? []).filter((name) => name in members)
  for (const name of wanted) {
    if (honoursEsModuleMark) defineBinding(namespace, name, () => members[name])
    else forwardBinding(namespace, name, members, name)
  }
  if (isWhole && honoursEsModuleMark && kind === 'static') exposeMethods(namespace, members)
  const hasOwnDefault = IMPORTED_BY_NODE in members || (honoursEsModuleMark && members.__esModule === true)
  if (hasOwnDefault) defineBinding(namespace, 'default', () => members.default)
  else defineConstant(namespace, 'default', exported)
}

/** Under tsx, `import * as` also gives the methods of an exported instance, and the static methods of an exported class. */
function exposeMethods(namespace: Namespace, members: Namespace): void {
  Object.setPrototypeOf(namespace, Object.getPrototypeOf(members))
  for (const name of Object.getOwnPropertyNames(members))
    if (!Object.hasOwn(namespace, name)) Object.defineProperty(namespace, name, { get: () => members[name], configurable: true })
}
