/** Returns the name that tells the runs of one lab apart, such as `raft` or `dynamo r=1 w=1`. */
export function runName({ mode, configuration }: { readonly mode: string; readonly configuration?: string | undefined }): string {
  return configuration ?? mode
}
