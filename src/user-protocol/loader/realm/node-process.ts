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
  const write = (text: unknown): boolean => {
    global.console.log(String(text).trimEnd())
    return true
  }
  const members = Object.assign(new EventEmitter(), seeded.process, {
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
    stdout: Object.assign(new EventEmitter(), { fd: 1, write }),
    stderr: Object.assign(new EventEmitter(), { fd: 2, write }),
    emitWarning: write,
    nextTick: loop.nextTick,
    umask: () => 0o022,
    getActiveResourcesInfo: () => [],
    setSourceMapsEnabled: () => undefined,
    getBuiltinModule: (name: string) => process.getBuiltinModule(name) && require(execPath, name),
    exit: refusal('process.exit', EXIT),
    abort: refusal('process.abort', EXIT),
    kill: refusal('process.kill', EXIT),
    chdir: refusal('process.chdir', FILES),
  })
  for (const name of Object.keys(PROCESS_MEMBERS)) forward(members, PROCESS_MEMBERS, name)
  lazily(members, 'stdin', () => {
    const { Readable } = require('', 'stream') as typeof import('node:stream')
    return Object.assign(new Readable({ read: refusal('process.stdin.read', TERMINAL) }), { fd: 0 })
  })
  return members
}
