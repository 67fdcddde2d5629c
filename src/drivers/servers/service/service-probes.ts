/** Runs the probes of a service file (`tcp`, `http` or `run`) on a node's real address. */
import { get, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import type { ProbeSpec } from '../../../modes/service/service-spec.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { messageOf } from '../../../util/error-message.ts'
import type { Address, ServerHost } from '../types.ts'
import { answersWith } from './byte-exchange.ts'
import type { ServiceTemplates } from './service-templates.ts'

export interface ProbeAnswer {
  readonly holds: boolean
  /** The standard output of the command, or the body of the HTTP response. */
  readonly output: string
  /** What the probe got, for the message of a node that does not become ready. It may have secrets. */
  readonly description: string
}

const PROBE_TIMEOUT_MS = 3_000
/** How long an answer is reused. The lab asks every few milliseconds, and a `run` probe starts a process each time. */
const REUSE_MS: Readonly<Record<ProbeSpec['kind'], number>> = { tcp: 0, exchange: 50, http: 50, run: 250 }
/** The rest of a longer HTTP response is not read. */
const MAX_BODY_LENGTH = 1024 * 1024

interface Attempt {
  readonly answer: Promise<ProbeAnswer>
  /** When the answer becomes out of date (`performance.now()`); Infinity while it is awaited. */
  expiresAtMs: number
}

export class ServiceProbes {
  readonly #host: ServerHost
  readonly #templates: ServiceTemplates
  readonly #attempts = new Map<EndpointId, Map<ProbeSpec, Attempt>>()

  constructor(host: ServerHost, templates: ServiceTemplates) {
    this.#host = host
    this.#templates = templates
  }

  /** Never rejects. A probe runs at most once at a time for each node, and callers share its answer. */
  ask(probe: ProbeSpec, id: EndpointId): Promise<ProbeAnswer> {
    const attempts = this.#attempts.get(id) ?? new Map<ProbeSpec, Attempt>()
    const last = attempts.get(probe)
    if (last !== undefined && performance.now() < last.expiresAtMs) return last.answer
    const attempt = { answer: this.#run(probe, id).catch(failedAnswer), expiresAtMs: Number.POSITIVE_INFINITY }
    void attempt.answer.then(() => {
      attempt.expiresAtMs = performance.now() + REUSE_MS[probe.kind]
    })
    this.#attempts.set(id, attempts.set(probe, attempt))
    return attempt.answer
  }

  acceptsClients(id: EndpointId): Promise<ProbeAnswer> {
    return this.#run({ kind: 'tcp', port: this.#templates.roleOf(id).clientPort }, id)
  }

  /** Drops the answers of a node whose process has ended. */
  forget(id: EndpointId): void {
    this.#attempts.delete(id)
  }

  async #run(probe: ProbeSpec, id: EndpointId): Promise<ProbeAnswer> {
    const { probeSource } = this.#host
    if (probe.kind === 'tcp') return acceptsConnection(this.#host.real(id, probe.port), probeSource)
    if (probe.kind === 'exchange') {
      const [send, contains] = [this.#templates.bytes(probe.send, id), this.#templates.bytes(probe.contains, id)]
      const exchange = { send, contains, localAddress: probeSource, timeoutMs: PROBE_TIMEOUT_MS }
      const holds = await answersWith(this.#host.real(id, probe.port), exchange)
      return { holds, output: '', description: `the expected bytes ${holds ? 'came' : 'did not come'}` }
    }
    if (probe.kind === 'http') return fetchPage(this.#templates.text(probe.url, id), this.#templates.text(probe.contains, id), probeSource)
    const command = this.#templates.nodeCommand(probe.command, id)
    const { code, stdout, output } = await this.#host.run(id, command, { isQuery: true, timeoutMs: PROBE_TIMEOUT_MS })
    return { holds: code === 0, output: stdout, description: withOutput(code === null ? 'no exit code' : `exit code ${code}`, output) }
  }
}

function withOutput(outcome: string, output: string): string {
  return output.trim() === '' ? outcome : `${outcome}: ${output.trim()}`
}

function failedAnswer(error: unknown): ProbeAnswer {
  return { holds: false, output: '', description: messageOf(error) }
}

function acceptsConnection({ host, port }: Address, localAddress: string): Promise<ProbeAnswer> {
  return new Promise((resolve) => {
    const finish = (holds: boolean): void => {
      socket.destroy()
      resolve({ holds, output: '', description: `port ${port} is ${holds ? 'open' : 'closed'}` })
    }
    const socket = connect({ host, port, localAddress, timeout: PROBE_TIMEOUT_MS }, () => finish(true))
    socket.on('error', () => finish(false)).on('timeout', () => finish(false))
  })
}

async function fetchPage(url: string, expectedText: string, localAddress: string): Promise<ProbeAnswer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { agent: false, localAddress, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }, resolve).on('error', reject)
  })
  let output = ''
  for await (const chunk of response.setEncoding('utf8')) {
    output += chunk
    if (output.length > MAX_BODY_LENGTH) break
  }
  const { statusCode = 0 } = response
  const isSuccess = statusCode >= 200 && statusCode < 300
  const lacking = isSuccess && !output.includes(expectedText) ? ` without "${expectedText}"` : ''
  return { holds: isSuccess && lacking === '', output, description: withOutput(`status ${statusCode}${lacking}`, output) }
}
