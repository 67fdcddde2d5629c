/**
 * Runs a node of test/fixtures/maelstrom-nodes in this process and in virtual time, against the real generator, client, services and
 * checker of a workload. The same options always give the same history.
 */
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import type { WorkloadResult } from '../../../src/checkers/maelstrom/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { createServices } from '../../../src/modes/maelstrom/services/index.ts'
import { workloads } from '../../../src/modes/maelstrom/workloads/index.ts'
import type { Rpc, WorkloadOperation, WorkloadOptions } from '../../../src/modes/maelstrom/workloads/types.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import type { JsonObject } from '../../../src/util/exact-json.ts'
import { Heap } from '../../../src/util/heap.ts'

export interface VirtualRunOptions extends Partial<Omit<WorkloadOptions, 'nodes'>> {
  readonly workload: string
  /** The name of the node's file, without `.mjs`. Default: the workload's name. */
  readonly node?: string
  /** The node's first argument: a planted bug or a variant. */
  readonly bug?: string | undefined
  readonly nodeCount?: number
  readonly timeLimitMs?: number
  /** Draws each latency uniformly from 0 to twice `latencyMs`, which reorders messages. */
  readonly uniformLatency?: boolean
  /** Cuts `isolate` off from the other nodes, from `fromMs` until the time limit. */
  readonly cut?: { readonly isolate: readonly string[]; readonly fromMs: number }
  /** Replaces a node by a new one with empty memory. */
  readonly restart?: { readonly node: string; readonly atMs: number }
  readonly consistencyModels?: readonly string[]
  readonly seed?: number
}

export interface VirtualRun extends WorkloadResult {
  readonly history: readonly HistoryEvent[]
  /** The number of messages with no client at either end. */
  readonly serverMessages: number
}

interface Message {
  readonly src: string
  readonly dest: string
  readonly body: JsonObject
}

const FINAL_WAIT_MS = 10_000
const importFixture = (name: string) => import(new URL(`../../fixtures/maelstrom-nodes/${name}.mjs`, import.meta.url).href)

class VirtualClock {
  nowMs = 0
  readonly #timers = new Heap<() => void>()

  after(ms: number, callback: () => void): void {
    this.#timers.push(this.nowMs + ms, callback)
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve))
  }

  /** Fires timers until `work` settles. Time advances only when no promise callback is left to run. */
  async runUntil(work: Promise<void>): Promise<void> {
    let isSettled = false
    const settle = (): void => {
      isSettled = true
    }
    work.then(settle, settle)
    for (await new Promise(setImmediate); !isSettled; await new Promise(setImmediate)) {
      if (this.#timers.size === 0) throw new Error('the run waits for something, but no timer is left')
      this.nowMs = this.#timers.nextAt
      while (this.#timers.nextAt <= this.nowMs) this.#timers.pop()?.item()
    }
    return work
  }
}

export async function runInVirtualTime(given: VirtualRunOptions): Promise<VirtualRun> {
  const { nodeCount = 3, rate = 50, timeLimitMs = 2000, seed = 1, cut, restart } = given
  const [workload, check] = [workloads.get(given.workload), workloadCheckers.get(given.workload)]
  if (workload === undefined || check === undefined) throw new Error(`no workload ${given.workload}`)
  const [{ createNode }, { setUp }] = await Promise.all([importFixture('node'), importFixture(given.node ?? given.workload)])
  const nodes = Array.from({ length: nodeCount }, (_, index) => `n${index}`)
  const concurrency = workload.defaultConcurrency?.(nodeCount) ?? nodeCount
  const options = { nodes, concurrency, rate, latencyMs: 0, topology: 'grid', keyCount: 10, maxTxnLength: 4, maxWritesPerKey: 16, ...given }
  const random = seededRandom(seed)
  const clock = new VirtualClock()
  const receivers = new Map<string, (message: Message) => void>()
  const history: HistoryEvent[] = []
  let serverMessages = 0
  let clients = 0

  function send(message: Message): void {
    const { src, dest } = message
    const isBetweenServers = !src.startsWith('c') && !dest.startsWith('c')
    if (isBetweenServers) serverMessages += 1
    const isCutActive = cut !== undefined && clock.nowMs >= cut.fromMs && clock.nowMs < timeLimitMs
    if (isCutActive && nodes.includes(src) && nodes.includes(dest) && cut.isolate.includes(src) !== cut.isolate.includes(dest)) return
    const latencyMs = given.uniformLatency ? Math.floor(random.next() * 2 * options.latencyMs) : options.latencyMs
    const line = JSON.stringify(message)
    clock.after(isBetweenServers ? latencyMs : 0, () => receivers.get(dest)?.(JSON.parse(line)))
  }

  function connect(dest: string): { readonly name: string; readonly rpc: Rpc } {
    const name = `c${clients++}`
    let lastId = 0
    const rpc: Rpc = (body) =>
      new Promise((resolve) => {
        const id = ++lastId
        receivers.set(name, (reply) => reply.body.in_reply_to === id && resolve(reply.body))
        clock.after(workload?.timeoutMs?.(options) ?? 5000, () => resolve(null))
        send({ src: name, dest, body: { ...body, msg_id: id } })
      })
    return { name, rpc }
  }

  async function startNode(id: string): Promise<void> {
    const node = createNode({
      write: send,
      setTimer: (ms: number, callback: () => void) => clock.after(ms, () => receivers.get(id) === node.receive && callback()),
      now: () => Math.floor(clock.nowMs),
      random: random.next,
    })
    setUp(node, given.bug)
    receivers.set(id, node.receive)
    await connect(id).rpc({ type: 'init', node_id: id, node_ids: nodes })
    if (workload?.setUp !== undefined) await connect(id).rpc(workload.setUp(options))
  }

  for (const [name, service] of createServices(String(seed))) {
    receivers.set(name, ({ src, body }) => {
      const reply = service.handle(src, body, clock.nowMs)
      if (reply !== null) send({ src: name, dest: src, body: { ...reply, in_reply_to: body.msg_id ?? null } })
    })
  }

  const generator = workload.createGenerator(options, seededRandom(`${seed}/generator`), 0)
  const workers = Array.from({ length: options.concurrency }, (_, index) => {
    const node = `n${index % nodeCount}`
    let [process, connection, client] = [index, connect(node), workload.createClient()]
    async function perform(operation: WorkloadOperation): Promise<void> {
      const { f, key = null, value, final } = operation
      const shared = { process, f, key, client: connection.name, ...(final ? { final } : {}) }
      history.push({ ...shared, type: 'invoke', value, time: Math.round(clock.nowMs * 1e6) })
      const completion = await client.invoke(operation, connection.rpc)
      const { type, error, facts, value: result = value } = completion
      history.push({
        ...shared,
        node,
        type,
        value: result,
        time: Math.round(clock.nowMs * 1e6),
        ...(error && { error }),
        ...(facts && { facts }),
      })
      generator.onCompletion?.(index, operation, completion)
      if (type !== 'info') return
      process += options.concurrency
      if (workload?.keepsClientAfterInfo === false) [connection, client] = [connect(node), workload.createClient()]
    }
    return { index, perform }
  })

  async function runPhases(): Promise<void> {
    await Promise.all(nodes.map(startNode))
    if (restart !== undefined) clock.after(restart.atMs, () => startNode(restart.node))
    const busy = new Map<number, Promise<unknown>>()
    for (; clock.nowMs < timeLimitMs; await clock.sleep((random.next() * 2000) / rate)) {
      for (const { index, perform } of random.shuffle(workers)) {
        const operation = busy.has(index) ? null : generator.next(index)
        if (operation === null) continue
        busy.set(
          index,
          perform(operation).then(() => busy.delete(index)),
        )
        break
      }
    }
    await Promise.all(busy.values())
    if (generator.finalPhase === undefined) return
    await clock.sleep(FINAL_WAIT_MS)
    await Promise.all(
      workers.map(async ({ index, perform }) => {
        for (const step of generator.finalPhase?.(index) ?? []) await (typeof step === 'number' ? clock.sleep(step) : perform(step))
      }),
    )
  }

  await clock.runUntil(runPhases())
  const { consistencyModels = ['strict-serializable'] } = given
  return {
    ...check(history, { consistencyModels, limits: { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 } }),
    history,
    serverMessages,
  }
}
