/** Runs tasks concurrently. Concurrency drops by one whenever load on the machine disturbs a task, and rises while CPU is idle. */
import type { ConcurrencyLimits } from './host-capacity.ts'

export async function forEachAdaptively<T>(
  items: readonly T[],
  limits: Omit<ConcurrencyLimits, 'low'>,
  work: (item: T) => Promise<boolean>,
): Promise<void> {
  let concurrency = limits.initial
  let idleProbe: Promise<void> | null = null
  const running = new Set<Promise<void>>()
  const start = (item: T): void => {
    const task = work(item).then((wasUndisturbed) => {
      if (!wasUndisturbed) concurrency = Math.max(1, concurrency - 1)
      else if (concurrency < limits.initial) concurrency++
      running.delete(task)
    })
    running.add(task)
  }
  const probeIdle = async (): Promise<void> => {
    if (await limits.isIdle()) concurrency++
    idleProbe = null
  }
  for (const item of items) {
    while (running.size >= concurrency) {
      if (concurrency >= limits.initial && concurrency < limits.max) idleProbe ??= probeIdle()
      await Promise.race(idleProbe === null ? running : [...running, idleProbe])
    }
    start(item)
  }
  await Promise.all(running)
}
