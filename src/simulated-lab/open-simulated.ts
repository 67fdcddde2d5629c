/** Opens a lab on a simulated computer in this thread, for a caller that gives it commands one by one. */

import type { LessonLab, LessonLabRequest } from '../course/lessons/lesson-lab.ts'
import type { Lab } from '../lab/lab.ts'
import type { LabRequest } from '../lab/open-lab.ts'
import { UsageError } from '../lab/usage-error.ts'
import { DEFAULT_TIMING } from '../protocol/timing-seed.ts'
import type { Computer } from '../simulated-host/computer.ts'
import type { Pace } from '../simulated-host/pump.ts'
import { boot, type SimulatedLab } from './boot.ts'

/** Without a seed of its own, the lab takes its timing, so that nothing is drawn. */
export async function openSimulatedLab(
  request: LabRequest,
  { timing = DEFAULT_TIMING, pace }: { readonly timing?: number | undefined; readonly pace: Pace },
): Promise<{ readonly lab: Lab; readonly computer: Computer }> {
  const booted = boot({ timing, pace, patience: request.patience })
  const seed = request.seed ?? (request.resume === undefined && request.settings?.seed === undefined ? timing : undefined)
  return { lab: await openOn(booted, () => booted.guest.openLab({ ...request, seed })), computer: booted.computer }
}

export async function prepareSimulatedLesson(request: LessonLabRequest, timing = DEFAULT_TIMING): Promise<LessonLab> {
  const booted = boot({ timing, pace: 'real-time', patience: request.patience })
  const lesson = await start(booted, () => booted.guest.prepareLesson(request))
  return { ...lesson, open: () => openOn(booted, lesson.open) }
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
async function openOn(booted: SimulatedLab, open: () => Promise<Lab>): Promise<Lab> {
  const { computer, stop } = booted
  const lab = await start(booted, open)
  const [execute, close, on] = [lab.do.bind(lab), lab.close.bind(lab), lab.on.bind(lab)]
  const unlessStopped = <T>(work: Promise<T>): Promise<T> => computer.unlessFailed(work)
  let closing: Promise<void> | undefined
  return Object.assign(lab, {
    do: (...args: Parameters<Lab['do']>) => unlessStopped(execute(...args)),
    close: () => {
      closing ??= unlessStopped(close()).finally(stop)
      return closing
    },
    on: (...[name, listener]: Parameters<Lab['on']>) => {
      void computer.failure.then(({ message }) => listener({ time: lab.nowNs(), type: 'failure', text: message }))
      return on(name, listener)
    },
  })
}
