/** The variables that a compiled file finds around it: its globals, `import()` and `import.meta`, and for a user's file the guards. */
import { basename, dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { noteTableKey } from '../../user-protocol/change-tracker.ts'
import type { CodeHost } from '../code-host.ts'
import type { Printer } from '../console-capture.ts'
import type { Guard } from '../loop-and-sharing-guard.ts'

export type Variables = Readonly<Record<string, unknown>>

export function userFileVariables(path: string, host: CodeHost, guard: Guard, printer: Printer): Variables {
  const console = printer.consoleAt(basename(path))
  const consoles: object[] = []
  return {
    ...host.fileGlobals(console),
    $sb_guard: guard,
    $sb_key: noteTableKey,
    $sb_file: path,
    // Only the instances of plain roles have frozen values, and only after loading.
    $sb_writable: (owner: unknown) => (guard.frozen.size > 0 && isReadOnly(owner, guard) ? withStrictWrites(owner) : owner),
    // Returns a console that tags its output with the source line. If the user's code defines its own `console`, returns that.
    $sb_console: (named: unknown, line: number) => {
      if (named !== console) return named
      consoles[line] ??= printer.consoleAt(`${basename(path)}:${line}`)
      // A file may assign to `console.log` as it loads. It gets a copy then, since the console is frozen.
      return guard.isLoading ? { ...consoles[line] } : consoles[line]
    },
  }
}

/** An object also cannot take a property that it inherits from a frozen one. */
function isReadOnly(value: unknown, { frozen }: Guard): value is object {
  return Object(value) === value && (!Object.isExtensible(value) || frozen.has(Object.getPrototypeOf(value)))
}

/** Returns a stand-in through which sloppy code changes `owner` as strict code does: a change that fails throws a TypeError. */
function withStrictWrites(owner: object): object {
  const members = owner as Record<PropertyKey, unknown>
  const handler: ProxyHandler<object> = {
    get: (_, key) => members[key],
    set(_, key, value) {
      members[key] = value
      return true
    },
    deleteProperty: (_, key) => delete members[key],
  }
  return new Proxy({}, handler)
}

/** `import.meta`. Few files read its URL, so that is computed on demand. */
export class ImportMeta {
  readonly filename: string
  readonly dirname: string
  readonly resolve: (specifier: string) => string
  readonly #query: string

  constructor(path: string, query: string, host: CodeHost) {
    this.#query = query
    this.resolve = Object.freeze((specifier: string) => host.resolveUrl(specifier, this.url))
    this.filename = path
    this.dirname = dirname(path)
  }

  get url(): string {
    return pathToFileURL(this.filename).href + this.#query
  }
}
