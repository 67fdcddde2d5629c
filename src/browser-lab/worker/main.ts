/** The entry of the page's worker, after `runtime/start.ts`. The first message opens the session. */
import { TaskEnded } from '../../simulated-host/event-loop.ts'
import { messageOf } from '../../util/error-message.ts'
import type { FromWorker, ToWorker } from '../messages.ts'
import { openRun } from './open-run.ts'
import type { Session } from './session.ts'
import { installFiles } from './worker-files.ts'

declare function postMessage(message: FromWorker): void
declare function addEventListener(type: 'message', listener: (event: { readonly data: ToWorker }) => void): void
declare function addEventListener(type: 'unhandledrejection', listener: (event: Event & { readonly reason: unknown }) => void): void

const post = (message: FromWorker): void => postMessage(message)
let opening: Promise<Session> | undefined

addEventListener('message', ({ data }) => {
  if (data.type !== 'open') {
    opening?.then(
      (session) => session.receive(data),
      () => {},
    )
    return
  }
  installFiles(data.content.files, data.progress)
  opening = openRun(data.request, post).then(async (opened) => new (await import('./session.ts')).Session(opened, data, post))
  opening.then((session) => session.run(data.request)).catch((error: unknown) => post({ type: 'closed', why: messageOf(error) }))
})

// A browser reports a rejection too late to tell which simulated process caused it. So the run cannot go on as it would in Node.
addEventListener('unhandledrejection', (event) => {
  event.preventDefault()
  if (!(event.reason instanceof TaskEnded)) post({ type: 'closed', why: `the lab crashed: ${messageOf(event.reason)}` })
})
