/**
 * A pool of child processes that run submissions. If all labs shared one process, each cluster start would block the others for about 250
 * ms.
 */
import { processStarter, type StartedProcess, type StartProcess } from '../../cluster/process/execa-spawn.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import type { SubmissionRunner, SubmissionRunRequest, SubmissionRunResult } from './run-in-one-mode.ts'
import type { RunnerReply, RunnerRequest } from './runner-main.ts'

export class RunnerPool {
  readonly #idle: RunnerProcess[] = []
  readonly #all: RunnerProcess[] = []

  /** Runs a submission in an idle or new child process. Rejects if that process dies. */
  readonly runOnce: SubmissionRunner = async (request, signal) => {
    const runner = this.#idle.pop() ?? this.#spawn(await processStarter())
    try {
      return await runner.run(request, signal)
    } finally {
      if (runner.isAlive) this.#idle.push(runner)
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#all.map((runner) => runner.close()))
  }

  #spawn(start: StartProcess): RunnerProcess {
    const runner = new RunnerProcess(start)
    this.#all.push(runner)
    return runner
  }
}

class RunnerProcess {
  readonly #child: StartedProcess

  constructor(start: StartProcess) {
    this.#child = start([process.execPath, bundlePath('marking.js')], {
      env: process.env,
      stdio: ['ignore', 'ignore', 'inherit'],
      ipc: true,
      serialization: 'advanced',
    })
  }

  get isAlive(): boolean {
    return this.#child.connected
  }

  async run(request: SubmissionRunRequest, signal: AbortSignal): Promise<SubmissionRunResult> {
    const stop = (): void => this.#send('stop')
    signal.addEventListener('abort', stop, { once: true })
    const reply = this.#nextReply()
    this.#send(request)
    if (signal.aborted) stop()
    return reply.finally(() => signal.removeEventListener('abort', stop))
  }

  async close(): Promise<void> {
    if (this.isAlive) this.#child.disconnect()
    await this.#child.result
  }

  #send(message: RunnerRequest): void {
    if (this.isAlive) this.#child.send(message)
  }

  #nextReply(): Promise<SubmissionRunResult> {
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error('the marking process exited'))
      this.#child.once('exit', onExit)
      this.#child.once('message', (message) => {
        this.#child.off('exit', onExit)
        const reply = message as RunnerReply
        if ('ran' in reply) resolve(reply.ran)
        else reject(new Error(reply.broke))
      })
    })
  }
}
