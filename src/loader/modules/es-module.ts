/** One instance of an ES module: its namespace, and its body, which is paused between linking and evaluation. */
import type { EsModuleInfo, Link } from '../compiled-protocol.ts'
import { defineBinding, defineConstant, forwardBinding, type Namespace } from './namespace.ts'

/** The bindings of one static import. `module` is null if they are not those of an ES module. */
interface Source {
  readonly view: Namespace
  readonly module: EsModule | null
}

type State =
  | { readonly is: 'linked' | 'running' | 'evaluated' }
  | { readonly is: 'waiting'; readonly completion: Promise<unknown> }
  | { readonly is: 'failed'; readonly error: unknown }

export class EsModule {
  readonly namespace: Namespace
  readonly #info: EsModuleInfo
  #body: Generator | AsyncGenerator | null = null
  #required: Namespace | null = null
  #sources: readonly Source[] = []
  #state: State = { is: 'linked' }
  /** The names that the module's own statements export. They take precedence over those of `export *`. */
  readonly #declared = new Set(['default'])

  constructor(info: EsModuleInfo, namespace: Namespace) {
    this.#info = info
    this.namespace = info.hasEsModuleMark ? withEsModuleMark(namespace) : namespace
  }

  /** What `require` gives. It has the mark `__esModule`, which compiled CommonJS looks for, and which `import` does not see in Node. */
  asRequired(emptyNamespace: () => Namespace): Namespace {
    if (this.#info.hasEsModuleMark) return this.namespace
    if (this.#required === null) {
      this.#required = withEsModuleMark(emptyNamespace())
      this.#updateRequired()
    }
    return this.#required
  }

  get hasStarted(): boolean {
    return this.#state.is !== 'linked'
  }

  /** Whether an importer has nothing to wait for. A module that is running is higher on the stack, in a cycle through `require`. */
  get isEvaluatedOrRunning(): boolean {
    return this.#state.is === 'evaluated' || this.#state.is === 'running'
  }

  /** Runs the body up to its pause, which hoists its functions and defines its own exports. */
  link(moduleFunction: (link: Link) => Generator | AsyncGenerator, sources: readonly Source[]): void {
    this.#sources = sources
    this.#body = moduleFunction((getters) => {
      for (const [name, get] of Object.entries(getters)) {
        this.#declared.add(name)
        defineBinding(this.namespace, name, get)
      }
      return sources.map(({ view }) => view)
    })
    this.#body.next()
    for (const { exported } of this.#info.reexports) this.#declared.add(exported)
    this.#forwardNamed()
  }

  /** Defines the names of `export *`. Call it when all imported modules are linked. */
  defineReexports(): void {
    const seen = new Set<EsModule>([this])
    const taken = new Set(this.#declared)
    const copyFrom = (exporter: EsModule): void => {
      for (const { view, module } of exporter.#info.stars.flatMap((from) => exporter.#sources[from] ?? [])) {
        if (module !== null && seen.has(module)) continue
        for (const name of Object.keys(view).filter((key) => !taken.has(key))) {
          taken.add(name)
          forwardBinding(this.namespace, name, view, name)
        }
        if (module === null) continue
        seen.add(module)
        // In a cycle, that module may not have the names of its own `export *` yet.
        copyFrom(module)
      }
    }
    copyFrom(this)
  }

  /** Runs the rest of the body, once. Returns a promise until a top-level `await` has finished. Repeats the error of a failed run. */
  evaluate(): Promise<unknown> | undefined {
    const state = this.#state
    if (state.is === 'failed') throw state.error
    if (state.is !== 'linked') return state.is === 'waiting' ? state.completion : undefined
    this.#state = { is: 'running' }
    // The imported modules have run, so their constants and the names of CommonJS files are known now.
    this.#forwardNamed()
    this.defineReexports()
    const fail = (error: unknown): never => {
      this.#state = { is: 'failed', error }
      throw error
    }
    try {
      const result = this.#body?.next()
      if (result === undefined || !('then' in result)) return this.#finish()
      const completion = result.then(() => this.#finish(), fail)
      this.#state = { is: 'waiting', completion }
      return completion
    } catch (error) {
      return fail(error)
    }
  }

  #finish(): undefined {
    this.#state = { is: 'evaluated' }
    for (const name of this.#info.constants) defineConstant(this.namespace, name, this.namespace[name])
    this.#updateRequired()
  }

  #updateRequired(): void {
    if (this.#required === null) return
    for (const name of Object.keys(this.namespace)) forwardBinding(this.#required, name, this.namespace, name)
    if (this.#state.is === 'evaluated') Object.freeze(this.#required)
  }

  #forwardNamed(): void {
    for (const { exported, from, imported } of this.#info.reexports) {
      const { view } = this.#sources[from] as Source
      if (imported === null) defineConstant(this.namespace, exported, view)
      else forwardBinding(this.namespace, exported, view, imported)
    }
  }
}

function withEsModuleMark(namespace: Namespace): Namespace {
  return Object.defineProperty(namespace, '__esModule', { value: true, configurable: true })
}
