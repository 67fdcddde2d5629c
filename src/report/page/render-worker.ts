/** Worker thread that renders a page, so that reading a long run does not block a running lab. */
import { parentPort, workerData } from 'node:worker_threads'
import { assert } from '../../protocol/assert.ts'
import { writePageFile } from './atomic-write.ts'
import { renderPageWithinLimit } from './render-within-size-limit.ts'

export interface PageRequest {
  readonly folder: string
  readonly file: string
}

const { folder, file } = workerData as PageRequest
assert(parentPort !== null, 'the page worker runs in a thread')
const text = await renderPageWithinLimit(folder)
writePageFile(file, text)
parentPort.postMessage(Buffer.byteLength(text))
