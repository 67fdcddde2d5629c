/** Ends a round soon after a server has crashed by itself, since its verdict is settled and its remaining minutes would only bury the cause. */

import { checksInUse, explainViolation, judgeWithoutReads } from '../lab/expect/check-runner.ts'
import type { Lab } from '../lab/lab.ts'
import type { CheckResult, Incident } from '../report/result.ts'
import { CHECK_TIMEOUT_MS, withTimeout } from './check-timeout.ts'

/** A server writes its stack after its fatal line, and may take a moment to exit. */
const AFTER_FATAL_LINE_MS = 3_000
/** The other servers' logs should show how they reacted. */
const AFTER_EXIT_MS = 1_000

export class CrashEnd {
  readonly #end: () => void
  readonly #timers: NodeJS.Timeout[] = []
  #ended: Promise<void> | null = null

  constructor(end: () => void) {
    this.#end = end
  }

  onIncident({ kind, explained }: Incident): void {
    if (explained !== null || kind === 'finding') return
    const delayMs = kind === 'log' ? AFTER_FATAL_LINE_MS : AFTER_EXIT_MS
    const due = new Promise<void>((resolve) => this.#timers.push(setTimeout(resolve, delayMs)))
    this.#ended = Promise.race([due, this.#ended ?? due]).then(this.#end)
  }

  /** Waits for the end if a crash has scheduled one. A command may fail because of the crash, and so end the lab even sooner. */
  async whenDue(): Promise<void> {
    await this.#ended
  }

  cancel(): void {
    for (const timer of this.#timers.splice(0)) clearTimeout(timer)
  }
}

/** Takes the place of the final checks. It restarts no server and reads no key, and returns only the violations that the history has. */
export async function violationsBeforeCrash(lab: Lab, added: readonly string[], signal: AbortSignal): Promise<readonly CheckResult[]> {
  const { run } = lab
  run.injected.chaos?.cancel()
  if (run.load.running) await lab.execute(lab.parse('load stop'), { author: 'lab', signal })
  const violations: CheckResult[] = []
  for (const name of new Set([...checksInUse(run), ...added])) {
    const found = await withTimeout(run.clock, CHECK_TIMEOUT_MS * run.options.patience, signal, judgeWithoutReads(run, name))
    // A write that a read has missed may be on a node that is down.
    if (found?.verdict !== 'invalid' || found.missed === true) continue
    const verdict = await explainViolation(run, name, { verdict: found, atNs: run.clock.nowNs() })
    run.events.emit('check', undefined, { name, verdict })
    violations.push({ name, ...verdict, passed: false })
  }
  return violations
}
