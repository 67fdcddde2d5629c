/** Whether a mode is given as a file. The name of a built-in mode has no dot and no slash. */
export function isModePath(nameOrPath: string): boolean {
  return /[./\\]/.test(nameOrPath)
}

/** Whether a mode's file describes a user's own server in YAML, instead of holding a protocol's code. */
export function isServicePath(path: string): boolean {
  return /\.ya?ml$/i.test(path)
}

/** Whether loading this mode runs code that does not come with Splitbrain. */
export function isProtocolPath(nameOrPath: string): boolean {
  return isModePath(nameOrPath) && !isServicePath(nameOrPath)
}

/** The name under which a protocol is listed while it is not loaded. It is the protocol's name, unless its code chooses another. */
export function listedNameOf(path: string): string {
  return path.replace(/^.*\//, '').replace(/\.[^.]*$/, '')
}
