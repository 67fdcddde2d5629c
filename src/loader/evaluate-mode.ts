/** Runs a compiled protocol's files, and turns the default export into a `Mode`. */
import { basename } from 'node:path'
import { types } from 'node:util'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { ModeSource } from '../protocol/mode.ts'
import { ModeLoadError } from '../protocol/mode-load-error.ts'
import { protocol } from '../protocol/public/index.ts'
import type { Protocol } from '../protocol/public/types.ts'
import { toMode } from '../user-protocol/mode.ts'
import { type Locate, ProtocolMistake, packagePlaceOf } from '../user-protocol/protocol-errors.ts'
import { type Program, type ProtocolFile, toProgram } from '../user-protocol/resolved-definition.ts'
import { whileLoadingFor } from '../user-protocol/sources.ts'
import { displayPath } from '../util/io/user-script-files.ts'
import { watchForLastingChange } from '../util/per-computer.ts'
import { BuiltInSnapshot } from './built-in-snapshot.ts'
import { type CompiledProtocol, reasonForRealm } from './compiled-protocol.ts'
import { Printer } from './console-capture.ts'
import { type Instance, Instances } from './instances.ts'
import { freezeShared, guardFunctions } from './limit-loops-and-freeze-shared-values.ts'
import type { RealmInstances } from './realm/realm-instances.ts'
import { SourceLines } from './source-lines.ts'

/** The texts of the functions that `protocol()` returns, and of those of `Math`. */
const STATELESS_FUNCTIONS: ReadonlySet<string> = new Set(
  [...Object.values(protocol()), ...Object.getOwnPropertyNames(Math).map((name) => Reflect.get(Math, name))].map(String),
)

export interface Listeners {
  /** Gets the lines that the protocol prints. */
  readonly write?: ((line: string) => void) | undefined
  /** Gets a sentence for each part of the project that is not loaded as usual. */
  readonly note?: ((text: string) => void) | undefined
}

/** Runs a compiled protocol and returns its mode. Rejects with ModeLoadError. */
export function evaluateMode(source: ModeSource, { write, note = () => {} }: Listeners = {}): Promise<MachineMode> {
  const compiled: CompiledProtocol = JSON.parse(source.compiled)
  const printer = new Printer(write)
  for (const text of compiled.notes) note(text)
  return evaluate(source, compiled, { printer, note }, (instances, lines) => {
    const builtIns = BuiltInSnapshot.take()
    const instance = instances.run(source.path, '')
    // A file may add to the built-in objects while it loads, as a polyfill does. The first instance's additions stay, and are frozen.
    const added = builtIns.changes().map(({ value }) => value)
    const first = toGuardedProgram(instance, added, compiled.name, lines)
    // Rename a protocol that has a built-in mode's name, or lookups by mode name would confuse the two.
    const name = compiled.reservedNames.includes(first.program.name) ? basename(source.path) : first.program.name
    const instantiate = (owner: string, incarnation: number): Program => {
      let hasReadPid = false
      const process = {
        id: owner,
        get incarnation(): number {
          hasReadPid = true
          return incarnation
        },
      }
      const before = added.length > 0 ? BuiltInSnapshot.take() : null
      const another = whileLoadingFor(owner === 'rules' ? null : process, () => printer.muted(() => instances.run(source.path, owner)))
      before?.restore()
      const program = { ...toGuardedProgram(another, [], name, lines).program, name, file }
      if (!hasReadPid || incarnation > 1) return program
      const byIncarnation: Program[] = []
      return { ...program, loadedAt: (start) => (byIncarnation[start] ??= start === 1 ? program : instantiate(owner, start)) }
    }
    const emitted = Object.values(compiled.modules).flatMap(({ emittedTypes = [] }) => emittedTypes)
    const file: ProtocolFile = {
      unproven: instances.unproven ?? first.mutable,
      reservedTypes: Object.entries(compiled.modules).flatMap(([path, { reservedTypes = [] }]) =>
        reservedTypes.map(({ line, ...literal }) => ({ ...literal, place: `${basename(path)}:${line}` })),
      ),
      emittedTypes: emitted.every((type) => type !== null) ? new Set(emitted) : null,
      instantiate: (owner) => instantiate(owner, 1),
      openRealm(sources) {
        if (instances instanceof Instances)
          throw new ProtocolMistake(
            'this role was made by p.objectRole, but through an alias or inside a package, where Splitbrain cannot detect it. Write p.objectRole(…) in one of your own files',
          )
        const { host, exported } = instances.open(source.path, sources)
        return { definition: protocolOf(exported), loop: host.loop, global: host.global, adopt: (value) => host.adopt(value) }
      },
      watchBuiltIns() {
        const snapshot = BuiltInSnapshot.take()
        return () => snapshot.restore()
      },
    }
    return { ...printer.attachTo(toMode({ ...first.program, name, file })), source }
  })
}

/** Runs the compiled files, and returns the exports of the entry file. Rejects with ModeLoadError. */
export function evaluateExports(source: ModeSource): Promise<unknown> {
  return evaluate(
    source,
    JSON.parse(source.compiled),
    { printer: new Printer(), note: () => {} },
    (instances) => instances.run(source.path, '').exported,
  )
}

interface Output {
  readonly printer: Printer
  note(text: string): void
}

async function evaluate<T>(
  source: ModeSource,
  compiled: CompiledProtocol,
  output: Output,
  use: (instances: Instances | RealmInstances, lines: SourceLines) => T,
): Promise<T> {
  const { modules } = compiled
  const instances = await prepareInstances(source.path, compiled, output)
  watchLastingState(source.path, instances.unproven)
  const lines = new SourceLines(modules)
  try {
    return use(instances, lines)
  } catch (error) {
    if (error instanceof ModeLoadError) throw error
    const what = (error instanceof ProtocolMistake ? error.message : describeThrown(error)).replace(/\s*\n\s*/g, ' ')
    const hasPlace = Object.keys(modules).some((path) => what.startsWith(`${basename(path)}:`))
    throw new ModeLoadError(hasPlace ? what : `${lines.ofError(error) ?? displayPath(source.path)}: ${what}${packagePlaceOf(error)}`, {
      cause: error,
    })
  }
}

/** Call it after the loader's own changes to built-in objects, and before the user's files run. */
function watchLastingState(file: string, unproven: string | null): void {
  const builtIns = unproven === null ? BuiltInSnapshot.take() : null
  watchForLastingChange(file, () => builtIns === null || builtIns.changes().length > 0)
}

async function prepareInstances(entry: string, compiled: CompiledProtocol, { printer, note }: Output): Promise<Instances | RealmInstances> {
  if (reasonForRealm(compiled) !== null) {
    // Realms need the compiler, which would slow down the start of every other protocol's processes.
    const { RealmInstances } = await import('./realm/realm-instances.ts')
    return new RealmInstances(entry, compiled, printer)
  }
  const instances = new Instances(compiled, printer, note)
  await instances.prepare()
  return instances
}

/** Limits the instance's loops and freezes its values and `moreValues`. `mutable` describes a value that could not be frozen. */
function toGuardedProgram(
  { exported, allExports, packageValues, guard }: Instance,
  moreValues: readonly unknown[],
  name: string,
  lines: SourceLines,
): { readonly program: Program; readonly mutable: string | null } {
  const definition = protocolOf(exported)
  const originals = guardFunctions(definition, guard)
  const mutable = freezeShared(
    {
      roots: [...allExports, ...guard.shared.splice(0).map(readVariable), ...moreValues],
      foreign: packageValues,
      originals,
      isUserFunction: (value) => lines.ofFunction(value) !== undefined,
      isStateless: (value) => STATELESS_FUNCTIONS.has(Function.prototype.toString.call(value)),
    },
    guard,
  )
  const locate: Locate = (what) => (Array.isArray(what) ? lines.ofKey(what) : lines.ofFunction(originals.get(what) ?? what))
  return { program: toProgram(definition, name, locate), mutable: mutable && `${mutable} at the top level` }
}

function protocolOf(exported: unknown): Protocol {
  const isProtocol = (value: unknown): value is Protocol => (value as Protocol | null)?.kind === 'protocol'
  const fallback = (exported as { readonly default?: unknown } | null)?.default
  const found = [fallback, exported].find(isProtocol)
  if (found !== undefined) return found
  const wrong = fallback === undefined ? 'the file has no default export' : 'the default export is not a protocol'
  throw new ProtocolMistake(`${wrong}. End the file with: export default p.define({ roles: { n: server } })`)
}

/** Reads a variable through its getter. Returns undefined if the getter throws because the variable's declaration has not run. */
function readVariable(read: () => unknown): unknown {
  try {
    return read()
  } catch {
    return undefined
  }
}

function describeThrown(error: unknown): string {
  if (types.isNativeError(error)) return `while the file loads: ${error.name}: ${error.message}`
  return `while the file loads, it throws ${typeof error === 'object' && error !== null ? 'an object' : String(error)}`
}
