/** Unpacks the lessons from the page, and takes over the workers from its first script. */
import { DATA_IDS, type PageContent } from '../pack/page-content.ts'
import { unpack } from './gzipped-data.ts'

export interface PageData {
  readonly content: PageContent
  startWorker(): Worker
}

export async function readPageData(): Promise<PageData> {
  const [startWorker, content] = await Promise.all([globalThis.splitbrainWorkers, unpack(DATA_IDS.content).json()])
  return { content: content as PageContent, startWorker }
}
