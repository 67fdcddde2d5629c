/** The entry of the page's worker, after `runtime/start.ts`. The first message opens the session. */
import { messageOf } from '../../util/error-message.ts'
import type { FromWorker, ToWorker } from '../messages.ts'
import { Session } from './session.ts'
import { installFiles } from './worker-files.ts'

declare function postMessage(message: FromWorker): void
declare function addEventListener(type: 'message', listener: (event: { readonly data: ToWorker }) => void): void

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
  opening = Session.open(data, post)
  opening.then((session) => session.run(data.request)).catch((error: unknown) => post({ type: 'closed', why: messageOf(error) }))
})
