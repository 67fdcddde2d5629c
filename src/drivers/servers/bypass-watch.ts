/**
 * Schedules a run's checks for traffic that bypasses the relay, and remembers their results. One leak, at any time, puts every network
 * fault of the run in doubt.
 */
import type { BypassResult } from '../../network/tcp/bypass-check.ts'
import type { TcpRelay } from '../../network/tcp/tcp-relay.ts'
import type { VerdictCaveat } from '../driver.ts'

/** The time between two checks during a network fault. Each reads the descriptors of all members, which blocks the relay for milliseconds. */
const INTERVAL_MS = 1_000

export class BypassWatch {
  readonly #checkBypass: TcpRelay['checkBypass']
  readonly #warn: (text: string) => void
  #leak: VerdictCaveat | null = null
  /** The latest check's suspect. */
  #suspect: VerdictCaveat | null = null
  #blindSpot: VerdictCaveat | null = null
  #checks: Promise<void> = Promise.resolve()
  #pendingChecks = 0
  #timer: NodeJS.Timeout | null = null

  constructor(check: TcpRelay['checkBypass'], warn: (text: string) => void) {
    this.#checkBypass = check
    this.#warn = warn
  }

  /** Checks now, and returns the gravest result of the run so far. */
  async look(): Promise<VerdictCaveat | null> {
    await this.#check(this.#timer !== null)
    return this.#leak ?? this.#suspect ?? this.#blindSpot
  }

  /** From now on, checks throughout each network fault or distance, and then finds short connections too. */
  watchFaults(relay: Pick<TcpRelay, 'onShapingChange' | 'shortConnections'>): void {
    relay.onShapingChange((isShaping) => {
      this.stop()
      if (isShaping) {
        this.#timer = setInterval(() => this.#checkUnlessBusy(), INTERVAL_MS).unref()
        this.#checks = this.#checks.then(() => relay.shortConnections.reset())
      }
      return this.#check(true)
    })
  }

  stop(): void {
    clearInterval(this.#timer ?? undefined)
    this.#timer = null
  }

  /** On a busy machine a check outlasts the interval. A queue of them would delay the end of the fault, which waits for its own check. */
  #checkUnlessBusy(): void {
    if (this.#pendingChecks === 0) void this.#check(true)
  }

  #check(findsShortConnections: boolean): Promise<void> {
    this.#pendingChecks++
    this.#checks = this.#checks.then(async () => {
      if (this.#leak === null) this.#record(await this.#checkBypass({ findsShortConnections }))
      this.#pendingChecks--
    })
    return this.#checks
  }

  #record(result: BypassResult): void {
    this.#suspect = result.kind === 'suspect' ? bypassCaveat(result.reason) : null
    if (result.kind === 'leak') {
      this.#leak = bypassCaveat(result.reason)
      this.#warn(`${result.reason}. No fault can stop such traffic, so a run with a network fault cannot get the verdict "valid"`)
    }
    if (result.kind === 'cannot-look')
      this.#blindSpot ??= {
        voidsValid: false,
        text: `the lab could not check that network faults apply to all traffic, because ${result.reason}`,
      }
  }
}

function bypassCaveat(reason: string): VerdictCaveat {
  return { voidsValid: true, text: `some traffic may have bypassed the network faults, because ${reason}` }
}
