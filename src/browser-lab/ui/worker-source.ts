/**
 * The entry of the page's first script. A worker needs most of a second to load its code, so one is started before the rest of the page
 * is parsed, and a spare one is kept ready for the next session.
 */
import { DATA_IDS } from '../pack/page-content.ts'
import { unpack } from './gzipped-data.ts'

interface TrustedTypes {
  createPolicy(name: string, rules: { createScriptURL(url: string): string }): { createScriptURL(url: string): string }
}

declare global {
  /** Resolves to the function that hands out workers. Each is new, and waits for its `open` message. */
  var splitbrainWorkers: Promise<() => Worker>
  var trustedTypes: TrustedTypes | undefined
}

/** By then the session that took the last worker has started, and the two do not compete for a core. */
const SPARE_AFTER_MS = 2_000
/** The time for which the page's thread stays free, so that the browser can hand the first worker its code. */
const WORKER_START_MS = 40

async function openSource(): Promise<() => Worker> {
  const url = URL.createObjectURL(new Blob([await unpack(DATA_IDS.worker).arrayBuffer()], { type: 'text/javascript' }))
  // The only policy that the page allows gives this one URL, whatever it is asked for.
  const policy = globalThis.trustedTypes?.createPolicy('worker', { createScriptURL: () => url })
  const start = (): Worker => new Worker(policy?.createScriptURL(url) ?? url)
  let spare: Worker | null = null
  const prepare = (): void => {
    spare ??= start()
    // A spare that fails is dropped. Its successor then fails too, but with the session listening.
    spare.onerror = () => {
      spare = null
    }
  }
  prepare()
  await new Promise((resolve) => setTimeout(resolve, WORKER_START_MS))
  return () => {
    const worker = spare ?? start()
    spare = null
    setTimeout(prepare, SPARE_AFTER_MS)
    return worker
  }
}

globalThis.splitbrainWorkers = openSource()
