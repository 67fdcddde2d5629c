export function draftFolder(dist: string): string

export function publish(request: {
  readonly dist: string
  readonly draft: string
  readonly entries: readonly string[]
  readonly copies?: readonly string[]
  readonly nowMs?: number
  readonly keptMs?: number | undefined
}): string
