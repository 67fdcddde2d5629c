/** `process` in a realm. The environment is empty, and the arguments and the figures are constant, so that no shell changes a run. */
import { EventEmitter } from 'node:events'
import { MAIN_FILE } from '../modules/commonjs-module.ts'
import { PROCESS_MEMBERS } from '../virtual-host.ts'
import { forward, lazily } from './members.ts'
import type { RealmParts } from './realm-parts.ts'
import { EXIT, FILES, INTERNALS, refusal, TERMINAL } from './refusals.ts'

/** Older packages read the constants from here, or take functions that they call much later. */
function binding(name: string): object {
  const builtIn = process.getBuiltinModule
  if (name === 'natives') return Object.fromEntries(builtIn('node:module').builtinModules.map((module) => [module, '']))
  if (name === 'constants') return Object.fromEntries(['os', 'fs', 'crypto', 'zlib'].map((id) => [id, Object(builtIn(id)).constants]))
  return new Proxy({}, { get: (_, key) => refusal(`process.binding('${name}').${String(key)}`, INTERNALS) })
}

export function createProcess({ global, loop, seeded, require }: RealmParts): object {
  const { version, versions, platform, arch, release, features, config, execPath, cwd } = process
  const print = (text: unknown): void => global.console.log(String(text instanceof Uint8Array ? Buffer.from(text) : text).trimEnd())
  const write = (text: unknown, ...options: unknown[]): boolean => {
    print(text)
    const callback = options.at(-1)
    if (typeof callback === 'function') loop.nextTick(callback, null)
    return true
  }
  // Node's `pipe` ends every stream but the real standard ones, so `end` must leave this one open.
  const output = (fd: number): object => Object.assign(new EventEmitter(), { fd, writable: true, write, end: () => undefined })
  const exiting = (name: string) => (): never => {
    loop.rethrowUncaught()
    return refusal(`process.${name}`, EXIT)()
  }
  const members = Object.assign(loop.events, seeded.process, {
    [Symbol.toStringTag]: 'process',
    version,
    versions,
    platform,
    arch,
    release,
    features,
    config,
    execPath,
    cwd,
    binding,
    title: 'node',
    argv0: 'node',
    env: {},
    argv: [execPath, MAIN_FILE],
    execArgv: [],
    stdout: output(1),
    stderr: output(2),
    emitWarning: print,
    nextTick: loop.nextTick,
    umask: () => 0o022,
    getActiveResourcesInfo: () => [],
    setSourceMapsEnabled: () => undefined,
    getBuiltinModule: (name: string) => process.getBuiltinModule(name) && require(execPath, name),
    exit: exiting('exit'),
    abort: exiting('abort'),
    kill: exiting('kill'),
    chdir: refusal('process.chdir', FILES),
  })
  for (const name of Object.keys(PROCESS_MEMBERS)) forward(members, PROCESS_MEMBERS, name)
  lazily(members, 'stdin', () => {
    const { Readable } = require('', 'stream') as typeof import('node:stream')
    return Object.assign(new Readable({ read: refusal('process.stdin.read', TERMINAL) }), { fd: 0 })
  })
  return members
}
