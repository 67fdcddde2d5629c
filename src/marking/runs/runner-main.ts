/** Entry point of a marking child process, which runs one submission at a time for `runner-pool.ts`. */
import { messageOf } from '../../util/error-message.ts'
import { runSubmission, type SubmissionRunRequest, type SubmissionRunResult } from './run-in-one-mode.ts'

export type RunnerRequest = SubmissionRunRequest | 'stop'
export type RunnerReply = { readonly ran: SubmissionRunResult } | { readonly broke: string }

let abort = new AbortController()
let currentRun: Promise<void> = Promise.resolve()

process.on('message', (message: RunnerRequest) => {
  if (message === 'stop') abort.abort()
  else currentRun = handleRequest(message)
})
process.on('disconnect', () => {
  abort.abort()
  void currentRun.finally(() => process.exit(0))
})
// The terminal sends ctrl-C to the whole process group. Ignore it here, because the parent decides what to stop.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})

async function handleRequest(request: SubmissionRunRequest): Promise<void> {
  abort = new AbortController()
  try {
    reply({ ran: await runSubmission(request, abort.signal) })
  } catch (error) {
    reply({ broke: messageOf(error) })
  }
}

function reply(message: RunnerReply): void {
  if (process.connected === true) process.send?.(message)
}
