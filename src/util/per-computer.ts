/**
 * Module state that belongs to one computer. A thread runs many simulated computers in turn with the same loaded code, and no run may
 * depend on an earlier one. On the real computer nothing is ever reset. `test/simulated-lab/module-state.slow.test.ts` finds module state
 * that bypasses this file.
 */

const resets: (() => void)[] = []

/** Returns an object whose fields get their initial values again for each computer. Call it only at the top level of a module. */
export function perComputer<State extends object>(initial: () => State): State {
  const state = initial()
  resets.push(() => Object.assign(state, initial()))
  return state
}

const lastingChanges = perComputer(() => ({ tests: new Map<string, () => boolean>() }))

/**
 * Announces a user's file, which may change what no reset reaches, such as built-in objects. `hasChanged` is asked after the computer has
 * stopped. Only the first call for a file counts.
 */
export function watchForLastingChange(file: string, hasChanged: () => boolean): void {
  if (!lastingChanges.tests.has(file)) lastingChanges.tests.set(file, hasChanged)
}

/** Whether `resetModules` would make the loaded code as good as new. */
export function canResetModules(): boolean {
  return ![...lastingChanges.tests.values()].some((hasChanged) => hasChanged())
}

export function resetModules(): void {
  for (const reset of resets) reset()
}
