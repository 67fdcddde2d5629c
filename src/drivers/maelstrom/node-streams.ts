/** Connects the three standard streams of one node process to the router and the log, and reports lines that are not messages. */
import { setTimeout as pause } from 'node:timers/promises'
import type { MaelstromNodeStatus } from '../../modes/maelstrom/node-status.ts'
import { parseEnvelope } from '../../network/stdio/envelope.ts'
import { LineReader, MAX_LINE_BYTES, type UnfinishedLines } from '../../network/stdio/line-reader.ts'
import { NodeInbox } from '../../network/stdio/node-inbox.ts'
import { type NodePipes, PIPE_BYTES, PipeReader } from '../../network/stdio/node-pipes.ts'
import type { Message, Port, Router } from '../../network/stdio/router.ts'
import { BoundedLog } from '../../util/io/bounded-log.ts'
import { TailBuffer } from '../../util/tail-buffer.ts'
import type { NodeOutput } from './failure-report.ts'
import { type ProblemLog, quoteLine } from './problems.ts'

const MIB = 1024 * 1024
/** How many lines of each stream a report about a failed node shows. */
const LAST_LINES = 32
/** Of a longer line, only the start is kept for that report. */
const MAX_KEPT_LINE_LENGTH = 64 * 1024
/** How long to wait for the rest of a dead node's output. A process that has left the node's group can keep the pipes open for ever. */
const DRAIN_TIMEOUT_MS = 250
/** How much of the end of standard error is kept in memory, at least. */
const STDERR_TAIL_BYTES = 64 * 1024
/**
 * The pause after a short read of standard error. Many libraries log every message, and reading each line by itself would double the lab's
 * system calls. Once the log is full every read is followed by a pause, which slows a flood to about 30 MB a second.
 */
const READ_PAUSE_MS = 2

/** Returns the limit on the messages that wait for one node, in bytes: an equal share of 256 MiB, but between 8 and 64 MiB. */
export function maxInboxBytes(nodes: number): number {
  return Math.min(64, Math.max(8, Math.floor(256 / nodes))) * MIB
}

/** Returns the limit on one node's log file, in bytes: an equal share of 1 GiB, but at most 64 MiB. */
export function maxLogBytes(nodes: number): number {
  return Math.min(64, Math.ceil(1024 / nodes)) * MIB
}

export interface StreamContext {
  readonly router: Router
  readonly problems: ProblemLog
  readonly unfinishedLines: UnfinishedLines
  readonly nodeCount: number
  nowMs(): number
  /** Is applied to what a node has printed, before any of it is quoted. */
  mask(text: string): string
}

export class NodeStreams {
  readonly #context: StreamContext
  readonly #port: Port
  readonly #inbox: NodeInbox
  readonly #stdout: LineReader
  readonly #stderr: PipeReader
  readonly #stderrEnded: Promise<unknown>
  readonly #log: BoundedLog
  readonly #stderrTail = Buffer.allocUnsafeSlow(STDERR_TAIL_BYTES + PIPE_BYTES)
  #stderrTailLength = 0
  readonly #lastLines = new TailBuffer<string>(LAST_LINES)
  readonly #status = { messagesIn: 0, messagesOut: 0, badLines: 0 }
  #longestInputLength = 0

  constructor(context: StreamContext, port: Port, [stdin, stdout, stderr]: NodePipes['lab'], logFile: string) {
    const { problems, nodeCount } = context
    const { name, endpoint } = port
    this.#context = context
    this.#port = port
    this.#inbox = new NodeInbox(stdin, maxInboxBytes(nodeCount))
    this.#stdout = new LineReader(stdout, context.unfinishedLines, {
      onLines: (lines) => this.#onLines(lines),
      onOverlong: (start) => {
        this.#status.badLines++
        const limit = `The limit for a line is ${MAX_LINE_BYTES / MIB} MiB, or less while other nodes write long lines too`
        problems.add(
          'long-line',
          endpoint,
          () => `${name} wrote a line that is too long. ${limit}. It starts: ${quoteLine(context.mask(start))}`,
        )
      },
    })
    this.#log = new BoundedLog({
      file: logFile,
      maxBytes: maxLogBytes(nodeCount),
      onLoss: (why) => problems.add('log-full', endpoint, () => `the log of ${name} no longer records its standard error output: ${why}`),
    })
    this.#stderr = new PipeReader(stderr, (chunk) => this.#onStderr(chunk))
    this.#stderrEnded = new Promise((resolve) => this.#stderr.once('close', resolve))
  }

  get status(): MaelstromNodeStatus {
    return { ...this.#status }
  }

  /** The start of what the node has written to standard output since its last newline. */
  get unfinishedLine(): string {
    return this.#context.mask(this.#stdout.unfinished)
  }

  get hasStderr(): boolean {
    return this.#stderrTailLength > 0
  }

  stderrLines(): string[] {
    const text = this.#context.mask(this.#stderrTail.toString('utf8', 0, this.#stderrTailLength).trimEnd())
    return text === '' ? [] : text.split(/\r?\n/)
  }

  output(): NodeOutput {
    return {
      stdout: this.#lastLines.all.map((line) => this.#context.mask(line)),
      stderr: this.stderrLines().slice(-LAST_LINES),
      unfinishedLine: this.unfinishedLine,
      badLines: this.#status.badLines,
      longestInputLength: this.#longestInputLength,
    }
  }

  /** Starts delivering messages to the node. Send `init` in the same turn of the event loop, so that no other message comes before it. */
  connect(): void {
    this.#port.receiver = { receive: (message) => this.#receive(message), flush: () => this.#inbox.flush() }
  }

  admitClients(): void {
    this.#inbox.admitClients()
  }

  /** Discards the messages that wait for a node that has exited, reads the rest of its output, and returns the end of that. */
  async close(): Promise<NodeOutput> {
    this.#port.receiver = null
    this.#inbox.close()
    this.#stdout.expectEnd()
    this.#stderr.expectEnd()
    const drained = new AbortController()
    const timeout = pause(DRAIN_TIMEOUT_MS, undefined, { signal: drained.signal }).catch(() => {})
    await Promise.race([Promise.all([this.#stdout.ended, this.#stderrEnded]), timeout])
    drained.abort()
    const output = this.output()
    this.#stdout.close()
    this.#stderr.destroy()
    this.#log.close(this.#stderrTail.subarray(0, this.#stderrTailLength))
    return output
  }

  #receive(message: Message): boolean {
    if (!this.#inbox.receive(message)) return false
    if (message.from.isCounted) this.#status.messagesIn++
    if (message.length > this.#longestInputLength) this.#longestInputLength = message.length
    return true
  }

  #onStderr(chunk: Buffer): boolean {
    if (this.#stderrTailLength + chunk.length > this.#stderrTail.length) {
      this.#stderrTail.copyWithin(0, this.#stderrTailLength - STDERR_TAIL_BYTES, this.#stderrTailLength)
      this.#stderrTailLength = STDERR_TAIL_BYTES
    }
    this.#stderrTailLength += chunk.copy(this.#stderrTail, this.#stderrTailLength)
    this.#log.append(chunk)
    const resume = (): void => void this.#stderr.resume()
    if (this.#log.leftOutBytes > 0 || chunk.length < PIPE_BYTES / 8) setTimeout(resume, READ_PAUSE_MS)
    else setImmediate(resume)
    return false
  }

  #onLines(lines: readonly string[]): void {
    const { router, nowMs } = this.#context
    const atMs = nowMs()
    for (const line of lines) {
      // `slice` alone would keep the whole line in memory, so the start is copied through a buffer.
      const kept = line.length > MAX_KEPT_LINE_LENGTH ? Buffer.from(line.slice(0, 1024)).toString() : line
      this.#lastLines.push(kept)
      const envelope = parseEnvelope(line)
      if (typeof envelope === 'string') {
        const advice = envelope === 'it is not JSON' ? '. Standard output is only for messages; write logs to standard error' : ''
        this.#reject('bad-line', line, `wrote a line that is not a message, because ${envelope}${advice}`)
        continue
      }
      const sent = router.send(envelope, atMs)
      if (typeof sent !== 'string') this.#status.messagesOut += Number(sent.to.isCounted)
      else
        this.#reject('unknown-name', line, `sent a message whose ${sent} ${quoteLine(envelope[sent], 40)} is not a node, service or client`)
    }
    router.flush()
  }

  #reject(kind: 'bad-line' | 'unknown-name', line: string, what: string): void {
    const { name, endpoint } = this.#port
    this.#status.badLines++
    this.#context.problems.add(
      kind,
      endpoint,
      () => `${name} ${what}${line.trim() === '' ? '' : `. The line: ${quoteLine(this.#context.mask(line))}`}`,
    )
  }
}
