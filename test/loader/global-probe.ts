/** Finds out by experiment what each global of a protocol depends on. */
import { vi } from 'vitest'
import { compileProtocol } from '../../src/loader/compile-with-imports.ts'
import { Printer } from '../../src/loader/console-capture.ts'
import { Instances } from '../../src/loader/instances.ts'
import { RealmInstances } from '../../src/loader/realm/realm-instances.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import type { Environment } from '../../src/user-protocol/process-state.ts'
import { handlerSources, setRunningEnvironment } from '../../src/user-protocol/sources.ts'
import { folderWith } from './protocol-files.ts'

/** `seeded` follows the node's identity, clocks or random numbers. `leaking` differs between two runs of the same node. */
export type Behaviour = 'pure' | 'seeded' | 'refused' | 'leaking'

export interface Place {
  readonly role: 'plain' | 'object'
  readonly code: 'file' | 'package'
}

interface Probe {
  /** Lists the roots, their members, and the members of those that are namespaces. */
  paths(): string[]
  /** Reads, calls or constructs what is at the path, and describes the result. */
  observe(path: string): string
}

/** The members of a root in `shallow` are left out. Functions get no arguments, so none has a file or an address to act on. */
const probeSource = (roots: readonly string[], shallow: readonly string[]): string => `
const roots = { ${roots.map((root) => `${JSON.stringify(root)}: () => ${root}`).join()} }
const isObject = (value) => Object(value) === value
const attempt = (work) => {
  try { return work() } catch (error) { return /^(Refusal|ProtocolMistake)$/.test(error.name) ? 'REFUSED' : 'throws' }
}
function keysOf(value) {
  const keys = new Set()
  for (let owner = value; isObject(owner) && Object.getPrototypeOf(owner) !== null; owner = Object.getPrototypeOf(owner)) {
    for (const key of Object.getOwnPropertyNames(owner)) keys.add(key)
    if (typeof owner === 'function') break
  }
  for (const key in value) keys.add(key)
  return [...keys].filter((key) => !/^(constructor|prototype|stack|caller|arguments|_.*)$/.test(key))
}
function describe(value, depth) {
  if (!isObject(value)) return String(value)
  if (typeof value === 'function' || depth === 0) return typeof value
  if (typeof value.then === 'function') return typeof value.then(undefined, () => {})
  const members = keysOf(value).map((key) => key + attempt(() => describe(value[key], depth - 1)))
  return attempt(() => (value instanceof Date ? +value : '')) + members.join()
}
const membersOf = (path, value) => (isObject(value) ? keysOf(value).map((key) => path + ' ' + key) : [])
exports.paths = () => Object.entries(roots).flatMap(([root, read]) => {
  const value = attempt(read)
  if (${JSON.stringify(shallow)}.includes(root)) return root
  const inner = (key) => (typeof attempt(() => value[key]) === 'object' ? membersOf(root + ' ' + key, value[key]) : [])
  return [root, ...membersOf(root, value), ...(isObject(value) ? keysOf(value).filter((key) => /^[A-Z]/.test(key)).flatMap(inner) : [])]
})
exports.observe = (path) => {
  const root = Object.keys(roots).find((one) => one === path) ?? path.split(' ')[0]
  let owner, value
  try { value = roots[root]() } catch (error) { if (error.name === 'ReferenceError') return 'REFUSED'; value = attempt(() => { throw error }) }
  if (value === undefined && path === root && root !== 'undefined') return 'REFUSED'
  for (const key of path.slice(root.length).split(' ').slice(1)) [owner, value] = [value, attempt(() => value[key])]
  if (typeof value !== 'function') return isObject(value) && !root.includes('(') ? 'object' : describe(value, 3)
  const isClass = /(^| )[A-Z]\\w*$/.test(path)
  return attempt(() => describe(value.call(owner), 3)) + (isClass ? attempt(() => describe(/Event$/.test(path) ? new value('a') : new value(), 3)) : '')
}`

const NODES = [
  { id: 'n1', incarnation: 1, nowMs: 10, wallMs: 1_700_000_000_000 },
  { id: 'n2', incarnation: 2, nowMs: 77_777, wallMs: 1_800_012_345_678 },
] as const

/** `roots` are expressions without spaces. Returns the behaviour of each path, such as `Temporal.Now.instant`. */
export async function behavioursOf(roots: readonly string[], shallow: readonly string[], place: Place): Promise<Map<string, Behaviour>> {
  const file = place.code === 'file' ? './probe.cjs' : 'probe'
  const source = probeSource(roots, shallow)
  const folder = folderWith({
    'main.cjs': `module.exports = require('${file}')`,
    'probe.cjs': source,
    'node_modules/probe/index.js': source,
  })
  const { path: entry, compiled } = compileProtocol('main.cjs', folder, [])
  const plain = new Instances(JSON.parse(compiled), new Printer(), () => {})
  if (place.role === 'plain') await plain.prepare()

  function observeAll(node: (typeof NODES)[number]): Map<string, string> {
    const asNode = <T>(work: () => T): T => {
      const outer = setRunningEnvironment({ ...node, random: seededRandom(node.id) } as Environment)
      try {
        return work()
      } finally {
        setRunningEnvironment(outer)
      }
    }
    const realm = place.role === 'object' ? new RealmInstances(entry, JSON.parse(compiled), new Printer()) : null
    const opened = realm && asNode(() => realm.open(entry, handlerSources))
    const probe = (opened ?? plain.run(entry, node.id)).exported as Probe
    const step = <T>(work: () => T): T => asNode(() => (opened === null ? work() : opened.host.loop.run(work)))
    const observe = (path: string): string => {
      try {
        return step(() => probe.observe(path))
      } catch (error) {
        return (error as Error).name === 'Refusal' ? 'REFUSED' : 'throws'
      }
    }
    return new Map([...step(probe.paths)].map((path) => [path, observe(path)]))
  }

  const [first, other] = [observeAll(NODES[0]), observeAll(NODES[1])]
  const endedAt = Date.now()
  await vi.waitUntil(() => Date.now() > endedAt, { interval: 1 })
  const again = observeAll(NODES[0])
  const behaviourOf = (path: string, seen: string): Behaviour => {
    if (again.get(path) !== seen) return 'leaking'
    if (other.get(path) !== seen) return 'seeded'
    return seen.startsWith('REFUSED') ? 'refused' : 'pure'
  }
  return new Map([...first].map(([path, seen]) => [roots.includes(path) ? path : path.replaceAll(' ', '.'), behaviourOf(path, seen)]))
}
