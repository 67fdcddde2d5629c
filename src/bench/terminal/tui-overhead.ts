import { performance } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import { processStarter } from '../../cluster/process/execa-spawn.ts'
import type { Area } from '../../tui/screen/types.ts'
import { median } from '../measurement/interleaved-rounds.ts'
import { cpuSeconds, memoryMb } from '../measurement/process-usage.ts'
import { quantile } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'
import { hasScript, TerminalLab } from './pseudo-terminal-cli.ts'

interface OutputRates {
  readonly bytesPerSecond: number
  readonly framesPerSecond: number
  readonly bytesPerFrame: number
  /** CPU usage as a fraction of one core. */
  readonly cpu: number
}

const SMALL: Area = { columns: 120, rows: 40 }
const LARGE: Area = { columns: 200, rows: 50 }
const RATE = 200
const STARTS = 7
const MEASURED_MS = 10_000
const LETTERS = 200
/** An unmeasured delay that lets the JIT compiler warm up and the TUI draw its first frames after a change. */
const WARM_UP_MS = 3_000
/** The text typed to measure key echo. No command starts with it, so the prompt shows no completion hint. */
const WORD = 'overlappingquorums'

type Print = (line: string) => void

export async function benchScreen(print: Print, script = 'script'): Promise<void> {
  if (!hasScript(script)) return print('screen    skipped: the program "script" (util-linux) is not installed')
  const startTimes: StartTimes[] = []
  for (let i = 0; i < STARTS; i++) startTimes.push(await withLab(SMALL, [], measureStart))
  print(`screen    ${STARTS} starts, 5 nodes: first frame ${formatRange(startTimes.map((start) => start.firstFrameMs))}`)
  print(`          healthy on the screen ${formatRange(startTimes.map((start) => start.healthyMs))}`)
  await withLab(SMALL, [], (lab) => measureTui(lab, SMALL, LETTERS, print))
  await withLab(LARGE, [], (lab) => measureTui(lab, LARGE, 0, print))
  await withLab(SMALL, ['--plain'], (lab) => measureLineMode(lab, print))
}

function withLab<T>(size: Area, args: readonly string[], work: (lab: TerminalLab) => Promise<T>): Promise<T> {
  return inScratchFolder(async ({ folder, use }) => {
    const lab = use(new TerminalLab({ start: await processStarter(), size, folder, args: [...args, '--real-time'] }))
    const result = await work(lab)
    await lab.quit()
    return result
  })
}

interface StartTimes {
  readonly firstFrameMs: number
  readonly healthyMs: number
}

async function measureStart(lab: TerminalLab): Promise<StartTimes> {
  const firstMs = await lab.until('a frame', () => lab.counts.frames > 0)
  const healthyMs = await lab.until('healthy', isHealthy)
  return { firstFrameMs: firstMs - lab.execMs, healthyMs: healthyMs - lab.execMs }
}

const isHealthy = (text: string): boolean => /^ ● healthy/m.test(text)

/** `letters` is the number of letters to type under load. 0 skips the echo measurement. */
async function measureTui(lab: TerminalLab, { columns, rows }: Area, letters: number, print: Print): Promise<void> {
  await lab.until('healthy', isHealthy)
  await pause(WARM_UP_MS)
  const memory = [memoryMb(lab.pid, 'Rss')]
  const fromMs = performance.now()
  const quiet = await measureOutput(lab)
  const load = await startLoad(lab)
  await pause(WARM_UP_MS)
  const loaded = await measureOutput(lab)
  const echo = letters === 0 ? [] : await measureKeyEcho(lab, letters)
  const perSecond = await load.stop()
  memory.push(memoryMb(lab.pid, 'Rss'))
  const seconds = (performance.now() - fromMs) / 1000
  const name = `${columns}x${rows}`
  print(`          ${name}, quiet: ${formatRates(quiet)}`)
  print(`          ${name}, ${perSecond.toFixed(0)} operations a second: ${formatRates(loaded)}`)
  const { clears, frames, largestFrame } = lab.counts
  print(`          ${name}: ${clears} clears after the first of ${frames} frames; the largest frame ${kb(largestFrame)} kB`)
  print(`          ${name}: resident memory ${memory.map((mb) => mb.toFixed(0)).join(' MB, then ')} MB after ${seconds.toFixed(0)} s`)
  if (echo.length > 0) {
    const ms = (q: number): string => quantile(echo, q).toFixed(1)
    print(`          ${name}: key echo under that load: n=${echo.length} p50 ${ms(0.5)} p99 ${ms(0.99)} max ${ms(1)} ms`)
  }
}

async function measureLineMode(lab: TerminalLab, print: Print): Promise<void> {
  lab.enter('expect healthy within 20s')
  await lab.until('healthy', (text) => /^ok/m.test(text))
  await pause(WARM_UP_MS)
  const quiet = await measureOutput(lab)
  const load = await startLoad(lab)
  await pause(WARM_UP_MS)
  const loaded = await measureOutput(lab)
  const perSecond = await load.stop()
  print(`          --plain, quiet: ${kb(quiet.bytesPerSecond)} kB/s, processor ${quiet.cpu.toFixed(3)} of a core`)
  print(
    `          --plain, ${perSecond.toFixed(0)} operations a second: ${kb(loaded.bytesPerSecond)} kB/s, processor ${loaded.cpu.toFixed(3)} of a core`,
  )
}

async function measureOutput(lab: TerminalLab): Promise<OutputRates> {
  const before = { bytes: lab.bytes, ...lab.counts, cpu: cpuSeconds([lab.pid]), ms: performance.now() }
  await pause(MEASURED_MS)
  const seconds = (performance.now() - before.ms) / 1000
  const { frames, frameBytes } = lab.counts
  return {
    bytesPerSecond: (lab.bytes - before.bytes) / seconds,
    framesPerSecond: (frames - before.frames) / seconds,
    bytesPerFrame: (frameBytes - before.frameBytes) / (frames - before.frames),
    cpu: (cpuSeconds([lab.pid]) - before.cpu) / seconds,
  }
}

/** Starts the load generator. `stop` returns the achieved operations per second, parsed from the output of `load stop`. */
async function startLoad(lab: TerminalLab): Promise<{ stop(): Promise<number> }> {
  lab.enter(`load start rate=${RATE}/s`)
  const fromMs = await lab.until('the load', (text) => text.includes('undo: load stop'))
  return {
    stop: async () => {
      lab.enter('load stop')
      let operations = 0
      const toMs = await lab.until('the end of the load', (text) => {
        const counted = /ok (\d+) ok, (\d+) fail, (\d+) unknown(?:, (\d+) conflict)?/.exec(text)
        if (counted === null) return false
        operations = counted.slice(1).reduce((sum, count = '0') => sum + Number(count), 0)
        return true
      })
      return operations / ((toMs - fromMs) / 1000)
    },
  }
}

/** Returns the latency from each keystroke to the frame that shows it on the prompt. */
async function measureKeyEcho(lab: TerminalLab, letters: number): Promise<number[]> {
  const samples: number[] = []
  let typed = ''
  for (let i = 0; i < letters; i++) {
    if (typed === WORD) {
      lab.type('\x15')
      await lab.until('an empty prompt', (text) => !promptOf(text).startsWith(`❯ ${WORD[0]}`))
      typed = ''
    }
    // Vary the delay, so that keystrokes do not synchronize with the repaint interval.
    await pause(20 + ((i * 37) % 90))
    typed += WORD[typed.length]
    const sentMs = performance.now()
    lab.type(typed.slice(-1))
    samples.push((await lab.until(`the prompt with ${typed}`, (text) => promptOf(text).startsWith(`❯ ${typed}`))) - sentMs)
  }
  return samples
}

/** Returns the current prompt line: the last row that starts with the prompt character. Earlier such rows are past commands. */
function promptOf(text: string): string {
  return text.slice(text.lastIndexOf('\n❯ ') + 1).split('\n', 1)[0] ?? ''
}

function formatRates({ bytesPerSecond, framesPerSecond, bytesPerFrame, cpu }: OutputRates): string {
  return `${kb(bytesPerSecond)} kB/s, ${framesPerSecond.toFixed(1)} frames a second of ${bytesPerFrame.toFixed(0)} bytes, processor ${cpu.toFixed(3)} of a core`
}

const kb = (bytes: number): string => (bytes / 1000).toFixed(2)

function formatRange(samples: readonly number[]): string {
  return `median ${median(samples).toFixed(0)} ms (${Math.min(...samples).toFixed(0)} to ${Math.max(...samples).toFixed(0)})`
}
