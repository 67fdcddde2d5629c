/** Returns a display name for a client that the history identifies only by its process. */
export function processLabel(process: string | number): string {
  return `process ${process}`
}

export function isProcessLabel(client: string): boolean {
  return client.startsWith('process ')
}

/** A lab names the client of each event, and other tools only its process. */
export function isFromLab({ client }: { readonly client?: string | undefined }): boolean {
  return client !== undefined && !isProcessLabel(client)
}
