/** Lets the loaders tell `--watch` which files a command depends on. */

let listener: ((path: string) => void) | undefined

export function onInputFile(next: (path: string) => void): void {
  listener = next
}

/** Call this before reading or looking for a file, so that no edit goes unseen. A missing file counts too, since it may be created. */
export function noteInputFile(path: string): void {
  listener?.(path)
}
