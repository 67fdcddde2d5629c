/** Forces a garbage collection after recovery, which decodes the whole log but retains only a fraction of it. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Forces a garbage collection. Call once after replaying a long log; otherwise V8 keeps the unused memory, which looks like a leak. */
export function collectGarbage(): void {
  setFlagsFromString('--expose-gc')
  // A simulated computer ignores the flag, so the function may not exist.
  const gc: unknown = runInNewContext('globalThis.gc')
  if (typeof gc === 'function') gc()
}
