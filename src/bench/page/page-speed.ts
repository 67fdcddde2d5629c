/** Measures the page of `splitbrain page` in headless Chromium: its size, its start, its frame rate, and its memory over time. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { packLabs } from '../../browser-lab/pack/packed-labs.ts'
import { pageHtml } from '../../browser-lab/pack/page-html.ts'
import { formatQuantiles } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { type Chromium, findChromium, startChromium } from './chromium.ts'

export interface PageBudget {
  readonly starts: number
  readonly frameSeconds: number
  /** Memory is sampled after each of these many seconds, counted from the start of the load. */
  readonly memorySeconds: readonly number[]
}

export const QUICK_PAGE: PageBudget = { starts: 7, frameSeconds: 10, memorySeconds: [30, 60] }
export const FULL_PAGE: PageBudget = { ...QUICK_PAGE, memorySeconds: [300, 600, 1_200, 1_800] }

const WINDOW = { width: 1366, height: 768 }
const POLL_MS = 10
const START_TIMEOUT_MS = 60_000
/** Runs in the page before its own scripts. It notes when the page first shows a healthy cluster. */
const WATCH_HEALTH = `new MutationObserver(() => {
  if (document.querySelector('main[data-health=healthy]')) globalThis.healthyMs ??= performance.now()
}).observe(document, { subtree: true, childList: true, attributeFilter: ['data-health'] })
addEventListener('load', () => { globalThis.loadedMs = performance.now() })`

const countFrames = (seconds: number): string => `new Promise((resolve) => {
  const endMs = performance.now() + ${seconds * 1_000}
  const count = (frames) => performance.now() < endMs ? requestAnimationFrame(() => count(frames + 1)) : resolve(frames / ${seconds})
  count(0)
})`

class Tab {
  readonly #browser: Chromium
  readonly #targetId: string
  readonly #session: string

  static async open(browser: Chromium, file: string): Promise<Tab> {
    const { targetId } = await browser.call<{ targetId: string }>('Target.createTarget', { url: 'about:blank' })
    const session = await attach(browser, targetId)
    await browser.call('Emulation.setDeviceMetricsOverride', { ...WINDOW, deviceScaleFactor: 1, mobile: false }, session)
    await browser.call('Page.enable', {}, session)
    await browser.call('Page.addScriptToEvaluateOnNewDocument', { source: WATCH_HEALTH }, session)
    await browser.call('Page.navigate', { url: pathToFileURL(file).href }, session)
    return new Tab(browser, targetId, session)
  }

  private constructor(browser: Chromium, targetId: string, session: string) {
    this.#browser = browser
    this.#targetId = targetId
    this.#session = session
  }

  async evaluate<T>(expression: string): Promise<T> {
    const params = { expression, awaitPromise: true, returnByValue: true }
    return (await this.#browser.call<{ result: { value: T } }>('Runtime.evaluate', params, this.#session)).result.value
  }

  /** Returns the milliseconds from the start of the navigation until the page set this variable. */
  async timeOf(name: 'healthyMs' | 'loadedMs'): Promise<number> {
    for (const endMs = performance.now() + START_TIMEOUT_MS; performance.now() < endMs; await delay(POLL_MS)) {
      const ms = await this.evaluate<number | undefined>(`globalThis.${name}`)
      if (ms !== undefined) return ms
    }
    throw new Error(`the page did not start within ${START_TIMEOUT_MS / 1_000} s`)
  }

  /** Returns the heaps and array buffers of the page and its workers, after a garbage collection. */
  async memoryMb(): Promise<number> {
    // A worker answers only once its page has been told to attach to it.
    await this.#browser.call('Target.setAutoAttach', { autoAttach: true, waitForDebuggerOnStart: false, flatten: true }, this.#session)
    const { targetInfos } = await this.#browser.call<{ targetInfos: { targetId: string; type: string }[] }>('Target.getTargets')
    const workers = targetInfos.filter(({ type }) => type === 'worker').map(({ targetId }) => attach(this.#browser, targetId))
    if (workers.length === 0) throw new Error('the page has no worker')
    let bytes = 0
    for (const session of [this.#session, ...(await Promise.all(workers))]) {
      await this.#browser.call('HeapProfiler.collectGarbage', {}, session)
      const usage = await this.#browser.call<Readonly<Record<string, number>>>('Runtime.getHeapUsage', {}, session)
      bytes += (usage.usedSize ?? 0) + (usage.embedderHeapUsedSize ?? 0) + (usage.backingStorageSize ?? 0)
    }
    return bytes / 1e6
  }

  close(): Promise<unknown> {
    return this.#browser.call('Target.closeTarget', { targetId: this.#targetId })
  }
}

async function attach(browser: Chromium, targetId: string): Promise<string> {
  return (await browser.call<{ sessionId: string }>('Target.attachToTarget', { targetId, flatten: true })).sessionId
}

async function inTab<T>(browser: Chromium, file: string, use: (tab: Tab) => Promise<T>): Promise<T> {
  const tab = await Tab.open(browser, file)
  return use(tab).finally(() => tab.close())
}

export async function benchPage(print: (line: string) => void, { starts, frameSeconds, memorySeconds }: PageBudget): Promise<void> {
  const { content, lessons } = await packLabs([], () => {})
  const html = pageHtml(content)
  const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(2)
  print(`page      ${lessons.length} lessons: ${megabytes(html.length)} MB, and ${megabytes(gzipSync(html).length)} MB gzipped`)
  const program = findChromium()
  if (program === undefined) return print('          the rest is skipped: Chromium is not installed, and CHROMIUM names no program')
  await inScratchFolder(async ({ folder, use }) => {
    const [page, empty] = [join(folder, 'page.html'), join(folder, 'empty.html')]
    writeFileSync(page, html)
    writeFileSync(empty, '<!doctype html><title>empty</title>')
    const browser = use(startChromium(program, folder))
    const [healthyMs, emptyMs]: [number[], number[]] = [[], []]
    for (let round = 0; round < starts; round++) {
      emptyMs.push(await inTab(browser, empty, (tab) => tab.timeOf('loadedMs')))
      healthyMs.push(await inTab(browser, page, (tab) => tab.timeOf('healthyMs')))
    }
    print(`          from opening to five healthy Raft nodes: ${formatQuantiles(healthyMs)}; an empty page: ${formatQuantiles(emptyMs)}`)
    const emptyRate = await inTab(browser, empty, (tab) => tab.timeOf('loadedMs').then(() => tab.evaluate<number>(countFrames(2))))
    await inTab(browser, page, async (tab) => {
      await tab.timeOf('healthyMs')
      const rateAfter = async (lines: readonly string[]): Promise<string> => {
        await tab.evaluate(`splitbrain.submit(...${JSON.stringify(lines)})`)
        return (await tab.evaluate<number>(countFrames(frameSeconds))).toFixed(0)
      }
      const slow = await rateAfter(['kill leader'])
      const loaded = await rateAfter(['speed 1', 'recover', 'load start rate=10/s', 'chaos start'])
      print(`          frames a second: ${slow} in a slow failover, ${loaded} with load and chaos; an empty page: ${emptyRate.toFixed(0)}`)
      print(`          memory with load and chaos: ${(await sampleMemory(tab, memorySeconds, frameSeconds)).join(', ')}`)
    })
  })
}

async function sampleMemory(tab: Tab, seconds: readonly number[], pastSeconds: number): Promise<string[]> {
  const startMs = performance.now() - pastSeconds * 1_000
  const samples: string[] = []
  for (const after of seconds) {
    await delay(Math.max(0, startMs + after * 1_000 - performance.now()))
    const phase = await tab.evaluate<{ name: string; why?: string }>('splitbrain.state.phase')
    if (phase.name !== 'running') throw new Error(`the page's run has ended: ${phase.why}`)
    samples.push(`${(await tab.memoryMb()).toFixed(0)} MB after ${after} s`)
  }
  return samples
}
