/** WebAssembly in a realm. V8 compiles on other threads for the asynchronous functions, so here they use the synchronous ones. */
import { bufferOf, type Global } from './foreign-values.ts'

type Bytes = ArrayBuffer | ArrayBufferView

interface WebAssemblyApi {
  Module: new (bytes: Bytes) => object
  Instance: new (module: object, imports?: object) => object
}

/** The outer context compiles the modules, so that all realms can share the machine code and none is kept alive by it. */
const { Module }: WebAssemblyApi = Reflect.get(globalThis, 'WebAssembly')
/** Bounds the cache for a library that generates code as it runs. */
const MAX_CACHED_MODULES = 32
const cached: { readonly bytes: Buffer; readonly module: object }[] = []

function compile(source: Bytes): object {
  const bytes = bufferOf(source)
  const known = cached.find((one) => one.bytes.equals(bytes))
  if (known !== undefined) return known.module
  const module = new Module(source)
  if (cached.length < MAX_CACHED_MODULES) cached.push({ bytes: Buffer.from(bytes), module })
  return module
}

export function installWebAssembly(global: Global): void {
  const api: WebAssemblyApi = Reflect.get(global, 'WebAssembly')
  const instantiate = (source: object, imports?: object): object => {
    if (source instanceof Module) return new api.Instance(source, imports)
    const module = compile(source as Bytes)
    return { module, instance: new api.Instance(module, imports) }
  }
  Object.assign(api, {
    Module: new Proxy(Module, { construct: (_, [bytes]) => compile(bytes) }),
    compile: (bytes: Bytes) => new global.Promise((resolve) => resolve(compile(bytes))),
    instantiate: (source: object, imports?: object) => new global.Promise((resolve) => resolve(instantiate(source, imports))),
    compileStreaming: undefined,
    instantiateStreaming: undefined,
  })
}
