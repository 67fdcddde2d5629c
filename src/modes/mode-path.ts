/** Whether a mode is given as a file. The name of a built-in mode has no dot and no slash. */
export function isModePath(nameOrPath: string): boolean {
  return /[./\\]/.test(nameOrPath)
}
