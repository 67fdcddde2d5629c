/** Opens a lab on a simulated computer in this thread, for a caller that gives it commands one by one. */

import type { LessonLab, LessonLabRequest } from '../course/lessons/lesson-lab.ts'
import type { Lab } from '../lab/lab.ts'
import { releaseRunFolder } from '../lab/run/recording/run-folder.ts'
import { DEFAULT_TIMING } from '../protocol/timing-seed.ts'
import type { CheckResult, Simulation } from '../report/result.ts'
import type { LabRequest } from '../runner/open-lab.ts'
import { type Computer, ComputerFailure } from '../simulated-host/computer.ts'
import type { Pace } from '../simulated-host/loop-runner.ts'
import { UsageError } from '../util/usage-error.ts'
import { boot, type SimulatedLab } from './boot.ts'
import { type CallerPing, LockStep } from './lock-step.ts'

/** A lab, and what a caller in another thread needs of the computer that it runs on. */
export interface HostedLab {
  readonly lab: Lab
  /** Runs one call of the caller. Whatever needs time to pass must go through here. */
  run<T>(work: () => Promise<T>): Promise<T>
  /** Call this with each message to the caller that is not the result of `run`. */
  waitForCaller(): void
  /** Counts the nodes that serve reads. A program could notice a write of the lab's own. Call it inside `run`. */
  takeBaseline(): Promise<void>
  /** Makes the final checks on the lab's computer. Call it inside `run`. */
  findUnpassedChecks(modeChecks: boolean): Promise<readonly CheckResult[]>
  simulation(): Required<Simulation> | null
  /** Calls the listener if the computer has to stop. All calls then reject with `code: 'environment'`. */
  onFailure(listener: () => void): void
  /** Frees the computer. It outlives `lab.close()`, because a closed lab still answers some calls. */
  dispose(): void
}

export async function openSimulatedLab(
  request: LabRequest,
  { timing = DEFAULT_TIMING, pace }: { readonly timing?: number | undefined; readonly pace: Pace },
): Promise<{ readonly lab: Lab; readonly computer: Computer }> {
  const booted = boot({ timing, pace, patience: request.patience })
  return { lab: await openOn(booted, () => booted.guest.openLab(withSeed(request, timing))), computer: booted.computer }
}

/** Opens a lab whose virtual time passes only during calls of `run`. */
export async function openLockStepLab(request: LabRequest, timing: number, ping: CallerPing): Promise<HostedLab> {
  const { computer, guest, folders, stop } = boot({ timing, pace: 'fast', patience: request.patience })
  const lockStep = new LockStep(computer, ping)
  const run = <T>(work: () => Promise<T>): Promise<T> => lockStep.run(work).catch((error: unknown) => Promise.reject(forCaller(error)))
  void computer.failure.then(() => folders.forEach(releaseRunFolder))
  try {
    const lab = await run(() => guest.openLab(withSeed(request, timing)))
    return {
      lab,
      run,
      takeBaseline: () => guest.takeBaseline(lab),
      findUnpassedChecks: (modeChecks) => guest.unpassedFinalChecks(lab, modeChecks),
      waitForCaller: () => lockStep.waitForCaller(),
      simulation: () => ({ timing, hash: computer.hash }),
      onFailure: (listener) => void computer.failure.then(listener),
      dispose: stop,
    }
  } catch (error) {
    stop()
    throw error
  }
}

function forCaller(error: unknown): unknown {
  if (!(error instanceof ComputerFailure)) return error
  const why = error.code === 'crash' ? `the lab crashed: ${error.message}` : `${error.message}. Open this lab on real processes`
  return Object.assign(new Error(`the simulated lab has no verdict, because ${why}`), { code: 'environment' })
}

/** Without a seed of its own, the lab takes its timing, so that nothing is drawn. */
function withSeed(request: LabRequest, timing: number): LabRequest {
  const hasSeed = request.resume !== undefined || request.settings?.seed !== undefined
  return { ...request, seed: request.seed ?? (hasSeed ? undefined : timing) }
}

export async function prepareSimulatedLesson(request: LessonLabRequest, timing = DEFAULT_TIMING): Promise<LessonLab> {
  const booted = boot({ timing, pace: 'real-time', patience: request.patience })
  const lesson = await start(booted, () => booted.guest.prepareLesson(request))
  return { ...lesson, open: () => openOn(booted, lesson.open) }
}

/** Computes each move as fast as it can, and stops time while the student thinks. */
export async function prepareChallenge(request: LessonLabRequest): Promise<LessonLab> {
  const booted = boot({ timing: DEFAULT_TIMING, pace: 'fast' })
  const lesson = await start(booted, () => booted.guest.prepareLesson(request))
  let release = (): void => {}
  const unsubscribe = lesson.player.subscribe(() => {
    release()
    release = lesson.player.state.game?.activity === 'waiting' ? booted.computer.hold() : () => {}
  })
  const beforeClose = (): void => {
    unsubscribe()
    release()
  }
  return { ...lesson, open: () => openOn(booted, lesson.open, beforeClose) }
}

/** The computer has its own instances of all classes, so a usage error is made again for the code outside. */
function start<T>({ computer, stop }: SimulatedLab, work: () => Promise<T>): Promise<T> {
  return computer.run(work).catch((error: unknown) => {
    stop()
    throw error instanceof Error && 'code' in error && error.code === 'usage' ? new UsageError(error.message) : error
  })
}

/**
 * Opens a lab, and stops its computer when it has closed. If the computer has to stop first, the lab's listeners get a `failure` event,
 * and its calls reject.
 */
async function openOn(booted: SimulatedLab, open: () => Promise<Lab>, beforeClose?: () => void): Promise<Lab> {
  const { computer, stop } = booted
  const lab = await start(booted, open)
  const [execute, close, on] = [lab.do.bind(lab), lab.close.bind(lab), lab.on.bind(lab)]
  const unlessStopped = <T>(work: Promise<T>): Promise<T> => computer.unlessFailed(work)
  let closing: Promise<void> | undefined
  return Object.assign(lab, {
    do: (...args: Parameters<Lab['do']>) => unlessStopped(execute(...args)),
    close: () => {
      if (closing === undefined) beforeClose?.()
      closing ??= unlessStopped(close()).finally(stop)
      return closing
    },
    on: (...[name, listener]: Parameters<Lab['on']>) => {
      void computer.failure.then(({ message }) => listener({ time: lab.nowNs(), type: 'failure', text: message }))
      return on(name, listener)
    },
  })
}
