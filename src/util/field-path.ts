/** Returns the path of a field or item. A number stands in brackets, so that the path is an expression that the debugger takes. */
export function childPath(path: string, name: string): string {
  return /^\d+$/.test(name) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`
}
