/** Controls one incarnation of a Maelstrom node. Signals go to its whole process group, since a wrapper script may have children. */

import { closeSync } from 'node:fs'
import { resolve } from 'node:path'
import type { LauncherContext, NodeHandle, NodeSpec, StatusReport } from '../../cluster/node-handle.ts'
import { signalTargetOf } from '../../cluster/process/signal-target.ts'
import { KILLED, type NodeExit, SupervisedProcess } from '../../cluster/process/supervised-process.ts'
import { findReplyProblem } from '../../modes/maelstrom/workloads/request.ts'
import type { NodePipes } from '../../network/stdio/node-pipes.ts'
import type { Port } from '../../network/stdio/router.ts'
import { PROBE } from '../../protocol/endpoint-ids.ts'
import type { ProcessQuery } from '../../protocol/machine.ts'
import { programEnvironment } from '../../protocol/program-environment.ts'
import { messageOf } from '../../util/error-message.ts'
import { type JsonObject, stringifyExact } from '../../util/exact-json.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../util/io/environment-errors.ts'
import { describeUnanswered, exitHints, formatReport, silenceHints, summarizeExit, unfinishedLineHint } from './failure-report.ts'
import { type NodeFailure, NodeSetUpFailed } from './node-failure.ts'
import type { NodeProgram } from './node-program.ts'
import { NodeStreams, type StreamContext } from './node-streams.ts'
import { quoteLine } from './problems.ts'
import type { RpcClient, RpcClientFactory } from './rpc-client.ts'

export interface NodeProcessOptions extends StreamContext, Pick<LauncherContext, 'start' | 'prefix' | 'watchdog'> {
  readonly node: NodeSpec
  readonly port: Port
  readonly program: NodeProgram
  /** The user's variables that the node gets. */
  readonly passEnv: readonly string[]
  readonly pipes: Promise<NodePipes>
  readonly clients: RpcClientFactory
  onExit(exit: NodeExit): void
}

/** A request that a node must answer with `TYPE_ok` before clients may use it. */
export interface SetUpRequest {
  readonly body: JsonObject
  readonly timeoutMs: number
}

export class MaelstromNodeProcess extends SupervisedProcess implements NodeHandle {
  readonly #options: NodeProcessOptions
  readonly #spawned: Promise<void>
  #streams: NodeStreams | null = null
  #setUpClient: RpcClient | null = null
  /** The full report about the exit, once the node has exited by itself. */
  #exitError: NodeSetUpFailed | null = null

  constructor(options: NodeProcessOptions) {
    super(options.onExit)
    this.#options = options
    this.#spawned = options.pipes.then((pipes) => this.#spawn(pipes))
    this.#spawned.catch((error: unknown) => this.end(this.isKilled ? KILLED : { reason: 'crashed', why: messageOf(error) }))
  }

  get lastReport(): StatusReport | null {
    return this.#streams === null ? null : { status: this.#streams.status, host: null, atMs: performance.now(), copy: null }
  }

  started(): Promise<void> {
    return this.#spawned
  }

  /** Sends the requests in turn, each from a client of its own, and makes the node live. Rejects with NodeDidNotStart. */
  async setUp(requests: readonly SetUpRequest[]): Promise<void> {
    const { clients, port, problems, program } = this.#options
    const streams = this.#streams
    if (streams === null || this.isDead()) return this.throwExit()
    streams.connect()
    for (const { body, timeoutMs } of requests) {
      this.#setUpClient = clients.open(PROBE)
      const reply = await this.#setUpClient.call(port.name, body, timeoutMs)
      this.#setUpClient.close()
      if (this.isDead()) return this.throwExit()
      if (reply?.type === `${body.type}_ok`) {
        // Maelstrom checks every reply against its schema, except the one to `init`.
        const problem = body.type === 'init' ? null : findReplyProblem(reply, `${body.type}_ok`, {})
        if (problem !== null)
          problems.add('malformed-reply', port.endpoint, () => ({
            text: `${port.name}'s reply to ${body.type} ${problem}`,
            failure: { kind: 'wrong-reply' },
          }))
        continue
      }
      const output = streams.output()
      const summary =
        reply === null
          ? `it did not answer ${body.type} with ${body.type}_ok within ${timeoutMs / 1000} s`
          : `it must answer ${body.type} with ${body.type}_ok, but answered ${quoteLine(stringifyExact(reply))}`
      const workloadHint = `The workload sends ${body.type} to every node. Does the node handle it, and is it written for this workload?`
      const hints = body.type !== 'init' ? [workloadHint] : reply === null ? silenceHints(program, output) : []
      const failure: NodeFailure = reply === null ? { kind: 'timeout', stderr: output.stderr } : { kind: 'wrong-reply' }
      throw new NodeSetUpFailed(port.name, formatReport(summary, hints, output), failure)
    }
    this.state = 'live'
    streams.admitClients()
  }

  /** Waits for the exit of a node that is starting, and rejects with the full report about it. */
  async throwExit(): Promise<never> {
    const { why } = await this.exited
    throw this.#exitError ?? new NodeDidNotStart(this.#options.port.name, why)
  }

  /** Reports what may explain why a request timed out: an unfinished line, and the end of the node's standard error. */
  explainTimeout(): void {
    const streams = this.#streams
    if (this.state !== 'live' || streams === null) return
    const { problems, port } = this.#options
    const line = streams.unfinishedLine
    if (line !== '')
      problems.add('unfinished-line', port.endpoint, () => `${port.name} left a line unfinished. ${unfinishedLineHint(line)}`)
    if (streams.hasStderr) problems.add('unanswered', port.endpoint, () => describeUnanswered(port.name, streams.stderrLines()))
  }

  /** Answers for the node, which knows nothing of the lab's queries. */
  async inspect(query: ProcessQuery): Promise<unknown> {
    if (query.what === 'status') return this.state === 'live' ? (this.#streams?.status ?? null) : null
    return query.what === 'mode' && query.about === 'stderr' ? (this.#streams?.stderrLines() ?? null) : null
  }

  async #spawn(pipes: NodePipes): Promise<void> {
    const { node, port, program, passEnv, prefix, start, watchdog } = this.#options
    if (this.isKilled) {
      for (const descriptor of [...pipes.lab, ...pipes.node]) closeSync(descriptor)
      throw new NodeDidNotStart(port.name, KILLED.why)
    }
    const [command = program.path, ...args] = [...prefix, program.path, ...program.args]
    const child = start([command, ...args], {
      // A session of its own makes the node the leader of a process group, and keeps Ctrl-C in the lab's terminal from reaching it.
      detached: true,
      cwd: program.cwd,
      stdio: pipes.node,
      env: programEnvironment(process.env, passEnv, { SPLITBRAIN_DATA_DIR: node.dataDir === null ? undefined : resolve(node.dataDir) }),
    })
    for (const descriptor of pipes.node) closeSync(descriptor)
    const { pid } = child
    if (pid === undefined) {
      for (const descriptor of pipes.lab) closeSync(descriptor)
      const { cause } = await child.result
      throw new EnvironmentFailure(`cannot start ${port.name}: ${messageOf(cause)}`, cause)
    }
    this.pid = pid
    this.target = signalTargetOf(pid, 'group')
    watchdog.addGroup(pid)
    const streams = new NodeStreams(this.#options, port, pipes.lab, node.logFile)
    this.#streams = streams
    child.once('exit', (code, signal) => void this.#onExit(pid, streams, code, signal))
  }

  async #onExit(pid: number, streams: NodeStreams, code: number | null, signal: NodeJS.Signals | null): Promise<void> {
    const { watchdog, program, problems, port } = this.#options
    // A node that had exited by itself before the lab's SIGKILL arrived has still crashed.
    const wasKilled = this.isKilled && signal === 'SIGKILL'
    this.state = 'dead'
    this.target?.killNow()
    watchdog.removeGroup(pid)
    this.#setUpClient?.close()
    const output = await streams.close()
    if (wasKilled) return this.end(KILLED)
    const summary = summarizeExit(code, signal, output)
    const hints = exitHints(code, program, output)
    const reportOn = (subject: string): string => formatReport(`${subject} exited with ${summary}`, hints, output)
    const failure: NodeFailure = { kind: 'exit', code, signal, stderr: output.stderr }
    this.#exitError = new NodeSetUpFailed(port.name, reportOn('it'), failure)
    problems.add('exit', port.endpoint, () => ({ text: reportOn(port.name), failure }))
    this.end({ reason: 'crashed', why: [summary, ...hints].join(' — ') })
  }
}
