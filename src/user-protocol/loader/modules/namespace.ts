/** The objects through which one module sees the exports of another. */

export type Namespace = Record<string, unknown>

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
  /** The wanted names, or null for all. */
  readonly names: readonly string[] | null
  /** Whether the importer would be compiled to CommonJS, and so sees later assignments and honours `__esModule`. */
  readonly honoursEsModuleMark: boolean
}

/** Fills the namespace with which an ES module sees a value of `module.exports`. */
export function viewCommonJs(namespace: Namespace, exported: unknown, { names, honoursEsModuleMark }: CommonJsView): void {
  const members: Namespace = Object(exported)
  const wanted = names?.filter((name) => name in members) ?? (typeof exported === 'string' ? [] : Object.keys(members))
  for (const name of wanted) {
    if (honoursEsModuleMark) defineBinding(namespace, name, () => members[name])
    else forwardBinding(namespace, name, members, name)
  }
  if (honoursEsModuleMark && members.__esModule === true) defineBinding(namespace, 'default', () => members.default)
  else defineConstant(namespace, 'default', exported)
}
