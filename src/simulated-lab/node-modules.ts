/** Decides what each of Node's modules is on a simulated computer: imitated, the real one because it only computes, or refused. */
import type { Computer } from '../simulated-host/computer.ts'
import type { Members } from '../simulated-host/platform.ts'

/** These modules use no clock, no thread and no device. */
const COMPUTING = ['assert', 'buffer', 'events', 'module', 'path', 'stream', 'string_decoder', 'url', 'util', 'vm']
/** The members of other modules that only compute, or that read what does not change during a run. */
const REAL_MEMBERS: Readonly<Record<string, readonly string[]>> = {
  // Random bytes name only temporary files, which several computers in one folder must not share.
  crypto: ['createHash', 'randomBytes'],
  os: ['constants', 'homedir', 'tmpdir'],
  perf_hooks: ['createHistogram'],
  zlib: ['constants', 'crc32', 'brotliCompressSync', 'brotliDecompressSync'],
}
/** A simulated process has no heap or priority of its own to tune. */
const STAND_INS: Readonly<Record<string, Members>> = {
  os: { hostname: () => 'simulated', setPriority: () => {} },
  v8: { setFlagsFromString: () => {} },
}
/** `build.mjs` gives execa's chunk this name. */
const EXECA_CHUNK = './chunk-execa.cjs'

/** Returns undefined for a chunk that runs as it is. */
export function moduleOn(computer: Computer, path: string): unknown {
  if (path === EXECA_CHUNK) {
    const execa = (program: string, args: readonly string[], { stdio }: Members): unknown => ({
      nodeChildProcess: computer.processes.spawn([program, ...args], stdio),
    })
    return { execa }
  }
  if (path.startsWith('./')) return undefined
  const name = path.replace(/^node:/, '')
  const real = (): Members => process.getBuiltinModule(name) as Members
  if (COMPUTING.includes(name)) return real()
  const members = Object.defineProperties(
    { ...Object.fromEntries((REAL_MEMBERS[name] ?? []).map((member) => [member, real()[member]])), ...STAND_INS[name] },
    Object.getOwnPropertyDescriptors(computer.modules[name] ?? {}),
  )
  return computer.partial(`node:${name}`, members)
}
