/** Runs all checks once to learn which of them reach each mutant, and then tries a mutant against those, the most promising first. */
import { basename } from 'node:path'
import { CheckRunner } from './check-runner.mjs'

const BASELINE_TIMEOUT_MS = 120_000
/** A check with a mutant may take this much longer than without. The margin is wide, since a busy machine must not catch a mutant. */
const timeoutOf = (check) => 10_000 + 10 * check.ms
/** Ends an endless loop through the mutant long before the timeout, and keeps the warm process. */
const hitLimitOf = (hits) => 1_000_000 + 1000 * hits

export class Trial {
  /** The checks that pass without a mutant. */
  checks = []
  /** The checks that fail without a mutant, each with its error. They catch nothing. */
  leftOut = []
  #options
  #warm
  #startHits = {}

  /** The options are `root`, `program`, `groups`, `simulation`, and `reachesUnseen(check, mutant)` for code that runs in a thread. */
  constructor(options) {
    this.#options = options
    this.#warm = new CheckRunner(options)
  }

  async recordCoverage() {
    const started = await this.#warm.start()
    if (started.error !== undefined) throw new Error(`the sources do not load: ${started.error}`)
    this.#startHits = started.hits
    // The test files that do not load here, such as those that mock a source file. Their coverage is unknown.
    const files = []
    for (const group of this.#options.groups) {
      const loaded = await this.#warm.load(group)
      if (loaded.error !== undefined && group === 'simulation') throw new Error(`the simulation does not load: ${loaded.error}`)
      if (loaded.error !== undefined) files.push(group)
      for (const [index, name] of (loaded.value ?? []).entries()) await this.#addCheck({ group, index, name, loadHits: loaded.hits })
    }
    if (files.length > 0) await this.#addCheck({ group: 'vitest', index: 0, name: files.join(' '), files, loadHits: {} })
  }

  async #addCheck(check) {
    const { error, value, hits, ms } = await this.#warm.run(check, { timeoutMs: BASELINE_TIMEOUT_MS })
    if (error === undefined) this.checks.push({ ...check, value, hits, ms })
    else this.leftOut.push(`${check.group}, ${check.name}: ${error}`)
  }

  /**
   * Returns `{ status }`, which is `caught`, `survived` or `unreached`. A caught mutant also has the check `by`, and its `error`.
   * A survivor has `changes` if a seed passed with other counts than without it, which proves that the mutant has an effect.
   */
  async judge(mutant) {
    const { id } = mutant
    const ordered = this.checks.toSorted((a, b) => costOf(a, mutant) - costOf(b, mutant))
    const warm = ordered.filter((check) => id in check.hits || check.files || this.#options.reachesUnseen(check, mutant))
    const { didRun, ...result } = await this.#tryChecks(this.#warm, warm, id)
    if (result.status === 'caught') return result
    // Code that runs only once needs a new process: while modules load, or to fill a cache, so that the warm process skipped the mutant.
    const runsOnce = id in this.#startHits || (!didRun && warm.some((check) => id in check.hits))
    const cold = ordered.filter((check) => runsOnce || id in check.loadHits)
    if (warm.length + cold.length === 0) return { status: 'unreached' }
    const coldRunner = new CheckRunner(this.#options, id)
    const { didRun: _, ...coldResult } = await this.#tryChecks(coldRunner, cold, id)
    coldRunner.stop()
    return { ...result, ...coldResult }
  }

  stop() {
    this.#warm.stop()
  }

  async #tryChecks(runner, checks, mutant) {
    const survivor = { status: 'survived' }
    for (const check of checks) {
      const timeoutMs = timeoutOf(check)
      const runMutant = () => runner.run(check, { mutant, timeoutMs, hitLimit: hitLimitOf(check.hits[mutant] ?? 0) })
      const passesWithout = async () => (await this.#warm.run(check, { timeoutMs })).error === undefined
      let { error, value, hitCount } = await runMutant()
      if (hitCount > 0) survivor.didRun = true
      if (error === undefined && value !== check.value) survivor.changes ??= check.name
      if (error === undefined) continue
      // A failure counts only if the check passes without the mutant. An earlier mutant may have damaged the state of a module.
      if (!(await passesWithout())) {
        this.#warm.stop()
        error = (await passesWithout()) ? (await runMutant()).error : undefined
        this.#warm.stop()
      }
      if (error !== undefined) return { status: 'caught', by: `${check.group}, ${check.name}`, error }
    }
    return survivor
  }
}

/** A check is promising if it is short, runs the mutant often, or is named after the mutant's file. */
function costOf(check, { id, file }) {
  const isOwnTest = basename(check.group).split('.')[0] === basename(file, '.ts')
  return (check.ms + 1) / (Math.log2(1 + (check.hits[id] ?? 0)) + 0.1) / (isOwnTest ? 10 : 1)
}
