/** Runs small programs in plain Node and in a simulated node, and compares their results. */
import { once } from 'node:events'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, it } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { folderWith } from '../protocol-files.ts'

/** `body` is the body of a function in a CommonJS package. It can use `require`, `me` and `sleep(ms)`, and returns JSON data. */
export type Program = readonly [name: string, body: string]

/** In an object role the function is async, and `create` calls it. In a plain role it is synchronous, and `start` calls it. */
export type RoleKind = 'object' | 'plain'

const ROLES: Readonly<Record<RoleKind, string>> = {
  object: 'p.objectRole({}, { create: async (me) => report(me, await program(me)), request: () => null })',
  plain: 'p.role({}, { start: (me) => report(me, program(me)), request() {} })',
}

/** The failed assertion carries the result, and ends the simulation at once. */
const protocolWith = (role: string): string => `import { protocol } from 'splitbrain/protocol'
import program from 'program'
const p = protocol()
const report = (me, result) => me.assert(false, '<<' + JSON.stringify({ result }) + '>>')
export default p.define({ roles: { n1: ${role} }, faults: { crash: false, clock: false, pause: false } })`

const IN_NODE = `const me = { id: 'n1', nodes: ['n1'], peers: [], settings: {}, disk: {}, memory: {} }
Promise.resolve(require('program')(me)).then((result) => require('node:worker_threads').parentPort.postMessage(JSON.stringify({ result })))`

function folderOf(body: string, kind: RoleKind): string {
  return folderWith({
    'protocol.js': protocolWith(ROLES[kind]),
    'in-node.cjs': IN_NODE,
    'node_modules/program/index.js': `const sleep = (ms) => new Promise((wake) => setTimeout(wake, ms))
      module.exports = ${kind === 'object' ? 'async' : ''} (me) => { ${body}\n}`,
  })
}

/** A thread has its own globals, so a program may change them. */
async function resultInNode(body: string, kind: RoleKind): Promise<unknown> {
  const worker = new Worker(join(folderOf(body, kind), 'in-node.cjs'), { execArgv: ['--no-warnings'] })
  const [json] = await once(worker, 'message')
  await worker.terminate()
  return JSON.parse(json).result
}

/** Throws if the simulation fails or ends before the program has returned. */
export async function resultInRole(body: string, kind: RoleKind = 'object'): Promise<unknown> {
  const mode = await loadSimulatedMode(join(folderOf(body, kind), 'protocol.js'))
  const why = simulate({ mode, seed: 1 }).violation?.why ?? 'the program did not return'
  const json = /<<(.*)>>/s.exec(why)?.[1]
  if (json === undefined) throw new Error(why)
  return JSON.parse(json).result
}

/** Defines one test for each program. */
export function itMatchesNode(programs: readonly Program[], kind: RoleKind = 'object'): void {
  it.each(programs)('%s', async (_, body) => {
    const [expected, actual] = await Promise.all([resultInNode(body, kind), resultInRole(body, kind)])
    expect(expected).toBeDefined()
    expect(actual).toEqual(expected)
  })
}
