/** Measures how much the TUI delays relay traffic: two endpoints ping each other in a loaded lab, with and without the TUI. */

import { closeSync, openSync, writeSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import type { Lab } from '../../lab/lab.ts'
import { LabScreen } from '../../tui/screen/lab-screen-controller.ts'
import { LiveSceneSource } from '../../tui/screen/live-scene-source.ts'
import type { LabPort } from '../../tui/session/lab-interface.ts'
import { styleFromEnvironment } from '../../tui/style/theme.ts'
import type { Terminal } from '../../tui/terminal/terminal.ts'
import { views } from '../../tui/views/registry.ts'
import { machineDriverOf, openHealthyLab, runOrThrow } from '../measurement/bench-lab.ts'
import { compareInterleaved, median } from '../measurement/interleaved-rounds.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { openRelayTraffic } from '../relay/worker-handles.ts'

export interface RenderingBench {
  /** Median over the rounds of the p99 round trip with the TUI, divided by that without it. 1 means no overhead. */
  readonly ratio: number
  readonly ratios: readonly number[]
  readonly drawnP99Ms: number
  readonly plainP99Ms: number
  /** Bytes that the TUI wrote. Zero means that nothing was rendered. */
  readonly bytes: number
}

export interface RenderingBenchOptions {
  readonly rounds?: number
  readonly ms?: number
}

const ENDPOINTS = ['x1', 'x2']
const PINGS_PER_SECOND = 1_000
const LOAD = 'load start rate=200/s'
/** Unmeasured time at the start, because the first frames are rendered before the JIT compiler has warmed up. */
const WARM_UP_MS = 300

/** Measures ping round trips with and without the TUI. Takes about a minute with the defaults. */
export function benchRendering({ rounds = 5, ms = 1_000 }: RenderingBenchOptions = {}): Promise<RenderingBench> {
  return inScratchFolder(async (scope) => {
    const terminal = scope.use(new NullTerminal())
    const traffic = scope.use(await openRelayTraffic(ENDPOINTS.length))
    const lab = await openHealthyLab(scope, { nodes: 5 })
    const relay = machineDriverOf(lab.run).network
    const ports = await Promise.all(ENDPOINTS.map((id) => relay.open(id)))
    await Promise.all(ENDPOINTS.map((id, i) => relay.attach(id, traffic.realPorts[i] ?? 0)))
    await runOrThrow(lab, LOAD)
    const measure = async () => {
      await pause(WARM_UP_MS)
      return traffic.run(ports, PINGS_PER_SECOND, ms)
    }
    const drawn = (): ReturnType<typeof measure> => withScreen(lab, terminal, measure)
    for (const warm of [drawn, measure]) await warm()
    const p99 = await compareInterleaved(rounds, drawn, measure, (result) => result.p99Ms)
    return {
      ratio: median(p99.ratios),
      ratios: p99.ratios,
      drawnP99Ms: median(p99.first),
      plainP99Ms: median(p99.second),
      bytes: terminal.bytes,
    }
  })
}

async function withScreen<T>(lab: Lab, terminal: Terminal, work: () => Promise<T>): Promise<T> {
  const port = borrowLab(lab)
  const now = (): number => performance.now()
  let failed: (error: unknown) => void = () => {}
  const renderFailure = new Promise<never>((_, reject) => {
    failed = reject
  })
  const screen = new LabScreen(port, terminal, {
    source: new LiveSceneSource(port, now),
    history: [],
    style: styleFromEnvironment({ TERM: 'xterm-256color' }),
    locals: new Map(),
    views,
    guide: null,
    lessons: { whyNot: async () => null },
    remember: () => {},
    failed,
    now,
  })
  const ended = screen.run()
  try {
    return await Promise.race([work(), renderFailure])
  } finally {
    screen.leave(0)
    await ended
  }
}

/** Wraps a lab so that closing the TUI does not close the lab. */
function borrowLab(lab: Lab): LabPort {
  const subscriptions = new AsyncDisposableStack()
  return {
    get scene() {
      return lab.scene
    },
    do: (...args) => lab.do(...args),
    on: (...args) => subscriptions.defer(lab.on(...args)),
    complete: (line, cursor) => lab.complete(line, cursor),
    close: () => subscriptions.disposeAsync(),
  }
}

class NullTerminal implements Terminal {
  readonly size = { columns: 120, rows: 40 }
  readonly ready = true
  readonly #file = openSync('/dev/null', 'w')
  bytes = 0

  write(text: string): void {
    this.bytes += writeSync(this.#file, text)
  }

  start(): void {}

  stop(): void {}

  suspend(): void {}

  close(): void {
    closeSync(this.#file)
  }
}
