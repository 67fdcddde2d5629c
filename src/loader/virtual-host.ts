/** The computer that a process of a protocol sees. Its name and addresses follow from the process's id, and the rest is constant. */
import { isClient, isNode } from '../protocol/endpoint-ids.ts'
import type { Id } from '../protocol/public/types.ts'
import { runningId, runningIncarnation } from '../user-protocol/sources.ts'

/** Each restart raises the pid by this much. It is odd, because generators of ids use only the low bits of a pid. */
const PID_STEP = 1009
/** Linux has no pid above 2 ** 22. */
const MAX_PID_STEPS = 4096
const MEMORY_BYTES = 8 * 2 ** 30
const USER = { uid: 1000, gid: 1000, username: 'node', homedir: '/home/node', shell: '/bin/sh' }

/** Returns a number below PID_STEP: that of a node itself, from 500 for a helper, from 800 for a client, and 0 outside any process. */
function hostNumber(id: Id | null): number {
  if (id === null) return 0
  const number = Number(id.slice(1))
  if (isNode(id)) return number % 500
  return isClient(id) ? 800 + (number % 200) : 500 + (((id.charCodeAt(0) % 32) * 11 + number) % 300)
}

function networkInterfaces(): object {
  const number = hostNumber(runningId())
  const bytes = [10, 0, number >> 8, number & 0xff]
  const mac = [2, 0, ...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(':')
  const ipv4 = (address: string, mac: string, internal: boolean): object[] => [
    { address, netmask: '255.0.0.0', family: 'IPv4', mac, internal, cidr: `${address}/8` },
  ]
  return { lo: ipv4('127.0.0.1', '00:00:00:00:00:00', true), eth0: ipv4(bytes.join('.'), mac, false) }
}

/** Several processes share these functions. They are frozen, so that none can carry a value. */
function frozen<T extends Record<string, object>>(functions: T): T {
  for (const shared of Object.values(functions)) Object.freeze(shared)
  return functions
}

/** The members to replace in `node:os`. */
export const OS_MEMBERS = frozen({
  hostname: () => runningId() ?? 'localhost',
  networkInterfaces,
  userInfo: () => ({ ...USER }),
  cpus: () => [{ model: 'virtual', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
  availableParallelism: () => 1,
  totalmem: () => MEMORY_BYTES,
  freemem: () => MEMORY_BYTES,
  loadavg: () => [0, 0, 0],
  getPriority: () => 0,
  release: () => '6.0.0',
  version: () => 'virtual',
})

/** The members of `node:os` that name folders. Only a realm gets them, since a plain role can use the real folders. */
export const OS_FOLDERS = frozen({ homedir: () => USER.homedir, tmpdir: () => '/tmp' })

/** The members to replace in `node:worker_threads`. A seed must give the same result on each of the simulator's threads. */
export const THREAD_MEMBERS = { isMainThread: true, threadId: 0, parentPort: null, workerData: null }

const RESOURCES = `userCPUTime systemCPUTime maxRSS sharedMemorySize unsharedDataSize unsharedStackSize minorPageFault majorPageFault
  swappedOut fsRead fsWrite ipcSent ipcReceived signalsCount voluntaryContextSwitches involuntaryContextSwitches`.split(/\s+/)
const memoryUsage = (): object => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 })
const cpuUsage = (): object => ({ user: 0, system: 0 })

/** The members to replace in `process`. `pid` is a getter, so copy their descriptors. */
export const PROCESS_MEMBERS = {
  get pid(): number {
    return PID_STEP * (1 + ((runningIncarnation() - 1) % MAX_PID_STEPS)) + hostNumber(runningId())
  },
  ppid: 1,
  ...frozen({
    getuid: () => USER.uid,
    geteuid: () => USER.uid,
    getgid: () => USER.gid,
    getegid: () => USER.gid,
    getgroups: () => [USER.gid],
    memoryUsage: Object.assign(memoryUsage, frozen({ rss: () => 0 })),
    availableMemory: () => MEMORY_BYTES,
    constrainedMemory: () => 0,
    cpuUsage,
    threadCpuUsage: cpuUsage,
    resourceUsage: () => Object.fromEntries(RESOURCES.map((name) => [name, 0])),
  }),
}

class Navigator {
  readonly hardwareConcurrency = 1
  readonly language = 'en-US'
  readonly languages = Object.freeze(['en-US'])
  readonly platform = process.platform
  readonly userAgent = `Node.js/${Number.parseInt(process.versions.node, 10)}`
}

/** Returns `navigator` and its class, if this version of Node has them. */
export function navigatorGlobals(): Record<string, object> {
  return 'navigator' in globalThis ? { Navigator, navigator: new Navigator() } : {}
}
