/** Unpacks the worker's code and the lessons from the page. */
import { DATA_IDS, type PageContent } from '../pack/page-content.ts'

interface TrustedTypes {
  createPolicy(name: string, rules: { createScriptURL(url: string): string }): { createScriptURL(url: string): string }
}

export interface PageData {
  readonly content: PageContent
  startWorker(): Worker
}

function unpack(id: string): Response {
  const element = document.getElementById(id)
  const binary = atob(element?.textContent ?? '')
  element?.remove()
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < binary.length; at++) bytes[at] = binary.charCodeAt(at)
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')))
}

export async function readPageData(): Promise<PageData> {
  const [code, content] = await Promise.all([unpack(DATA_IDS.worker).arrayBuffer(), unpack(DATA_IDS.content).json()])
  const url = URL.createObjectURL(new Blob([code], { type: 'text/javascript' }))
  // The only policy that the page allows gives this one URL, whatever it is asked for.
  const policy = (globalThis as { trustedTypes?: TrustedTypes }).trustedTypes?.createPolicy('worker', { createScriptURL: () => url })
  return { content: content as PageContent, startWorker: () => new Worker(policy?.createScriptURL(url) ?? url) }
}
