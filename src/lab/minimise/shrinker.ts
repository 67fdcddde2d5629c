/** Searches for a short script that shows a run's violation under many timings. */
import * as edits from './edits.ts'
import { firstScripts, hasRoles } from './first-scripts.ts'
import { type Recording, readRecording } from './recording.ts'
import type { Conditions, Replay, Replayer } from './replayer.ts'
import { hasLoad, mapLines, type Script } from './script.ts'
import type { Violation } from './violation.ts'

/** A script that was seen to fail. */
export interface Failing {
  readonly script: Script
  /** The replays that failed. The first ran the lab exactly as it is written. */
  readonly replays: readonly [Replay, ...Replay[]]
}

export interface ShrinkOptions {
  readonly recording: Recording
  readonly replayer: Replayer
  readonly isSimulated: boolean
  /** How many replays run at once. */
  readonly jobs: number
  readonly signal: AbortSignal
  onProgress(phase: string): void
}

/** A change is kept if the script still fails under this many conditions, or under as many as before. */
const CONFIRMATIONS = 2
const SETTLING_PAUSES_MS = [300, 1500]

export class Shrinker {
  /** The shortest script of each kind so far: with single requests, and with the load. */
  readonly results = new Map<'requests' | 'load', Failing>()
  readonly #options: ShrinkOptions
  /** The conditions for which a script is hardened. */
  readonly conditions: readonly Conditions[]

  constructor(options: ShrinkOptions) {
    this.#options = options
    const { seed, mode } = options.recording
    // Another seed elects another leader, which only a script with roles can follow.
    const reseeded = (offset: number): Pick<Conditions, 'seed'> => (hasRoles(mode) ? { seed: seed + offset } : {})
    this.conditions = options.isSimulated
      ? [{ timing: 1 }, { timing: 2, lagMs: 10, ...reseeded(1) }, { timing: 3 }, { timing: 4, lagMs: 40 }, { timing: 5, ...reseeded(2) }]
      : [{ timing: null }, { timing: null }, { timing: null }]
  }

  async run(): Promise<void> {
    const { recording, replayer, isSimulated } = this.#options
    const [goal] = replayer.goals
    if (goal === undefined) return
    const { asRecorded, withoutLoad } = firstScripts(recording, goal)
    // A simulated replay of a few requests is so cheap that it is worth a try before the load.
    const quick = isSimulated ? await this.#reproduce(withoutLoad.slice(0, 4), [1]) : null
    if (quick !== null && this.#isRobust(await this.#harden(await this.#reduce(quick)))) return
    const timings = isSimulated ? [...new Set([recording.timing ?? 1, 1, 2, 3])] : [null, null]
    const loaded = await this.#reproduce(asRecorded, timings)
    const reduced = loaded && (await this.#reduce(loaded))
    if (reduced !== null && hasLoad(reduced.script)) {
      const single = await this.#replaceLoad(reduced)
      if (single !== null && this.#isRobust(await this.#harden(await this.#reduce(single)))) return
    }
    const last = reduced ?? (quick === null ? await this.#reproduce(withoutLoad, timings) : null)
    if (last !== null) await this.#harden(last === reduced ? await this.#sweep(last, edits.halveClients) : await this.#reduce(last))
  }

  #isRobust({ replays }: Failing): boolean {
    return replays.length === this.conditions.length
  }

  /** Returns the first script that shows a violation of the original. From then on, only that violation counts. */
  async #reproduce(scripts: readonly Script[], timings: readonly (number | null)[]): Promise<Failing | null> {
    const { replayer, onProgress } = this.#options
    onProgress('repeating the failure')
    const tries = timings.flatMap((timing) => scripts.map((script) => ({ script, conditions: [{ timing }] })))
    const [, found] = await this.#firstFailing(tries)
    if (found === null) return null
    replayer.goals = [found.replays[0].violation as Violation]
    const others = await this.#replayAll(found.script, this.conditions.slice(1, CONFIRMATIONS + 1))
    return this.#keep({ ...found, replays: [found.replays[0], ...others.slice(0, CONFIRMATIONS - 1)] })
  }

  /** Takes the requests from the witness of a replay, whose history is short and has only the faults that matter. */
  async #replaceLoad({ replays }: Failing): Promise<Failing | null> {
    const { recording, isSimulated } = this.#options
    for (const { folder, violation } of replays) {
      const replayed = folder === null ? null : await readRecording(folder, recording.mode).catch(() => null)
      const scripts = replayed === null || violation === null ? [] : firstScripts(replayed, violation).withoutLoad
      const found = await this.#reproduce(scripts, [isSimulated ? 1 : null])
      if (found !== null) return found
    }
    return null
  }

  async #reduce(start: Failing): Promise<Failing> {
    this.#options.onProgress('removing commands')
    let best = await this.#sweep(start, edits.focusLoad(start.replays[0].violation as Violation))
    for (let size = edits.removableLines(best.script).length; size > 1; ) {
      size = Math.ceil(size / 2)
      if (size > 1) best = await this.#sweep(best, edits.removeChunks(size))
    }
    const ofTime = this.#options.recording.limitsFaults ? [] : [edits.removeLastUndos, edits.removePauses]
    for (const pass of [edits.removeLoad, edits.removeChunks(1), edits.spareProcesses, ...ofTime, edits.removeOptions])
      best = await this.#sweep(best, pass)
    const conditions = best.replays.map((replay) => replay.conditions)
    const shown = edits.withLastRead(best.script, best.replays[0].violation as Violation).map((script) => ({ script, conditions }))
    return this.#keep((await this.#firstFailing(shown))[1] ?? best)
  }

  /** Tries each edit once. After a success the list is made again, and its position then holds the next edit. */
  async #sweep(start: Failing, editsOf: edits.Edits): Promise<Failing> {
    let best = start
    for (let from = 0; ; ) {
      const conditions = best.replays.slice(0, CONFIRMATIONS).map((replay) => replay.conditions)
      const scripts = editsOf(best.script).slice(from)
      const [at, found] = await this.#firstFailing(scripts.map((script) => ({ script, conditions })))
      if (found === null) return best
      best = this.#keep(found)
      from += at
    }
  }

  /** Takes each change under which the script fails more often. Longer pauses leave a margin, so for them as often is enough. */
  async #harden(start: Failing): Promise<Failing> {
    const { recording, onProgress, isSimulated } = this.#options
    onProgress('hardening for other timings')
    const plain = start.replays[0].conditions
    const conditions = [plain, ...this.conditions.slice(1)]
    let best: Failing = (await this.#score(start.script, conditions, 0)) ?? start
    const attempt = async (scripts: readonly Script[], margin = 1): Promise<void> => {
      for (const script of scripts) {
        if (best.replays.length + margin > conditions.length) return
        best = (await this.#score(script, conditions, best.replays.length + margin)) ?? best
        this.#keep(best)
      }
    }
    if (hasRoles(recording.mode) && !best.script.usesRoles) await attempt([{ ...best.script, usesRoles: true }], 0)
    if (recording.limitsFaults) return this.#keep(best)
    const before = best.script
    await attempt([edits.withLongerPauses(before, 1.5)], 0)
    if (best.script === before) await attempt([edits.withLongerPauses(before, 1)], 0)
    await attempt([mapLines(best.script, () => ({ via: undefined })), edits.withLongerPauses(best.script, 2)])
    if (isSimulated) for (const ms of SETTLING_PAUSES_MS) await attempt(edits.addPause(ms)(best.script))
    return this.#keep(best)
  }

  /** Returns the script if it fails under the first of the conditions, and under `least` of them in all. */
  async #score(script: Script, conditions: readonly Conditions[], least: number): Promise<Failing | null> {
    const { jobs, signal } = this.#options
    const failed: Replay[] = []
    for (let at = 0; at < conditions.length; at += jobs) {
      failed.push(...(await this.#replayAll(script, conditions.slice(at, at + jobs))))
      const left = Math.max(0, conditions.length - at - jobs)
      if (failed.length + left < least || signal.aborted || (this.#options.isSimulated && failed[0]?.conditions !== conditions[0]))
        return null
    }
    const [first, ...others] = failed
    return first === undefined ? null : { script, replays: [first, ...others] }
  }

  async #replayAll(script: Script, conditions: readonly Conditions[]): Promise<Replay[]> {
    const { replayer, signal } = this.#options
    const replays = await Promise.all(conditions.map((one) => replayer.replay(script, one, signal)))
    return replays.filter(({ violation }) => violation !== null)
  }

  /** Returns the first candidate that fails under all its conditions, with its position. The result does not depend on `jobs`. */
  async #firstFailing(
    candidates: readonly { readonly script: Script; readonly conditions: readonly Conditions[] }[],
  ): Promise<readonly [at: number, found: Failing | null]> {
    const { jobs, signal } = this.#options
    for (let from = 0; from < candidates.length && !signal.aborted; from += jobs) {
      const batch = candidates.slice(from, from + jobs)
      const firsts = await Promise.all(batch.map(({ script, conditions }) => this.#replayAll(script, conditions.slice(0, 1))))
      for (const [at, { script, conditions }] of batch.entries()) {
        const first = firsts[at]?.[0]
        const others = first === undefined ? [] : await this.#replayAll(script, conditions.slice(1))
        if (first !== undefined && others.length === conditions.length - 1) return [from + at, { script, replays: [first, ...others] }]
      }
    }
    return [candidates.length, null]
  }

  #keep(failing: Failing): Failing {
    this.results.set(hasLoad(failing.script) ? 'load' : 'requests', failing)
    return failing
  }
}
